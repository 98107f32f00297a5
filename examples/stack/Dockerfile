FROM golang:1.27-alpine AS build
ARG PROGRAM
WORKDIR /src
COPY . .
# Only the tests need Terrella.
RUN go mod edit -droprequire github.com/terrella-go/terrella && CGO_ENABLED=0 go build -o /program ./cmd/$PROGRAM

FROM alpine:3.22
COPY --from=build /program /usr/local/bin/program
CMD ["program"]
