x-probe: &probe
  build: { context: .., dockerfile: testdata/exposes.Dockerfile }

services:
  api: { <<: *probe, environment: { FLAGS: "${API:-}" } }
  by-command: { <<: *probe, command: probe -hangs=1 }
  by-variable: { <<: *probe, environment: { FLAGS: -hangs=1 } }
