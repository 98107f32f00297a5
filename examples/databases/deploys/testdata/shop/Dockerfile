FROM golang:1.27 AS build
WORKDIR /src
COPY . .
RUN go build -o /shop .

FROM debian:13-slim
COPY --from=build /shop /shop
