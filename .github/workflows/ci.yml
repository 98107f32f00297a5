# What has to pass before a change lands. A release must also be installable without a clone.
name: ci
on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:
permissions:
  contents: read
concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 90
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
      - name: Install without a clone
        if: github.ref_type == 'tag'
        run: go test -C internal/ci/release -timeout=60m -run=TestInstall -v -install
