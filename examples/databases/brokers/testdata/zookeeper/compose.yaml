# Three brokers of one ZooKeeper, and a fourth that has a controller of its own.
x-broker: &broker
  KAFKA_ZOOKEEPER_CONNECT: zookeeper:2181
  KAFKA_CREATE_TOPICS: orders:3:3

services:
  zookeeper:
    image: zookeeper
  kafka1:
    image: wurstmeister/kafka
    environment: {<<: *broker, KAFKA_BROKER_ID: 1}
  kafka2:
    image: wurstmeister/kafka
    environment: {<<: *broker, KAFKA_BROKER_ID: 2}
  kafka3:
    image: wurstmeister/kafka
    environment: {<<: *broker, KAFKA_BROKER_ID: 3}
  controller:
    image: apache/kafka
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: controller
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@controller:9093
      KAFKA_LISTENERS: CONTROLLER://:9093
  other:
    image: apache/kafka
    environment:
      KAFKA_NODE_ID: 2
      KAFKA_PROCESS_ROLES: broker
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@controller:9093
      KAFKA_LISTENERS: PLAINTEXT://:9092
