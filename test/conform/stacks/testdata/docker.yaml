x-probe: &probe
  build: { context: .., dockerfile: testdata/Dockerfile }

services:
  layers: { <<: *probe, profiles: [upgrade], command: sh -c "probe -job -starts=/data/starts; exec probe", volumes: [/data] }

  # Its checks time out until it has loaded.
  loads:
    <<: *probe
    profiles: [loads]
    command: probe -first=:80 -listen=:82
    healthcheck: { test: [CMD, probe, -job, -starts=/checks, -wait=4s, -fails=4], interval: 1s, timeout: 5s, retries: 5 }
  slow:
    <<: *probe
    profiles: [slow]
    command: probe -wait=1m
    restart: always
    healthcheck: { test: [CMD, nc, -z, localhost, "80"], interval: 1s, retries: 3 }
  after-slow: { <<: *probe, profiles: [slow], depends_on: { slow: { condition: service_healthy } } }
  grpc:
    <<: *probe
    profiles: [grpc]
    command: probe -grpc=5s
    healthcheck: { test: [CMD, /bin/grpc_health_probe, "-addr=:81"], interval: 5s }

  late: { <<: *probe, profiles: [order], command: probe -wait=1s }
  hasty: { <<: *probe, profiles: [order], command: "probe -needs=http://late/host", depends_on: [late] }

  fixed:
    <<: *probe
    profiles: [names]
    ports: ["8000:80"]
    networks: { default: { ipv4_address: 172.20.0.9 } }
  asks: { <<: *probe, profiles: [names] }

  published: { <<: *probe, profiles: [host], ports: ["8000:80"], extra_hosts: ["gateway:host-gateway"] }
  desktop: { <<: *probe, profiles: [host] }

  unknown: { image: example/elsewhere, profiles: [answers], command: ./run.sh, volumes: ["data:/data"] }
  broken:
    profiles: [answers]
    build: { context: .., dockerfile_inline: "FROM golang\nCOPY go.mod /etc/kept\nRUN task build\nCOPY absent /\nCMD task run" }
  guessed: { <<: *probe, profiles: [answers] }

  prepares: { <<: *probe, profiles: [volume], command: probe -job -starts=/out/starts, volumes: ["data:/out"] }
  takes:
    <<: *probe
    profiles: [volume]
    volumes: ["data:/in"]
    depends_on: { prepares: { condition: service_completed_successfully } }

  sends: { <<: *probe, profiles: [sides], depends_on: [jaeger, mail] }
  jaeger: { image: jaegertracing/all-in-one, profiles: [sides] }
  mail: { image: axllent/mailpit, profiles: [sides] }
  web: { image: "node:22", profiles: [sides], command: npm start, ports: [3000], environment: { API: "http://sends" } }
  tests: { image: golang, profiles: [sides], command: go test ./..., depends_on: [sends] }
  admin: { image: example/admin, profiles: [sides], depends_on: [sends], ports: [8000] }

  takes-jobs: { <<: *probe, profiles: [workers] }
  queue: { image: redis, profiles: [workers] }
  mailer: { image: "python:3", profiles: [workers], command: celery worker, depends_on: [queue], ports: [9100] }
  poller: { image: "ruby:3", profiles: [workers], command: ruby poll.rb, environment: { API: "http://takes-jobs" } }

  migrates:
    <<: *probe
    profiles: [tools]
    command: [sh, -c, 'if [ "$$(cat /etc/hostname)" = other ]; then no-such-tool up; fi; exec probe']

volumes: { data: {} }
