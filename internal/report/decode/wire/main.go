// Wire reads the protocols that nodes speak. Package internal/report/decode/traffic builds it, and runs it. It is a
// program of its own, so that tests don't depend on the libraries of these protocols.
//
// It reads connections as JSON from its input: the protocol, and all bytes of each side. For each it writes
// the messages and the secrets, with their places in those bytes. It knows nothing of events.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/amqp"
	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/kafka"
	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/mongodb"
	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/mysql"
	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/nats"
	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/postgres"
	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/redis"
	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/web"
)

func main() {
	if err := run(os.Stdin, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(from io.Reader, to io.Writer) error {
	var conns []*talk.Conn
	topics := make(kafka.Topics)
	for in := json.NewDecoder(from); in.More(); {
		c := &talk.Conn{Number: len(conns)}
		if err := in.Decode(c); err != nil {
			return err
		}
		if conns = append(conns, c); c.Protocol == "kafka" {
			survive(func() { topics.Learn(c) })
		}
	}
	buffer := bufio.NewWriter(to)
	out := json.NewEncoder(buffer)
	for i, c := range conns {
		survive(func() { decode(c, topics) })
		if err := out.Encode(c.Found); err != nil {
			return err
		}
		conns[i] = nil
	}
	return buffer.Flush()
}

// survive calls f. If a library panics at bad bytes, the rest of that connection stays bytes.
func survive(f func()) {
	defer func() { _ = recover() }()
	f()
}

func decode(c *talk.Conn, topics kafka.Topics) {
	switch c.Protocol {
	case "postgres":
		postgres.Decode(c)
	case "mysql":
		mysql.Decode(c)
	case "mongodb":
		mongodb.Decode(c)
	case "redis":
		redis.Decode(c)
	case "http":
		web.DecodeHTTP1(c)
	case "http2":
		web.DecodeHTTP2(c)
	case "kafka":
		topics.Decode(c)
	case "amqp":
		amqp.Decode(c)
	case "nats":
		nats.Decode(c)
	}
}
