# Tests for each pull request, and a campaign each night: copy this to .github/workflows/terrella.yml, and set MODULE below.
# That module needs the command as a tool:
#
#   go mod edit -tool github.com/terrella-go/terrella/cmd/terrella
#   go mod tidy
#
# At night, four jobs share the seeds, without a word to each other. A fifth puts what they found into buckets, replays
# it, and keeps findings.json from night to night in the cache. It fails as long as a bucket is open.
name: terrella
on:
  pull_request:
  push:
    branches: [main] # each pull request starts from the cache of this branch
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      duration:
        description: How long to look for failures
        default: 60m
permissions:
  contents: read
concurrency: terrella-${{ github.event.pull_request.number || github.event_name == 'push' && 'main' || 'campaign' }} # one run at a time writes findings.json
env:
  # The directory with the go.mod of your tests. That is e2e if terrella init has given them a module of their own.
  MODULE: .
  # The servers of a compose file, and the shells of its start scripts. Leave out what your tests don't use.
  PACKAGES: postgresql redis-server mariadb-server nginx locales dash bash

jobs:
  test:
    if: github.event_name == 'pull_request' || github.event_name == 'push'
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 2 # the first parent of this merge commit is the branch that the pull request goes into
      - &go
        uses: actions/setup-go@v7
        id: go
        with:
          go-version-file: ${{ env.MODULE }}/go.mod
          cache: false
      # The cache of setup-go lacks the packages and Terrella's toolchain, tools and data directories, and other workflows use
      # its key. An entry never changes, so the key also covers the files from which data directories are made.
      - &cache
        uses: actions/cache@v6
        with: &builds
          path: |
            ~/.cache/apt/*.deb
            ~/.cache/go-build
            ~/.cache/terrella
            ~/go/pkg/mod
          key: terrella-build-${{ runner.os }}-${{ runner.arch }}-${{ steps.go.outputs.go-version }}-${{ hashFiles('**/go.sum', '**/*compose*.y*ml', '**/*.sql') }}
          restore-keys: terrella-build-${{ runner.os }}-${{ runner.arch }}-${{ steps.go.outputs.go-version }}-
      - &servers
        name: Install servers
        run: |
          printf '#!/bin/sh\nexit 101\n' | sudo tee /usr/sbin/policy-rc.d # so that no server starts as a service
          sudo chmod +x /usr/sbin/policy-rc.d
          mkdir -p ~/.cache/apt/partial
          apt="sudo DEBIAN_FRONTEND=noninteractive apt-get -qy -o Dir::Cache::Archives=$HOME/.cache/apt"
          $apt update
          $apt install --no-install-recommends $PACKAGES
          $apt autoclean
      # Only the worlds that a change can affect run. Their outcomes are saved even if the job is cut short, and the next one goes on.
      - uses: actions/cache/restore@v6
        with:
          path: ~/.cache/terrella/sweeps
          key: terrella-sweeps-${{ runner.os }}-${{ runner.arch }}-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: terrella-sweeps-${{ runner.os }}-${{ runner.arch }}-
      # A sweep begins with the requests whose code has changed. Each new finding gets an annotation at its line.
      - name: Test
        run: |
          cd "$MODULE"
          TERRELLA_SINCE=HEAD^1 TERRELLA_OVERVIEW="$PWD/terrella-overview" go tool terrella test -timeout 40m ./...
      # The deploy has a step of its own, since each new base changes the test binary, and may end the reuse of worlds.
      - name: Check the deploy
        run: |
          cd "$MODULE"
          TERRELLA_DEPLOYFROM=HEAD^1 TERRELLA_PART=deploy go tool terrella test -timeout 15m ./...
      - uses: actions/cache/save@v6
        if: always()
        with:
          path: ~/.cache/terrella/sweeps
          key: terrella-sweeps-${{ runner.os }}-${{ runner.arch }}-${{ github.run_id }}-${{ github.run_attempt }}
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: terrella-overview
          path: |
            ${{ env.MODULE }}/terrella-overview
            ${{ env.MODULE }}/**/testdata/sim
          if-no-files-found: ignore

  fuzz:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    env:
      TERRELLA_SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
      DURATION: ${{ inputs.duration || '60m' }}
    steps:
      - uses: actions/checkout@v7
      - *go
      - *cache
      - *servers
      # Failures are the next job's business (1, and 4 for nondeterminism). Anything else, such as a package that can't be built, is
      # this one's. The go command also exits with 1 if it can't build the tool, so that comes first.
      - name: Fuzz
        run: |
          cd "$MODULE"
          go tool terrella version || exit 3
          out=terrella-fuzz code=0
          go tool terrella fuzz ./... --for "$DURATION" --seed "$GITHUB_RUN_ID" --out "$out" || code=$?
          case $code in
            0|1|4) test -f "$out/campaign.json" || { echo "The campaign left no campaign.json."; exit 3; } ;;
            *) exit "$code" ;;
          esac
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: terrella-fuzz-${{ matrix.shard }}
          path: ${{ env.MODULE }}/terrella-fuzz
          if-no-files-found: ignore

  triage:
    needs: fuzz
    if: ${{ !cancelled() && needs.fuzz.result != 'skipped' }}
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - *go
      - uses: actions/cache/restore@v6
        with: *builds
      - *servers
      - uses: actions/download-artifact@v8
        with:
          pattern: terrella-fuzz-*
          path: ${{ env.MODULE }}/found
      - uses: actions/cache/restore@v6
        with:
          path: ${{ env.MODULE }}/findings.json
          key: terrella-findings-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: terrella-findings-
      # 0: nothing is open; 1: a bucket is; 3: something could not be read, built or replayed; 4: a test is not deterministic.
      - name: Triage
        run: |
          cd "$MODULE"
          mkdir -p found
          go tool terrella triage found --findings findings.json --rerun --github --junit junit.xml --artifacts failures
      - uses: actions/cache/save@v6
        if: always()
        with:
          path: ${{ env.MODULE }}/findings.json
          key: terrella-findings-${{ github.run_id }}-${{ github.run_attempt }}
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: terrella-failures
          path: |
            ${{ env.MODULE }}/failures
            ${{ env.MODULE }}/findings.json
            ${{ env.MODULE }}/junit.xml
          if-no-files-found: ignore
