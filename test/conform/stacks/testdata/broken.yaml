x-probe: &probe
  build: { context: .., dockerfile: testdata/Dockerfile }

services:
  unhealthy:
    <<: *probe
    profiles: [unhealthy]
    healthcheck: { test: wget -qO- localhost/nowhere, interval: 1s }
  gives-up: { <<: *probe, profiles: [gives-up], command: probe -fails=1000 }
  few-tries: { <<: *probe, profiles: [few-tries], command: probe -fails=3, restart: "on-failure:2" }
