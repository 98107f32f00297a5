services:
  api:
    build: { context: .., dockerfile: testdata/Dockerfile }
    network_mode: host
    healthcheck: { test: [CMD, no-such-checker] }
    depends_on: [ledger, fax]
  ledger: { image: example/ledger:4.2 }
  fax: { image: example/fax, container_name: fax.internal }
