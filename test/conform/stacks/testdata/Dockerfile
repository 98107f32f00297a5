FROM golang:1.25 AS build
WORKDIR /src
COPY . .
RUN go build -o /out/ ./cmd/probe && go build -o /out/other cmd/other/main.go

FROM alpine:3.22
ENV SHAPE=round COLOUR=grey
WORKDIR /srv
COPY --from=build /out/ /usr/local/bin/
CMD ["probe"]
