// Package redis decodes RESP2 and RESP3. Nothing in an answer names its command, so the decoder pairs them by their
// order. For that it follows the state of the connection, which decides whether a command gets no answer, one or
// several, and what the server may send without being asked.
package redis

import (
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

// routine are the commands that only keep a connection going. Polls are routine if they get nothing.
var (
	routine = strings.Fields("PING HELLO AUTH CLIENT SELECT COMMAND QUIT READONLY REPLCONF INFO")
	polls   = strings.Fields("BLPOP BRPOP BLMOVE BRPOPLPUSH BLMPOP BZPOPMIN BZPOPMAX BZMPOP XREAD XREADGROUP")
)

type session struct {
	*talk.Conn
	client, server reader

	resp3         bool
	monitoring    bool
	subscriptions subscriptions

	// What CLIENT REPLY has asked for: no answers at all, none to this command, or none to the next one.
	off, skip, skipNext bool

	transaction, transactions int // the open one or 0, and how many there were
	queued                    []command
}

// Decode finds the messages of a connection.
func Decode(c *talk.Conn) {
	s := &session{Conn: c, client: reader{data: c.Client}, server: reader{data: c.Server, server: true}}
	for next, ok := s.client.command(); ok; next, ok = s.client.command() {
		if len(next.parts) > 0 { // the server ignores an empty command, except that it uses up a SKIP
			request := s.request(next)
			if s.startsReplica(next) {
				s.replicate(request)
				return
			}
			s.answer(request, next)
		}
		s.skip, s.skipNext = s.skipNext, false
	}
	for v := s.hear(); v.exists(); v = s.hear() {
		if v.failed() { // as when the server is full, or can't parse what the client has sent
			s.Say(v.Span, "error", "").Fail(v.String())
		}
	}
}

func (s *session) request(c command) *talk.Message {
	words := make([]string, len(c.parts))
	for i, p := range c.parts {
		words[i] = p.String()
	}
	words[0] = strings.ToUpper(words[0])
	for i := secretsFrom(words); i < len(words); i++ {
		words[i] = talk.Masked
		s.Hide(c.parts[i].content)
	}
	m := s.Say(c.Span, talk.Line(words[0]), strings.Join(words, " "))
	m.Routine = slices.Contains(routine, m.Verb)
	for _, w := range words[1:] {
		m.Add("argument", w)
	}
	if m.Verb == "EVAL" && len(words) > 2 { // the keys tell more than the script
		m.Text = talk.Line("EVAL … " + strings.Join(words[2:], " "))
	}
	return m
}

// secretsFrom returns the first word of a command that may be a password.
func secretsFrom(words []string) int {
	marks := map[string]string{
		"AUTH": "AUTH", "HELLO": "AUTH", "MIGRATE": "AUTH AUTH2", "ACL": "SETUSER", "CONFIG": "REQUIREPASS MASTERAUTH",
	}[words[0]]
	for i := 0; marks != "" && i < len(words); i++ {
		if slices.Contains(strings.Fields(marks), strings.ToUpper(words[i])) {
			return i + 1
		}
	}
	return len(words)
}

// answer adds the answer to a command, or notes that the client expects none.
func (s *session) answer(request *talk.Message, c command) {
	before := s.transaction
	v, expected := s.submit(c)
	request.Transaction = max(before, s.transaction) // MULTI and EXEC both belong to their transaction
	if !expected {
		request.Add("answer", "none")
	}
	if !v.exists() {
		return
	}
	text := v.String()
	m := s.Reply(request, v.Span, text)
	m.Add("reply", text)
	switch {
	case v.failed():
		m.Fail(text)
		// Clients try what older servers don't know.
		m.Routine = request.Routine && strings.HasPrefix(strings.ToLower(text), "err unknown")
	case request.Verb == "EXEC" && v.null:
		m.Fail("aborted: a watched key has changed")
	case request.Verb == "EXEC":
		m.Failed = slices.ContainsFunc(v.parts, value.failed)
	case v.null && slices.Contains(polls, request.Verb):
		request.Routine, m.Routine = true, true
	}
}
