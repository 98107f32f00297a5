services:
  db:
    image: postgres
    environment:
      POSTGRES_USER: shop
      POSTGRES_PASSWORD: tiger-lily-42
      POSTGRES_DB: orders
      POSTGRES_INITDB_ARGS: --auth=md5
  cache:
    image: redis
    command: redis-server --requirepass snap-dragon-17
