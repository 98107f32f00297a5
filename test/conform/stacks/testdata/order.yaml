x-probe: &probe
  build: { context: .., dockerfile: testdata/Dockerfile }

services:
  store:
    <<: *probe
    command: probe -wait=5s
    healthcheck: { test: curl -fsS http://localhost/host || exit 1, interval: 2s, retries: 10 }

  job:
    <<: *probe
    command: probe -job -wait=3s -needs=http://store/host
    depends_on: { store: { condition: service_healthy } }

  api:
    <<: *probe
    command: sh -c "until nc -z eager 80; do sleep 1; done; probe -job && exec probe -needs=http://store/host"
    healthcheck: { test: [CMD, other, -h] }
    depends_on:
      job: { condition: service_completed_successfully }

  eager:
    <<: *probe
    command: probe -needs=http://store/host
    restart: on-failure
    depends_on: [store]
