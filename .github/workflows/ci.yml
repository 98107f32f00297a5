# What has to pass before a change lands. The long tier runs each night and for a tag. Start the workflow by hand to
# run the long tier before a release.
name: ci
on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:
  schedule:
    - cron: "43 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
# The event is part of the group, so that a push to main cancels neither the nightly run nor the test of a release.
concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    # .ci/run installs Redis and PgBouncer by sudo, and MinIO by conda, which the image of Ubuntu 26.04 lacks.
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the linter and the check of nested modules read the history
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          cache: false # it would not save Terrella's own cache
      - name: Make room for the build caches
        run: sudo rm -rf /usr/local/lib/android /usr/share/dotnet
      - uses: actions/cache@v6
        with:
          path: |
            ~/.cache/go-build
            ~/.cache/terrella
            ~/go/pkg/mod
          key: ci-${{ runner.os }}-${{ github.sha }}
          restore-keys: ci-${{ runner.os }}-
      - run: .ci/run
      - name: The long tier
        if: github.ref_type == 'tag' || github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        run: .ci/run -long

  install:
    if: github.ref_type == 'tag' || github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04 # it has PostgreSQL
    timeout-minutes: 100
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # nested modules require earlier commits
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          cache: false
      - run: go test -C internal/ci/release -count=1 -timeout=90m -run=TestInstall -v -install

  arm64:
    runs-on: ubuntu-24.04-arm
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          cache: false
      - run: sudo apt-get update && sudo apt-get install -y postgresql redis-server
      - run: go test -timeout=60m ./internal/world/machine/native/... ./sim/services/...
      - run: go test -C test -timeout=60m ./conform/programs
      - run: go test -short -timeout=30m ./sim
      - run: go test -C examples/stack -timeout=30m ./e2e -sim.runs=2

  macos:
    strategy:
      fail-fast: false
      matrix:
        runner: [macos-15, macos-15-intel]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          cache: false
      - name: Worlds without a container
        run: go test -short -timeout=30m ./internal/world/kernel/... ./checker/...
      - name: A stack in a container
        if: matrix.runner == 'macos-15-intel' # the runners with Apple's processors can't start a virtual machine
        run: |
          brew install colima docker
          colima start --cpu 3 --memory 8
          go build -o "$RUNNER_TEMP/terrella" ./cmd/terrella
          (cd examples/stack && "$RUNNER_TEMP/terrella" container setup)
          go test -C examples/stack -timeout=60m ./e2e -sim.runs=2
