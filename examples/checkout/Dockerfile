FROM golang:1.27-alpine AS build
WORKDIR /src
COPY . .
# Only the tests need Terrella.
RUN go mod edit -droprequire github.com/terrella-go/terrella && CGO_ENABLED=0 go build -o /api ./cmd/api

FROM alpine:3.22
COPY --from=build /api /usr/local/bin/api
CMD ["api"]
