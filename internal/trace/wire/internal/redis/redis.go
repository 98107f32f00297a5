// Package redis decodes RESP2 and RESP3.
package redis

import (
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/trace/wire/internal/talk"
)

// routine are the commands that only keep a connection going. Polls are routine if they get nothing.
var (
	routine = strings.Fields("PING HELLO AUTH CLIENT SELECT COMMAND QUIT READONLY REPLCONF INFO")
	polls   = strings.Fields("BLPOP BRPOP BLMOVE BRPOPLPUSH BLMPOP BZPOPMIN BZPOPMAX BZMPOP XREAD XREADGROUP")
)

type session struct {
	*talk.Conn
	server     reader
	subscribed bool
}

// Decode finds the messages of a connection.
func Decode(c *talk.Conn) {
	s := &session{Conn: c, server: reader{data: c.Server, server: true}}
	client := reader{data: c.Client}
	open, transactions := 0, 0
	for {
		command, ok := client.value(0)
		if !ok || command.kind != '*' || len(command.parts) == 0 {
			break
		}
		request := s.request(command)
		if request.Verb == "MULTI" && open == 0 {
			transactions++
			open = transactions
		}
		if request.Transaction = open; request.Verb == "EXEC" || request.Verb == "DISCARD" {
			open = 0
		}
		switch request.Verb {
		case "PSYNC":
			s.replicate(request, &client)
			return
		case "SYNC", "MONITOR":
			return // what follows are no answers
		}
		s.answer(request, len(command.parts)-1)
	}
	for ok := true; ok; {
		_, ok = s.hear(false)
	}
}

func (s *session) request(command value) *talk.Message {
	words := make([]string, len(command.parts))
	for i, p := range command.parts {
		words[i] = p.String()
	}
	words[0] = strings.ToUpper(words[0])
	for i := secretsFrom(words); i < len(words); i++ {
		words[i] = talk.Masked
		s.Hide(command.parts[i].content)
	}
	m := s.Say(command.Span, talk.Line(words[0]), strings.Join(words, " "))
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

// answer adds the answer to a command with so many arguments.
func (s *session) answer(request *talk.Message, arguments int) {
	subscribes := strings.HasSuffix(request.Verb, "SUBSCRIBE")
	v, ok := s.hear(subscribes)
	if !ok {
		return
	}
	text := v.String()
	m := s.Reply(request, v.Span, text)
	m.Add("reply", text)
	switch {
	case v.kind == '-' || v.kind == '!':
		m.Fail(text)
		// Clients try what older servers don't know.
		m.Routine = request.Routine && strings.HasPrefix(strings.ToLower(text), "err unknown")
	case request.Verb == "EXEC" && v.null:
		m.Fail("aborted: a watched key has changed")
	case request.Verb == "EXEC":
		m.Failed = slices.ContainsFunc(v.parts, func(p value) bool { return p.kind == '-' })
	case v.null && slices.Contains(polls, request.Verb):
		request.Routine, m.Routine = true, true
	case subscribes: // each channel is confirmed
		for s.subscribed = true; arguments > 1; arguments-- {
			if v, ok = s.hear(true); ok {
				m.End = v.End
			}
		}
	}
}

// hear returns the next answer. It adds the messages before it that the server has sent by itself.
func (s *session) hear(confirmation bool) (value, bool) {
	for {
		v, ok := s.server.value(0)
		if !ok || len(v.parts) == 0 || v.kind != '>' && !s.subscribed {
			return v, ok
		}
		switch kind := string(v.parts[0].data); {
		case len(v.parts) >= 3 && (kind == "message" || kind == "pmessage" || kind == "smessage"):
			channel := v.parts[len(v.parts)-2].String()
			m := s.Say(v.Span, "message", "message "+channel)
			m.Add("channel", channel)
			m.Add("body", v.parts[len(v.parts)-1].String())
		case len(v.parts) == 3 && strings.HasSuffix(kind, "subscribe"):
			if confirmation {
				return v, true
			}
			s.Routine(v.Span, kind)
		case v.kind == '>':
			s.Say(v.Span, talk.Line(kind), v.String()).Add("reply", v.String())
		default:
			return v, true
		}
	}
}
