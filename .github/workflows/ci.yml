# What has to pass before a change lands. The long tier runs each night, and for a release.
name: ci
on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:
  schedule:
    - cron: "43 2 * * *"
permissions:
  contents: read
concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the linter and the check of nested modules read the history
          persist-credentials: false
      - uses: actions/setup-go@v5
        with:
          go-version: "1.26"
          cache: false # it would not save Terrella's own cache
      - uses: actions/cache@v4
        with:
          path: |
            ~/.cache/go-build
            ~/.cache/terrella
            ~/go/pkg/mod
          key: ci-${{ runner.os }}-${{ github.sha }}
          restore-keys: ci-${{ runner.os }}-
      - run: .ci/run
      - name: The long tier, and installation without a clone
        if: github.ref_type == 'tag' || github.event_name == 'schedule'
        run: |
          go run ./internal/ci -long
          go test -C internal/ci/release -timeout=60m -run=TestInstall -v -install
