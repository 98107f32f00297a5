FROM golang
WORKDIR /srv
COPY . .
RUN go build -o /srv/bin/app ./server
CMD ["/srv/bin/app", "by the Dockerfile"]
