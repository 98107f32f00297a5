# Each test starts one of these servers, by its profile.
services:
  rabbitmq:
    image: rabbitmq:3
    profiles: [rabbitmq]
    restart: always
    ports: ["5672:5672"]
    environment:
      RABBITMQ_DEFAULT_USER: shop
      RABBITMQ_DEFAULT_PASS: for-tests-only

  mongo:
    image: mongo:7
    profiles: [mongo]
    restart: always

  mysql:
    image: mysql:8
    profiles: [mysql]
    restart: always
    environment:
      MYSQL_ROOT_PASSWORD: for-tests-only
      MYSQL_DATABASE: shop
    volumes:
      - ./schema.sql:/docker-entrypoint-initdb.d/schema.sql:ro
    healthcheck:
      test: [CMD, mysqladmin, ping, --host=127.0.0.1, --silent]
      interval: 5s
      retries: 20
