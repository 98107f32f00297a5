# Three brokers that are also controllers, and a job that makes a topic as production has it.
x-broker: &broker
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka1:9093,2@kafka2:9093,3@kafka3:9093
  KAFKA_LISTENERS: INSIDE://:9092,CONTROLLER://:9093
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 3
  KAFKA_MIN_INSYNC_REPLICAS: 2

services:
  kafka1:
    image: confluentinc/cp-kafka:7.9.0
    environment: {<<: *broker, KAFKA_NODE_ID: 1, KAFKA_ADVERTISED_LISTENERS: "INSIDE://kafka1:9092"}
  kafka2:
    image: confluentinc/cp-kafka:7.9.0
    environment: {<<: *broker, KAFKA_NODE_ID: 2, KAFKA_ADVERTISED_LISTENERS: "INSIDE://kafka2:9092"}
  kafka3:
    image: confluentinc/cp-kafka:7.9.0
    environment: {<<: *broker, KAFKA_NODE_ID: 3, KAFKA_ADVERTISED_LISTENERS: "INSIDE://kafka3:9092"}
  topics:
    image: confluentinc/cp-kafka:7.9.0
    depends_on: [kafka1, kafka2, kafka3]
    command: >
      bash -c "cub kafka-ready -b kafka1:9092 3 30 &&
      kafka-topics --bootstrap-server kafka2:9092 --create --topic orders --partitions 3 --replication-factor 3"
  ready:
    image: alpine
    depends_on: {topics: {condition: service_completed_successfully}}
    command: "true"
