package footprint

import (
	"bytes"
	"encoding/binary"
	"slices"
)

// A Session follows what a client sends on one connection. The zero value is for a new connection.
type Session struct {
	state    state
	unread   []byte            // the beginning of a message
	prepared map[string]string // the statements by their names
	running  []string          // the statements that have begun, and that further messages may carry on
}

type state int

const (
	connected state = iota
	started
	foreign // it has another protocol, or TLS
)

// Sent is what one write asks of a server.
type Sent struct {
	// IsPostgres says that the write is understood. It may run no statement, as in a login.
	IsPostgres bool
	Statements []string
}

// maxMessage is the size of the longest message that a session keeps.
const maxMessage = 16 << 20

// Send is given each write of the connection. It does not keep the data.
func (s *Session) Send(data []byte) (sent Sent) {
	if s.state == foreign {
		return sent
	}
	s.unread = append(s.unread, data...)
	for s.state != foreign {
		kind, body, isWhole := s.next()
		if !isWhole {
			break
		}
		for _, sql := range s.take(kind, body) {
			if !slices.Contains(sent.Statements, sql) {
				sent.Statements = append(sent.Statements, sql)
			}
		}
	}
	if s.state == foreign {
		*s = Session{state: foreign}
		return Sent{}
	}
	sent.IsPostgres = s.state == started || len(s.unread) == 0
	return sent
}

// next takes a message from the unread bytes. Those before the start have the kind 0.
func (s *Session) next() (kind byte, body []byte, isWhole bool) {
	const sizeLength, maxStartup = 4, 10_000
	rest, limit := s.unread, uint32(maxStartup)
	if s.state == started && len(rest) > 0 {
		kind, rest, limit = rest[0], rest[1:], maxMessage
	}
	if len(rest) < sizeLength {
		return 0, nil, false
	}
	size := binary.BigEndian.Uint32(rest)
	if size < sizeLength || size > limit {
		s.state = foreign
		return 0, nil, false
	}
	if int(size) > len(rest) {
		return 0, nil, false
	}
	s.unread = rest[size:]
	return kind, rest[sizeLength:size], true
}

// take returns the statements that a message runs.
func (s *Session) take(kind byte, body []byte) []string {
	if s.state == connected {
		s.start(body)
		return nil
	}
	first, rest, _ := bytes.Cut(body, []byte{0})
	second, _, _ := bytes.Cut(rest, []byte{0})
	switch kind {
	case 'Q': // Query
		s.running = []string{string(first)}
		return s.running
	case 'P': // Parse
		s.prepared[string(first)] = string(second)
	case 'B': // Bind
		sql, isKnown := s.prepared[string(second)]
		if !isKnown {
			s.state = foreign
		}
		s.running = append(s.running, sql)
		return []string{sql}
	case 'E', 'H', 'd', 'c', 'f': // Execute, Flush, and the messages of COPY
		return s.running
	case 'S': // Sync may commit them
		ended := s.running
		s.running = nil
		return ended
	case 'p', 'D', 'C', 'X': // a password, Describe, Close and Terminate
	default:
		s.state = foreign
	}
	return nil
}

// start takes the first message of a connection. The server may refuse a request for encryption, and get another.
func (s *Session) start(body []byte) {
	const version3, wantsTLS, wantsGSS = "\x00\x03", "\x04\xd2\x16\x2f", "\x04\xd2\x16\x30"
	switch {
	case bytes.HasPrefix(body, []byte(version3)) && bytes.Contains(body, []byte("user\x00")):
		s.state, s.prepared = started, make(map[string]string)
	case string(body) != wantsTLS && string(body) != wantsGSS:
		s.state = foreign
	}
}
