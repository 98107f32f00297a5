package redis

import (
	"bytes"
	"strconv"

	"github.com/terrella-go/terrella/internal/trace/wire/internal/talk"
)

// replicate reads what follows PSYNC. The primary sends its data, and then each command that changes it. The
// replica only says how far it has come.
func (s *session) replicate(request *talk.Message, client *reader) {
	for v, ok := client.value(0); ok; v, ok = client.value(0) {
		s.Routine(v.Span, "REPLCONF")
	}
	s.server.skipLines()
	v, ok := s.server.value(0)
	if !ok {
		return
	}
	answer := s.Reply(request, v.Span, v.String())
	if answer.Failed = v.kind == '-'; bytes.HasPrefix(v.data, []byte("FULLRESYNC")) {
		if !s.server.skipSnapshot() {
			return
		}
		s.Routine(talk.Span{Server: true, Begin: v.End, End: s.server.at}, "snapshot")
	}
	for v, ok := s.server.value(0); ok && len(v.parts) > 0; v, ok = s.server.value(0) {
		m := s.request(v)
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
