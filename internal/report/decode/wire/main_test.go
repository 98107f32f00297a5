package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/kafka"
	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

// A sample is a connection, and the lines of its messages that are no routine.
type sample struct {
	name, protocol string
	client, server []byte
	want           string
}

// secret is the password in all samples.
const secret = "hunter2"

func samples() []sample {
	return slices.Concat(
		postgresSamples(), redisSamples(), textSamples(), webSamples(), kafkaSamples(), mysqlSamples(), amqpSamples(),
		mongoSamples(),
	)
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// decoded decodes a connection, and checks what Terrella relies on. No panic is recovered.
func decoded(t testing.TB, protocol string, client, server []byte) *talk.Conn {
	t.Helper()
	c := &talk.Conn{Protocol: protocol, Client: client, Server: server}
	topics := make(kafka.Topics)
	topics.Learn(c)
	decode(c, topics)
	inside := func(s talk.Span) bool { return s.Begin >= 0 && s.Begin <= s.End && s.End <= len(sideOf(c, s)) }
	for _, s := range c.Secrets {
		if !inside(s) {
			t.Fatalf("a secret is at %+v", s)
		}
	}
	for _, m := range c.Messages {
		ok := inside(m.Span) && m.Begin < m.End && m.Request >= -1 && m.Request < len(c.Messages)
		for _, p := range m.Positions {
			ok = ok && p.Field >= -1 && p.Field < len(m.Fields)
		}
		if !ok {
			t.Fatalf("in %d and %d bytes, a message refers to what is missing: %+v", len(client), len(server), m)
		}
	}
	return c
}

func sideOf(c *talk.Conn, s talk.Span) []byte {
	if s.Server {
		return c.Server
	}
	return c.Client
}

// lines shows each message that is no routine: direction, verb, text, data, positions and transaction.
func lines(c *talk.Conn) string {
	var b strings.Builder
	for _, m := range c.Messages {
		if m.Routine {
			continue
		}
		way := map[bool]string{false: ">", true: "<"}[m.Server] + map[bool]string{true: "!"}[m.Failed]
		fmt.Fprintf(&b, "%s %s | %s", way, m.Verb, m.Text)
		for _, f := range m.Fields {
			if (f.Name == "body" || f.Name == "row" || f.Name == "record") && f.Value != "" {
				fmt.Fprintf(&b, " | %s", f.Value)
			}
		}
		for _, p := range m.Positions {
			fmt.Fprintf(&b, " %v", p)
		}
		if m.Transaction != 0 {
			fmt.Fprintf(&b, " T%d", m.Transaction)
		}
		b.WriteString("\n")
	}
	return strings.TrimSpace(b.String())
}

func TestSamples(t *testing.T) {
	for _, s := range samples() {
		t.Run(s.name, func(t *testing.T) {
			c := decoded(t, s.protocol, s.client, s.server)
			if got := lines(c); got != strings.TrimSpace(s.want) {
				t.Errorf("got\n%s\nwant%s", got, s.want)
			}
			for _, at := range c.Secrets {
				clear(sideOf(c, at)[at.Begin:at.End])
			}
			if bytes.Contains(slices.Concat(c.Client, c.Server, must(json.Marshal(c.Found))), []byte(secret)) {
				t.Error("the password shows")
			}
		})
	}
}

// A crash may end each side at any byte.
func TestCutAtEachByte(t *testing.T) {
	for _, s := range samples() {
		t.Run(s.name, func(t *testing.T) {
			for i := range s.client {
				decoded(t, s.protocol, s.client[:i], s.server)
			}
			requests := func(c *talk.Conn) (n int) {
				for _, m := range c.Messages {
					if !m.Server {
						n++
					}
				}
				return n
			}
			want := requests(decoded(t, s.protocol, s.client, s.server))
			for i := range s.server {
				got := requests(decoded(t, s.protocol, s.client, s.server[:i]))
				if got != want {
					t.Fatalf("with %d bytes of the server, the client has %d messages; want %d", i, got, want)
				}
			}
		})
	}
}

func TestEachConnectionIsAnswered(t *testing.T) {
	in := `{"Protocol":"redis","Client":"KjENCiQ0DQpQSU5HDQo="} {"Protocol":"kafka","Client":"AAAA"}`
	var out bytes.Buffer
	if err := run(strings.NewReader(in), &out); err != nil {
		t.Fatal(err)
	}
	if got := strings.Fields(out.String()); len(got) != 2 || !strings.Contains(got[0], `"PING"`) || got[1] != "{}" {
		t.Errorf("got %q", got)
	}
}

// A login that a crash has cut short is no message, but it may have all of a password.
func TestPasswordsThatAreCutOff(t *testing.T) {
	for _, s := range slices.Concat(mysqlSamples(), amqpSamples(), mongoSamples()) {
		for i := range s.client {
			c := decoded(t, s.protocol, slices.Clone(s.client[:i]), slices.Clone(s.server))
			for _, at := range c.Secrets {
				clear(sideOf(c, at)[at.Begin:at.End])
			}
			if bytes.Contains(c.Client, []byte(secret)) {
				t.Fatalf("%s: the password shows in the first %d bytes", s.name, i)
			}
		}
	}
}

// fuzz varies the samples of one protocol.
func fuzz(f *testing.F, all []sample) {
	for _, s := range all {
		f.Add(s.client, s.server)
	}
	f.Fuzz(func(t *testing.T, client, server []byte) { decoded(t, all[0].protocol, client, server) })
}

func FuzzDecode(f *testing.F) {
	protocols := []string{"http", "http2", "kafka", "nats"}
	for _, s := range samples() {
		if i := slices.Index(protocols, s.protocol); i >= 0 { // the others have fuzz tests of their own
			f.Add(uint8(i), s.client, s.server)
		}
	}
	f.Fuzz(func(t *testing.T, protocol uint8, client, server []byte) {
		decoded(t, protocols[int(protocol)%len(protocols)], client, server)
	})
}
