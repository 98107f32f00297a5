x-shop: &shop
  build: .
  environment:
    DATABASE_URL: postgres://postgres:secret@db/postgres
    NEW_STATUS: placed

services:
  db:
    image: postgres:15
    environment: { POSTGRES_PASSWORD: secret }
    healthcheck: { test: pg_isready -h localhost, interval: 1s, retries: 30 }

  migrate:
    <<: *shop
    command: /shop migrate
    volumes: [./migrations:/migrations:ro]
    depends_on: { db: { condition: service_healthy } }

  api:
    <<: *shop
    command: /shop api
    expose: [8080]
    deploy: { replicas: 2 }
    depends_on: { migrate: { condition: service_completed_successfully } }

  worker:
    <<: *shop
    command: /shop worker
    depends_on: { migrate: { condition: service_completed_successfully } }
