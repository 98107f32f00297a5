package redis

import (
	"bytes"
	"regexp"
	"strings"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

// families has what each command for subscriptions acts on. The server confirms a command by its name in lower case.
var families = map[string]string{
	"subscribe": "channels", "psubscribe": "patterns", "ssubscribe": "shard channels",
	"unsubscribe": "channels", "punsubscribe": "patterns", "sunsubscribe": "shard channels",
}

func changesSubscriptions(verb string) bool { return families[strings.ToLower(verb)] != "" }

// subscriptions has the names in each family that has any. The counts in confirmations would not do, because channels
// and patterns share one, which does not tell how many confirmations an UNSUBSCRIBE without arguments gets.
type subscriptions map[string]map[string]bool

// onlySubscribes reports whether the connection is in the subscribed state of RESP2. Only there is an array that begins
// with "message" a push. Anywhere else it is an answer, such as that of LRANGE.
func (s *session) onlySubscribes() bool { return len(s.subscriptions) > 0 && !s.resp3 }

// confirmed returns the command that a value confirms, or "" if it is not a command, a name and a count.
func (v value) confirmed() string {
	if len(v.parts) != 3 || v.parts[2].kind != ':' || families[string(v.parts[0].data)] == "" {
		return ""
	}
	return string(v.parts[0].data)
}

// confirm changes the subscriptions as a confirmation says.
func (s *session) confirm(v value) {
	family, name := families[v.confirmed()], string(v.parts[1].data)
	s.resp3 = v.kind == '>'
	if strings.HasSuffix(v.confirmed(), "unsubscribe") {
		if delete(s.subscriptions[family], name); len(s.subscriptions[family]) == 0 {
			delete(s.subscriptions, family)
		}
		return
	}
	if s.subscriptions == nil {
		s.subscriptions = make(subscriptions)
	}
	if s.subscriptions[family] == nil {
		s.subscriptions[family] = make(map[string]bool)
	}
	s.subscriptions[family][name] = true
}

// confirmations reads the answer to a command for subscriptions. The server confirms each argument, or else each
// subscription that ends. The result is the first confirmation, with the span of all. Whether CLIENT REPLY suppresses
// confirmations depends on the server's release, so they are taken if they are there.
func (s *session) confirmations(c command) (first value, expected bool) {
	verb, names := strings.ToLower(c.word(0)), c.parts[1:]
	all := len(names) == 0 && strings.HasSuffix(verb, "unsubscribe")
	due := func(v value) bool {
		return v.confirmed() == verb && (all || len(names) > 0 && bytes.Equal(v.parts[1].data, names[0].data))
	}
	if s.silent() {
		s.passPushes(anyConfirmation)
	} else {
		s.passPushes(due)
	}
	for due(s.server.peek()) {
		v, _ := s.server.value(0)
		if s.confirm(v); !first.exists() {
			first = v
		}
		if first.End = v.End; !all {
			names = names[1:]
		} else if s.subscriptions[families[verb]] == nil {
			break
		}
	}
	if !first.exists() {
		return s.reply()
	}
	return first, true
}

// hear returns the next answer. It adds the messages before it that the server has sent by itself.
func (s *session) hear() value {
	s.passPushes(noConfirmation)
	if v, ok := s.server.value(0); ok {
		return v
	}
	return value{}
}

func anyConfirmation(value) bool { return true }
func noConfirmation(value) bool  { return false }

// monitored matches a line of MONITOR, which begins with a time and a database.
var monitored = regexp.MustCompile(`^\d+\.\d+ \[\d+ `)

// passPushes adds the messages that the server has sent by itself, up to an answer or to a confirmation that is
// awaited. Other confirmations are pushes, as when a cluster ends a subscription because its slot has moved.
func (s *session) passPushes(awaited func(confirmation value) bool) {
	for {
		if k := s.server.next(); k != '>' && k != '|' && !s.onlySubscribes() && !s.monitoring {
			return // without parsing an answer twice
		}
		v := s.server.peek()
		pushed := len(v.parts) > 0 && (v.kind == '>' || s.onlySubscribes())
		kind := ""
		if pushed {
			kind = string(v.parts[0].data)
		}
		switch {
		case s.monitoring && v.kind == '+' && monitored.Match(v.data):
			s.Routine(v.Span, "monitor")
		case len(v.parts) >= 3 && (kind == "message" || kind == "pmessage" || kind == "smessage"):
			channel := v.parts[len(v.parts)-2].String()
			m := s.Say(v.Span, "message", "message "+channel)
			m.Add("channel", channel)
			m.Add("body", v.parts[len(v.parts)-1].String())
		case pushed && v.confirmed() != "":
			if awaited(v) {
				return
			}
			s.confirm(v)
			s.Routine(v.Span, kind)
		case v.kind == '>':
			s.Say(v.Span, talk.Line(kind), v.String()).Add("reply", v.String())
		default:
			return
		}
		s.server.at = v.End
	}
}
