services:
  api:
    build: { context: .., dockerfile: testdata/Dockerfile }
    command: probe
    environment:
      GREETING: ${SIGNING_SECRET}
      DATABASE_URL: postgres://shop:covert-in-a-url@db/shop
      DB_PASSWORD: postgres
    secrets: [{ source: license, target: /etc/license }]

secrets:
  license: { environment: LICENSE }
