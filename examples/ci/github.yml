# A campaign each night on GitHub: copy this to .github/workflows/terrella.yml. The module needs the command as a tool:
#
#   go mod edit -tool github.com/terrella-go/terrella/cmd/terrella
#   go mod tidy
#
# Four jobs share the seeds, without a word to each other. A fifth puts what they found into buckets, replays it,
# and keeps findings.json from night to night in the cache. It fails as long as a bucket is open.
name: terrella
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      duration:
        description: How long to look for failures
        default: 60m
permissions:
  contents: read
concurrency: terrella # one run at a time writes findings.json
env:
  # The servers of a compose file, and the shells of its start scripts. Leave out what your tests don't use.
  PACKAGES: postgresql redis-server mariadb-server nginx locales dash bash

jobs:
  fuzz:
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
      - uses: actions/setup-go@v7
        id: go
        with:
          go-version-file: go.mod
          cache: false
      # The cache of setup-go lacks the packages and Terrella's toolchain, tools and data directories, and other workflows use
      # its key. An entry never changes, so the key also covers the files from which data directories are made.
      - uses: actions/cache@v6
        with:
          path: |
            ~/.cache/apt/*.deb
            ~/.cache/go-build
            ~/.cache/terrella
            ~/go/pkg/mod
          key: terrella-build-${{ runner.os }}-${{ runner.arch }}-${{ steps.go.outputs.go-version }}-${{ hashFiles('**/go.sum', '**/*compose*.y*ml', '**/*.sql') }}
          restore-keys: terrella-build-${{ runner.os }}-${{ runner.arch }}-${{ steps.go.outputs.go-version }}-
      - name: Install servers
        run: |
          printf '#!/bin/sh\nexit 101\n' | sudo tee /usr/sbin/policy-rc.d # so that no server starts as a service
          sudo chmod +x /usr/sbin/policy-rc.d
          mkdir -p ~/.cache/apt/partial
          apt="sudo DEBIAN_FRONTEND=noninteractive apt-get -qy -o Dir::Cache::Archives=$HOME/.cache/apt"
          $apt update
          $apt install --no-install-recommends $PACKAGES
          $apt autoclean
      # Failures are the next job's business (1, and 4 for nondeterminism). Anything else, such as a package that can't be built, is
      # this one's. The go command also exits with 1 if it can't build the tool, so that comes first.
      - name: Fuzz
        run: |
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
          path: terrella-fuzz
          if-no-files-found: ignore

  triage:
    needs: fuzz
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        id: go
        with:
          go-version-file: go.mod
          cache: false
      - uses: actions/cache/restore@v6
        with:
          path: |
            ~/.cache/apt/*.deb
            ~/.cache/go-build
            ~/.cache/terrella
            ~/go/pkg/mod
          key: terrella-build-${{ runner.os }}-${{ runner.arch }}-${{ steps.go.outputs.go-version }}-${{ hashFiles('**/go.sum', '**/*compose*.y*ml', '**/*.sql') }}
          restore-keys: terrella-build-${{ runner.os }}-${{ runner.arch }}-${{ steps.go.outputs.go-version }}-
      - name: Install servers
        run: |
          printf '#!/bin/sh\nexit 101\n' | sudo tee /usr/sbin/policy-rc.d # so that no server starts as a service
          sudo chmod +x /usr/sbin/policy-rc.d
          mkdir -p ~/.cache/apt/partial
          apt="sudo DEBIAN_FRONTEND=noninteractive apt-get -qy -o Dir::Cache::Archives=$HOME/.cache/apt"
          $apt update
          $apt install --no-install-recommends $PACKAGES
          $apt autoclean
      - uses: actions/download-artifact@v8
        with:
          pattern: terrella-fuzz-*
          path: found
      - uses: actions/cache/restore@v6
        with:
          path: findings.json
          key: terrella-findings-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: terrella-findings-
      # 0: nothing is open; 1: a bucket is; 3: something could not be read, built or replayed; 4: a test is not deterministic.
      - name: Triage
        run: |
          mkdir -p found
          go tool terrella triage found --findings findings.json --rerun --github --junit junit.xml --artifacts failures
      - uses: actions/cache/save@v6
        if: always()
        with:
          path: findings.json
          key: terrella-findings-${{ github.run_id }}-${{ github.run_attempt }}
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: terrella-failures
          path: |
            failures
            findings.json
            junit.xml
          if-no-files-found: ignore
