x-probe: &probe
  build: { context: .., dockerfile: testdata/Dockerfile }

services:
  api:
    <<: *probe
    command: probe ${ARGS}
    ports: [80, "${OTHER:-9090}"]
  ledger: { <<: *probe, profiles: [ledger], command: "probe -wait=${WAIT:-0s}" }
