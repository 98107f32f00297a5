# A campaign for each scheduled pipeline on GitLab: include this file, or copy it into .gitlab-ci.yml. The module needs the
# command as a tool:
#
#   go mod edit -tool github.com/terrella-go/terrella/cmd/terrella
#   go mod tidy
#
# Four jobs share the seeds by CI_NODE_INDEX and CI_NODE_TOTAL, which GitLab sets for "parallel". Another puts what they
# found into buckets, replays it, and keeps findings.json from pipeline to pipeline in the project's package registry. It
# fails as long as a bucket is open.
#
# The jobs run in the stage "test", which GitLab has by default. If your list of stages lacks it, name another in your
# own file:
#
#   .terrella:
#     stage: check
#
# The jobs have a before_script of their own, which replaces a default one of your pipeline.
variables:
  TERRELLA_FOR: 60m
  # The servers of a compose file, and the shells of its start scripts. Leave out what your tests don't use.
  TERRELLA_PACKAGES: postgresql redis-server mariadb-server nginx locales dash bash

.terrella:
  stage: test
  image: golang:1.27
  variables:
    XDG_CACHE_HOME: $CI_PROJECT_DIR/.cache # Terrella's toolchain, tools and data directories
    GOCACHE: $CI_PROJECT_DIR/.cache/go-build
    GOMODCACHE: $CI_PROJECT_DIR/.cache/go-mod
  before_script:
    - |
      mkdir -p .cache/apt/partial
      apt="env DEBIAN_FRONTEND=noninteractive apt-get -qy -o Dir::Cache::Archives=$CI_PROJECT_DIR/.cache/apt"
      $apt update
      $apt install --no-install-recommends $TERRELLA_PACKAGES
      $apt autoclean

terrella-fuzz:
  extends: .terrella
  timeout: 90 minutes
  parallel: 4
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  cache:
    key: terrella-build
    when: always
    paths:
      - .cache/
  # Failures are the next job's business (1, and 4 for nondeterminism). Anything else is this one's. The go command
  # also exits with 1 if it can't build the tool, so that comes first.
  script:
    - |
      go tool terrella version || exit 3
      out="found/$CI_NODE_INDEX" code=0
      go tool terrella fuzz ./... --for "$TERRELLA_FOR" --seed "$CI_PIPELINE_ID" --out "$out" || code=$?
      case $code in
        0|1|4) test -f "$out/campaign.json" || { echo "The campaign left no campaign.json."; exit 3; } ;;
        *) exit "$code" ;;
      esac
  artifacts:
    when: always
    expire_in: 2 weeks
    paths:
      - found/

terrella-triage:
  extends: .terrella
  timeout: 30 minutes
  needs:
    - job: terrella-fuzz
      artifacts: true
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
      when: always
  resource_group: terrella # one pipeline at a time writes findings.json
  cache:
    - key: terrella-build
      policy: pull
      paths:
        - .cache/
    - key: terrella-findings # a record that a pipeline has left in the cache counts until the registry has one
      policy: pull
      paths:
        - findings.json
  # The record is not kept in the cache, because that may be on one runner only.
  # 0: nothing is open; 1: a bucket is; 3: something could not be read, built or replayed; 4: a test is not deterministic.
  script:
    - |
      record="$CI_API_V4_URL/projects/$CI_PROJECT_ID/packages/generic/terrella/$CI_COMMIT_REF_SLUG/findings.json"
      status=$(curl -sS --location --header "JOB-TOKEN: $CI_JOB_TOKEN" --output findings.fetched --write-out '%{http_code}' "$record") || exit 3
      case $status in
        200) mv findings.fetched findings.json ;;
        404) echo "The package registry has no findings.json for this branch yet." ;;
        *) echo "findings.json can't be fetched from the package registry: status $status"; exit 3 ;;
      esac
      mkdir -p found
      code=0
      go tool terrella triage found --findings findings.json --rerun --junit junit.xml --summary summary.md --artifacts failures || code=$?
      if [ -f findings.json ]; then
        curl -sS --fail --header "JOB-TOKEN: $CI_JOB_TOKEN" --upload-file findings.json "$record" || exit 3
      fi
      exit "$code"
  artifacts:
    when: always
    expire_in: 8 weeks
    paths:
      - failures/
      - findings.json
      - summary.md
    reports:
      junit: junit.xml
