services:
  cache:
    image: redis
    ports: ["${PORT}:6379"]
