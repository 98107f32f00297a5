// Package nats decodes what NATS servers and their clients say, with JetStream.
package nats

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

// A publication is a message with a subject, in either direction.
type publication struct {
	*talk.Message
	subject, reply string
	status         string // in its headers
	body           []byte
	field          int // that has the body
}

// Decode finds the messages of a connection.
func Decode(c *talk.Conn) {
	all := slices.Concat(read(c, c.Client, false), read(c, c.Server, true))
	type inbox struct {
		subject string
		server  bool // that sends to it
	}
	requests := make(map[inbox]*publication)
	for _, p := range all {
		if p.describe(); p.reply != "" && !strings.HasPrefix(p.reply, acks) {
			requests[inbox{p.reply, !p.Server}] = p
		}
	}
	for _, p := range all {
		if request := requests[inbox{p.subject, p.Server}]; request != nil && len(p.Positions) == 0 {
			p.answers(request)
		}
	}
}

// read adds the operations of one side, and returns those that have a subject and a body.
func read(c *talk.Conn, data []byte, server bool) (all []*publication) {
	for at := 0; ; {
		line, rest, ok := bytes.Cut(data[at:], []byte("\r\n"))
		words := strings.Fields(string(line))
		if !ok || len(words) == 0 {
			return all
		}
		span := talk.Span{Server: server, Begin: at, End: at + len(line) + 2}
		switch op := strings.ToUpper(words[0]); op {
		case "PUB", "HPUB", "MSG", "HMSG", "RMSG", "LMSG":
			size, err := strconv.Atoi(words[len(words)-1])
			if err != nil || size < 0 || size > len(rest)-2 || len(words) < 3 {
				return all
			}
			span.End += size + 2
			if between(c) {
				c.Routine(span, "route")
			} else if p := publish(c, span, op, words[1:len(words)-1], rest[:size]); p != nil {
				all = append(all, p)
			} else {
				return all
			}
		case "CONNECT":
			c.Routine(span, "connect")
			c.Hide(talk.Span{Server: server, Begin: at + len(op), End: at + len(line)})
		case "-ERR":
			c.Say(span, "error", "").Fail(string(line))
		case "SUB", "UNSUB":
			c.Routine(span, strings.ToLower(op)+"scribe").Text = talk.Line(string(line))
		case "INFO", "PING", "PONG", "+OK", "RS+", "RS-", "LS+", "LS-", "A+", "A-":
			c.Routine(span, strings.ToLower(op))
		default:
			return all
		}
		at = span.End
	}
}

// between reports whether both ends are servers, by what only servers say of their ports for each other.
func between(c *talk.Conn) bool {
	greeting, _, _ := bytes.Cut(c.Client[:min(len(c.Client), 1024)], []byte("\r\n"))
	return bytes.HasPrefix(greeting, []byte("INFO ")) || bytes.Contains(greeting, []byte(`"cluster":`)) ||
		bytes.Contains(greeting, []byte(`"gateway":`))
}

// publish adds a publication. Its words are the subject, the subscription if the server sends it, maybe a subject
// for the answer, and the size of the headers if it has some.
func publish(c *talk.Conn, at talk.Span, op string, words []string, body []byte) *publication {
	var headers []string
	if op[0] == 'H' {
		size, err := strconv.Atoi(words[len(words)-1])
		if err != nil || size < 0 || size > len(body) || len(words) < 2 {
			return nil
		}
		words, headers, body = words[:len(words)-1], strings.Split(string(body[:size]), "\r\n"), body[size:]
	}
	p := &publication{Message: c.Say(at, "", ""), subject: words[0], body: body}
	p.Add("subject", p.subject)
	if n := len(words); n == 3 || n == 2 && strings.HasSuffix(op, "PUB") {
		p.reply = words[n-1]
		p.Add("reply", p.reply)
	}
	for i, h := range headers {
		if name, value, ok := strings.Cut(h, ":"); i == 0 {
			_, p.status, _ = strings.Cut(h, " ")
		} else if ok {
			p.Add("header "+talk.Line(name), strings.TrimSpace(value))
		}
	}
	p.field = p.Add("body", talk.Show(body))
	return p
}

