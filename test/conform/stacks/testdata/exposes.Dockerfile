FROM golang:1.25
COPY . .
RUN go install ./cmd/probe
EXPOSE 80
ENV FLAGS=
CMD probe $FLAGS
