services:
  web:
    build: { context: .., dockerfile: testdata/Dockerfile }
    environment: { COLOUR: "${COLOUR:-blue}" }
    deploy: { replicas: 2 }
    configs: [{ source: motto, target: /etc/motto }]
    networks: { default: { aliases: [pictures.internal] } }

  extra:
    build: { context: .., dockerfile: testdata/Dockerfile }
    profiles: [extra]
    hostname: own-name
    extra_hosts: ["here:127.0.0.1"]

  charts:
    image: grafana/grafana:11.0.0
    depends_on: [web]

configs:
  motto: { content: onward }
