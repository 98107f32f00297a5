FROM golang:1.25
COPY . .
RUN go build -o /usr/local/bin/ ./cmd/probe
ENV PORT=80
EXPOSE 80
CMD probe -listen=:$PORT
