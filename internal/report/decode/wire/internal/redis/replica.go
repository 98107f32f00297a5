package redis

import (
	"bytes"
	"strconv"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

// startsReplica reports whether a command is a PSYNC or SYNC that the server has not refused. After a refusal the
// connection goes on as before, and a replica may try the other command.
func (s *session) startsReplica(c command) bool {
	if verb := c.word(0); verb != "PSYNC" && verb != "SYNC" || s.transaction != 0 {
		return false
	}
	s.passPushes(noConfirmation)
	s.server.skipLines()
	return s.server.next() != '-'
}

// replicate reads what follows PSYNC or SYNC. The primary sends its data, and then each command that changes it. The
// replica only says how far it has come.
func (s *session) replicate(request *talk.Message) {
	for c, ok := s.client.command(); ok; c, ok = s.client.command() {
		if len(c.parts) > 0 {
			s.Routine(c.Span, "REPLCONF")
		}
	}
	full := request.Verb == "SYNC"
	if full {
		request.Add("answer", "none")
	} else if v, ok := s.server.value(0); ok {
		s.Reply(request, v.Span, v.String())
		full = bytes.HasPrefix(v.data, []byte("FULLRESYNC"))
	}
	if begin := s.server.at; full {
		if !s.server.skipSnapshot() {
			return
		}
		s.Routine(talk.Span{Server: true, Begin: begin, End: s.server.at}, "snapshot")
	}
	for v, ok := s.server.value(0); ok && len(v.parts) > 0; v, ok = s.server.value(0) {
		m := s.request(command{v})
		m.Verb, m.Text = "replicate "+m.Verb, "replicate "+m.Text
	}
}

// skipLines skips the empty lines by which a primary shows that it is alive.
func (r *reader) skipLines() { r.at = len(r.data) - len(bytes.TrimLeft(r.data[r.at:], "\n")) }

// skipSnapshot skips data that has its size before it, or a mark before and after it.
func (r *reader) skipSnapshot() bool {
	r.skipLines()
	line, rest, ok := bytes.Cut(r.data[r.at:], []byte("\r\n"))
	n, err := strconv.Atoi(string(bytes.TrimPrefix(line, []byte("$"))))
	if mark, marked := bytes.CutPrefix(line, []byte("$EOF:")); marked && ok {
		_, rest, ok = bytes.Cut(rest, mark)
	} else if err == nil && n >= 0 && n <= len(rest) {
		rest = rest[n:]
	} else {
		return false
	}
	r.at = len(r.data) - len(rest)
	return ok
}
