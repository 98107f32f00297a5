package redis

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

var (
	// unqueued are the commands that run at once, even after MULTI.
	unqueued = strings.Fields("EXEC DISCARD MULTI WATCH QUIT RESET")
	// whileSubscribed are the commands that a subscriber may send in RESP2, apart from those for subscriptions.
	whileSubscribed = strings.Fields("PING QUIT RESET")
)

// submit does with a command what the server does: it refuses, queues or runs it. It returns the answer, and whether
// one is expected. An expected answer does not exist if the connection has ended before it.
func (s *session) submit(c command) (v value, expected bool) {
	verb := c.word(0)
	switch {
	case s.onlySubscribes() && !changesSubscriptions(verb) && !slices.Contains(whileSubscribed, verb):
		return s.reply()
	case s.transaction != 0 && !slices.Contains(unqueued, verb):
		if v, expected = s.reply(); !v.failed() {
			s.queued = append(s.queued, c)
		}
		return v, expected
	}
	return s.run(c)
}

// run reads the answer to a command, and changes the state as the command does. A command whose answer can't be seen
// is taken to have succeeded.
func (s *session) run(c command) (v value, expected bool) {
	verb := c.word(0)
	switch {
	case changesSubscriptions(verb):
		return s.confirmations(c)
	case verb == "EXEC" && s.transaction != 0:
		return s.exec()
	case verb == "CLIENT" && c.word(1) == "REPLY" && len(c.parts) == 3:
		return s.switchReplies(c.word(2))
	case verb == "REPLCONF" && acknowledges(c), verb == "MONITOR" && s.monitoring:
		return s.refusal(refusesSilent.Match)
	case verb == "RESET" && len(c.parts) == 1:
		s.off = false // RESET is answered after OFF, but not after SKIP
	}
	if v, expected = s.reply(); v.failed() {
		return v, expected
	}
	switch verb {
	case "MULTI":
		if s.transaction == 0 {
			s.transactions++
			s.transaction = s.transactions
		}
	case "DISCARD":
		s.transaction, s.queued = 0, nil
	case "RESET":
		s.transaction, s.queued = 0, nil
		s.resp3, s.monitoring, s.subscriptions = false, false, nil
	case "HELLO":
		if version := c.word(1); version != "" {
			s.resp3 = version == "3"
		}
	case "MONITOR":
		s.monitoring = true
	}
	return v, expected
}

func (s *session) silent() bool { return s.off || s.skip }

// reply reads the one answer that most commands get.
func (s *session) reply() (v value, expected bool) {
	if s.silent() {
		return value{}, false
	}
	return s.hear(), true
}

// switchReplies runs CLIENT REPLY.
func (s *session) switchReplies(mode string) (v value, expected bool) {
	switch mode {
	case "ON":
		s.off, s.skip = false, false
	case "OFF": // if it succeeds, no later command can report an error
		if v, expected = s.refusal(func([]byte) bool { return true }); !expected {
			s.off = true
		}
		return v, expected
	case "SKIP":
		if v, expected = s.refusal(refusesSilent.Match); !expected && !s.off {
			s.skipNext = true
		}
		return v, expected
	}
	return s.reply()
}

// refusesSilent matches the errors by which a server refuses a command that has no answer otherwise. They either name
// that command, or are given to all commands. Any other error belongs to a later command.
var refusesSilent = regexp.MustCompile(
	"(?i)^(NOAUTH|BUSY) |^(NOPERM|ERR unknown) [^'`]*['`](client|client\\|reply|reply|replconf)['`]",
)

// refusal reads the answer to a command that gets one only if it fails.
func (s *session) refusal(matches func(text []byte) bool) (v value, refused bool) {
	if s.silent() {
		return value{}, false
	}
	if s.passPushes(anyConfirmation); s.server.next() == '-' && matches(s.server.peek().data) {
		return s.reply()
	}
	return value{}, false
}

// acknowledges reports whether REPLCONF has one of the options that the server does not answer.
func acknowledges(c command) bool {
	for i := 1; i < len(c.parts) && len(c.parts)%2 == 1; i += 2 {
		if option := c.word(i); option == "ACK" || option == "GETACK" {
			return true
		}
	}
	return false
}

// exec runs the queued commands. Its answer can't be read as one array, because the server announces an element for
// each command and then sends whatever they send. That is less after CLIENT REPLY OFF, and more for SUBSCRIBE a b.
func (s *session) exec() (v value, expected bool) {
	queued := s.queued
	s.transaction, s.queued = 0, nil
	if expected = !s.silent(); expected {
		s.passPushes(noConfirmation)
		v.kind, v.Server, v.Begin = '*', true, s.server.at
		if !s.server.skip("*" + strconv.Itoa(len(queued)) + "\r\n") { // nothing has run
			return s.reply()
		}
		v.End = s.server.at
	}
	complete := true
	for _, c := range queued {
		part, due := s.run(c)
		expected = expected || due
		if !part.exists() {
			complete = complete && !due
			continue
		}
		if !v.exists() { // a queued command has ended the silence
			v.kind, v.Span = '*', part.Span
		}
		v.parts, v.End = append(v.parts, part), part.End
	}
	if !complete {
		return value{}, true
	}
	return v, expected
}
