x-probe: &probe
  build: { context: .., dockerfile: testdata/Dockerfile }

services:
  # These do nothing.
  hangs: { <<: *probe, profiles: [hangs], command: probe -hangs=1, ports: ["8000:80"] }
  exposed: { <<: *probe, profiles: [exposed], command: probe -hangs=1, expose: [80, 81] }
  datagrams: { <<: *probe, profiles: [datagrams], command: probe -hangs=1, ports: [53/udp] }
  elsewhere: { <<: *probe, profiles: [elsewhere], command: "probe -listen=:81", ports: [80] }
  loopback: { <<: *probe, profiles: [loopback], command: "probe -listen=localhost:80", ports: [80] }
  exits: { <<: *probe, profiles: [exits], command: probe -job, ports: [80] }
  checked: { <<: *probe, profiles: [checked], command: probe -hangs=1, ports: [80], healthcheck: { test: "true" } }
  waits: { <<: *probe, profiles: [waits], command: sh -c "until nc -z ledger 1; do sleep 60; done; probe" }
  none: { <<: *probe, profiles: [none], scale: 0 }
  job: { <<: *probe, profiles: [job], command: probe -job }
  starves: { <<: *probe, profiles: [starves], command: "probe -awaits=queue:5672" }
  usage: { <<: *probe, profiles: [usage], command: probe -job, restart: always }

  # These come up, and don't stay so.
  once: { <<: *probe, profiles: [once], command: probe -hangs=2 -starts=/data/starts, ports: [80], volumes: [/data] }
  loops: { <<: *probe, profiles: [loops], command: probe -lives=8s, restart: always }

  # These are fine.
  worker: { <<: *probe, profiles: [fine], command: probe -hangs=1 }
  debugged: { <<: *probe, profiles: [fine], command: probe -hangs=1, ports: [2345] }
  metrics: { <<: *probe, profiles: [fine], ports: [80, 9090], scale: 2 }
  names: { <<: *probe, profiles: [fine], command: "probe -udp -listen=:53", ports: [53/udp] }
  migrate: { <<: *probe, profiles: [fine], command: probe -job, ports: [80] }
  late:
    <<: *probe
    profiles: [fine]
    command: probe -wait=100s
    ports: [80]
    depends_on: { migrate: { condition: service_completed_successfully } }
  moved:
    build: { context: .., dockerfile: testdata/moved.Dockerfile }
    profiles: [moved]
    environment: { PORT: 81 }
  charts: { image: grafana/grafana, profiles: [fine] }
