x-program: &program
  restart: unless-stopped
  environment:
    DATABASE_URL: postgres://shop:secret@db/shop?sslmode=disable
    KAFKA: kafka:9092
    S3: s3:9000
    S3_KEY: shop
    S3_SECRET: not-a-secret

services:
  api:
    <<: *program
    build: { context: ., args: [PROGRAM=api] }
    expose: [8080]
    deploy: { replicas: 2 }
    healthcheck: { test: "wget -q --spider http://localhost:8080/health", interval: 2s }
    depends_on:
      db: { condition: service_healthy }
      kafka: { condition: service_started }

  billing:
    <<: *program
    build: { context: ., args: [PROGRAM=billing] }
    depends_on: [kafka, s3]

  shipping:
    <<: *program
    build: { context: ., args: [PROGRAM=shipping] }
    depends_on:
      db: { condition: service_healthy }
      kafka: { condition: service_started }

  db:
    image: postgres:15
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: secret }
    volumes: [./db:/docker-entrypoint-initdb.d:ro]
    healthcheck: { test: pg_isready -h localhost -U shop, interval: 2s, retries: 15 }

  kafka:
    image: apache/kafka:3.9.1
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:9092
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka:9093
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1

  s3:
    image: bitnamilegacy/minio
    environment: { MINIO_ROOT_USER: shop, MINIO_ROOT_PASSWORD: not-a-secret, MINIO_DEFAULT_BUCKETS: invoices }