const (
	acks = "$JS.ACK."
	api  = "$JS.API."
)

// verdicts are what a consumer may say of a message.
var verdicts = map[string]string{"": "ack", "+ACK": "ack", "+NXT": "ack", "-NAK": "nak", "+TERM": "term", "+WPI": "wip"}

func (p *publication) describe() {
	verb := map[bool]string{false: "publish", true: "deliver"}[p.Server]
	p.Verb, p.Text = verb+" "+withoutData(p.subject), talk.Line(verb+" "+p.subject)
	if at, _, ok := position(p.subject, p.field); ok {
		word, _, _ := strings.Cut(string(p.body), " ")
		verb = cmp.Or(verdicts[word], "ack")
		p.Verb, p.Text = verb+" "+at.Log, fmt.Sprintf("%s %s @%d", verb, at.Log, at.Offset)
		p.Fields[p.field].Name = "verdict"
		p.Positions, p.Routine = []talk.Position{at}, verb == "wip"
	} else if at, times, ok := position(p.reply, p.field); ok {
		p.Positions = []talk.Position{at}
		if p.Text += fmt.Sprintf(" @%d", at.Offset); times != "1" {
			p.Text += ", delivery " + times
		}
	} else if call, ok := strings.CutPrefix(p.subject, api); ok {
		p.Routine = strings.Contains(call, "INFO") || strings.HasPrefix(call, "CONSUMER.MSG.NEXT.") ||
			call == "STREAM.NAMES"
	} else if p.status != "" { // a heartbeat, or the end of a pull
		p.Text, p.Routine = talk.Line(p.status), true
	}
}

// position reads the subject by which a message of a stream is acknowledged. Times counts its deliveries.
func position(subject string, field int) (at talk.Position, times string, ok bool) {
	rest, ok := strings.CutPrefix(subject, acks)
	tokens := strings.Split(talk.Cut(rest, 1024), ".")
	if len(tokens) >= 9 {
		tokens = tokens[2:] // the domain and the account
	}
	if !ok || len(tokens) < 7 {
		return at, "", false
	}
	offset, err := strconv.ParseInt(tokens[3], 10, 64)
	return talk.Position{Log: tokens[0], Offset: offset, Field: field}, tokens[2], err == nil
}

// answers makes p the answer to a request.
func (p *publication) answers(request *publication) {
	idle := p.Routine
	p.Answers(request.Message)
	p.Text, p.Routine = talk.Line(cmp.Or(p.status, "answer")), p.Routine || idle
	var stored struct {
		Stream    string
		Seq       int64
		Duplicate bool
		Error     struct {
			Code        int
			Description string
		}
	}
	_ = json.Unmarshal(p.body, &stored) // only JetStream's answers have these members
	switch {
	case strings.HasPrefix(p.status, "503"):
		p.Fail("503 no responders")
	case stored.Error.Code != 0 && stored.Error.Description != "":
		p.Fail(fmt.Sprint(stored.Error.Code, " ", stored.Error.Description))
	case stored.Stream != "" && stored.Seq > 0 && len(request.Positions) == 0:
		request.Positions = []talk.Position{{Log: stored.Stream, Offset: stored.Seq, Field: request.field}}
		request.Text += fmt.Sprintf(" @%d", stored.Seq)
		p.Fields[p.field].Name = "receipt"
		p.Text = map[bool]string{false: "stored in ", true: "already in "}[stored.Duplicate] + talk.Line(stored.Stream)
	}
}

// withoutData returns a subject with "*" for the tokens that look like ids.
func withoutData(subject string) string {
	tokens := strings.Split(talk.Line(subject), ".")
	for i, t := range tokens {
		if strings.ContainsAny(t, "0123456789") || i > 0 && tokens[0] == "_INBOX" {
			tokens[i] = "*"
		}
	}
	return strings.Join(tokens, ".")
}
