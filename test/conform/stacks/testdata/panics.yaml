x-probe: &probe
  build: { context: .., dockerfile: testdata/Dockerfile }

services:
  recovers: { <<: *probe, profiles: [recovers], command: probe -fails=3 -end=panic, restart: unless-stopped }
  never: { <<: *probe, profiles: [never], command: probe -panic, restart: unless-stopped }
  once: { <<: *probe, profiles: [once], command: probe -panic }
  checked:
    <<: *probe
    profiles: [checked]
    healthcheck: { test: [CMD, probe, -job, -fails=4, -end=panic], interval: 1s, retries: 10 }
