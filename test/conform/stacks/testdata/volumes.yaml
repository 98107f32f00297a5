x-probe: &probe
  build: { context: .., dockerfile: testdata/Dockerfile }

services:
  # The first two have one volume at different places, and the third is on a machine of its own.
  app: { <<: *probe, profiles: [pair, reader], volumes: ["data:/data"] }
  sidecar: { <<: *probe, profiles: [pair], volumes: ["data:/mnt/app"] }
  apart: { <<: *probe, profiles: [pair], volumes: [/data] }

  reader: { <<: *probe, profiles: [reader], volumes: ["data:/tmp/in:ro", /tmp/in/own], tmpfs: [/tmp] }

  replica: { <<: *probe, profiles: [replicas], scale: 3, volumes: ["data:/data"] }

  first: { <<: *probe, profiles: [chain], volumes: ["data:/data"] }
  middle: { <<: *probe, profiles: [chain], volumes: ["data:/data", "more:/more"] }
  last: { <<: *probe, profiles: [chain], volumes: ["more:/more"] }

  fills: { <<: *probe, profiles: [job], command: probe -job -starts=/out/starts, volumes: ["data:/out"] }
  heir:
    <<: *probe
    profiles: [job]
    scale: 2
    volumes: ["data:/data"]
    depends_on: { fills: { condition: service_completed_successfully } }

  inner: { <<: *probe, profiles: [binds], volumes: ["./shared/inner:/data", "./settings:/etc/app"] }
  outer: { <<: *probe, profiles: [binds], volumes: ["./shared:/all", "./settings:/etc/app"] }

  announces: { <<: *probe, profiles: [scripts], command: sh -c "sleep 5; echo ready >/data/flag; exec probe", volumes: ["data:/data"] }
  waits:
    <<: *probe
    profiles: [scripts]
    command: sh -c "until [ -s /in/flag ]; do sleep 1; done; exec probe $$(cat /in/flag)"
    volumes: ["data:/in"]

  memory: { <<: *probe, profiles: [memory], scale: 2, volumes: ["data:/dev/shm"] }

volumes: { data: {}, more: {} }
