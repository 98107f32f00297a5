// Package postgres decodes PostgreSQL's protocol. The server answers in order, so the decoder takes one message
// of the client at a time, and then what the server says to it.
package postgres

import (
	"encoding/binary"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

// A side is what one end has sent.
type side struct {
	data   []byte
	server bool
	at     int // what has been read
	told   int // what belongs to messages
}

// next reads a message. Its kind is 0 at the end.
func (s *side) next() (kind byte, body []byte) {
	rest := s.data[s.at:]
	if len(rest) < 5 {
		return 0, nil
	}
	size := int(binary.BigEndian.Uint32(rest[1:]))
	if size < 4 || size >= len(rest) {
		return 0, nil
	}
	s.at += 1 + size
	return rest[0], rest[5 : 1+size]
}

// take returns the bytes that were read since the last call.
func (s *side) take() talk.Span {
	span := talk.Span{Server: s.server, Begin: s.told, End: s.at}
	s.told = s.at
	return span
}

// stop ends the reading at bytes that don't parse.
func (s *side) stop() { s.at, s.data = s.told, s.data[:s.told] }

type session struct {
	*talk.Conn
	client, server side
	statements     map[string]*statement
	portals        map[string]*portal
	catalog        catalog

	transaction, transactions int // the open one or 0, and how many there were

	// Since the last Sync:
	prepared *statement
	requests []*talk.Message
	answers  []*talk.Message
	failure  *pgproto3.ErrorResponse // that is no part of an answer yet
	skipping bool                    // the server ignores the client, after an error
}

// Decode finds the messages of a connection.
func Decode(c *talk.Conn) {
	s := &session{
		Conn: c, client: side{data: c.Client}, server: side{data: c.Server, server: true},
		statements: make(map[string]*statement), portals: make(map[string]*portal), catalog: make(catalog),
	}
	if !s.start() {
		return
	}
	for s.step(s.client.next()) {
	}
	for kind, _ := s.hear(); kind != 0; kind, _ = s.hear() {
		if s.failure != nil {
			s.report(s.Say(s.server.take(), "error", ""))
		}
	}
}

// start reads the handshake, and reports whether statements may follow.
func (s *session) start() bool {
	for {
		rest := s.client.data[s.client.at:]
		if len(rest) < 8 {
			return false
		}
		size := int(binary.BigEndian.Uint32(rest))
		if size < 8 || size > len(rest) {
			return false
		}
		s.client.at += size
		body := rest[4:size]
		var startup pgproto3.StartupMessage
		switch {
		case new(pgproto3.SSLRequest).Decode(body) == nil, new(pgproto3.GSSEncRequest).Decode(body) == nil:
			request := s.Routine(s.client.take(), "encrypt")
			if s.server.at < len(s.server.data) {
				s.server.at++
				refused := s.Server[s.server.at-1] == 'N'
				s.Reply(request, s.server.take(), map[bool]string{true: "no", false: "yes"}[refused])
			}
		case new(pgproto3.CancelRequest).Decode(body) == nil:
			s.Say(s.client.take(), "cancel", "cancel the running statement")
			return false
		case startup.Decode(body) == nil:
			request := s.Routine(s.client.take(), "connect")
			request.Add("user", startup.Parameters["user"])
			request.Add("database", startup.Parameters["database"])
			if s.await("Z") != 0 || s.server.at > s.server.told {
				s.report(s.Reply(request, s.server.take(), "ready"))
			}
			return true
		default:
			return false
		}
	}
}

// step handles a message of the client, and reports whether it was one.
func (s *session) step(kind byte, body []byte) bool {
	var err error
	switch kind {
	case 'p':
		s.Hide(talk.Span{Begin: s.client.at - len(body), End: s.client.at})
		s.Routine(s.client.take(), "authenticate").Add("password", talk.Masked)
	case 'Q':
		var q pgproto3.Query
		if err = q.Decode(body); err == nil {
			s.execute(&portal{statement: newStatement(q.String, nil)}, "Z")
			s.forget()
		}
	case 'P':
		var p pgproto3.Parse
		if err = p.Decode(body); err == nil {
			s.prepared = newStatement(p.Query, p.ParameterOIDs)
			s.statements[p.Name] = s.prepared
			s.await("1")
		}
	case 'B':
		var b pgproto3.Bind
		if err = b.Decode(body); err == nil {
			s.portals[b.DestinationPortal] = &portal{statement: s.statement(b.PreparedStatement), bind: b}
			s.await("2")
		}
	case 'D':
		var d pgproto3.Describe
		if err = d.Decode(body); err == nil && d.ObjectType == 'S' {
			s.describe(s.statement(d.Name))
		} else if err == nil {
			s.describe(s.portal(d.Name).statement)
		}
	case 'E':
		var e pgproto3.Execute
		if err = e.Decode(body); err == nil {
			s.execute(s.portal(e.Portal), "CIs")
		}
	case 'C':
		s.await("3")
	case 'S', 'F': // the server is ready after the call of a function, too
		s.sync()
	case 'X':
		s.Routine(s.client.take(), "disconnect")
	case 'H', 'd', 'c', 'f':
	default:
		return false
	}
	return err == nil
}

func (s *session) statement(name string) *statement {
	if s.statements[name] == nil { // PREPARE has made it
		s.statements[name] = newStatement("EXECUTE "+name, nil)
	}
	return s.statements[name]
}

func (s *session) portal(name string) *portal {
	if s.portals[name] == nil { // DECLARE has made it
		s.portals[name] = &portal{statement: newStatement("FETCH "+name, nil)}
	}
	return s.portals[name]
}

// hear reads a message of the server. It handles those that may come at any time.
func (s *session) hear() (kind byte, body []byte) {
	begin := s.server.at
	kind, body = s.server.next()
	switch kind {
	case 'A':
		var n pgproto3.NotificationResponse
		if n.Decode(body) == nil {
			at := talk.Span{Server: true, Begin: begin, End: s.server.at}
			m := s.Say(at, "NOTIFY "+n.Channel, "NOTIFY "+n.Channel)
			m.Add("body", n.Payload)
			if s.server.told == begin {
				s.server.take()
			}
		}
	case 'E':
		s.failure, s.skipping = new(pgproto3.ErrorResponse), true
		if s.failure.Decode(body) != nil {
			s.failure = nil
			s.server.stop()
			return 0, nil
		}
	case 'R':
		if len(body) > 4 {
			s.Hide(talk.Span{Server: true, Begin: begin + 9, End: s.server.at})
		}
	case 'Z':
		if s.skipping = false; string(body) == "I" {
			s.transaction = 0
		}
	}
	return kind, body
}

// until gives f the server's messages up to one of some kinds, and returns that kind. It returns 0 if none comes.
func (s *session) until(kinds string, f func(kind byte, body []byte)) byte {
	for !s.skipping || kinds == "Z" {
		kind, body := s.hear()
		if kind == 0 {
			break
		}
		if f(kind, body); strings.IndexByte(kinds, kind) >= 0 {
			return kind
		}
	}
	return 0
}

func (s *session) await(kinds string) byte { return s.until(kinds, func(byte, []byte) {}) }

func (s *session) describe(st *statement) {
	if s.until("Tn", st.learn) == 'T' {
		s.catalog.learn(st)
	}
}

// execute adds a statement, and the answer that ends with one of some kinds.
func (s *session) execute(p *portal, ends string) {
	request := s.Say(s.client.take(), p.verb, "")
	p.show(request)
	if p.begins && s.transaction == 0 {
		s.transactions++
		s.transaction = s.transactions
	}
	request.Transaction, request.Routine = s.transaction, p.routine
	var result talk.Message
	var tags []string
	copies := copier{session: s, text: p.text}
	end := s.until(ends, func(kind byte, body []byte) {
		switch kind {
		case 'T':
			p.learn(kind, body)
			s.catalog.learn(p.statement)
		case 'D':
			result.Add("row", p.row(body))
		case 'd':
			copies.out = append(copies.out, body)
		case 'c':
			copies.copyOut(&result)
		case 'C':
			tags = append(tags, strings.TrimRight(string(body), "\x00"))
		case 'G':
			copies.copyIn(request)
		}
	})
	copies.finish(request, &result)
	if p.ends {
		s.transaction = 0
	}
	s.requests = append(s.requests, request)
	if end == 0 && s.failure == nil {
		return
	}
	answer := s.Reply(request, s.server.take(), outcome(tags, len(result.Fields)))
	answer.Fields = result.Fields
	if p.verb == "COMMIT" && slices.Contains(tags, "ROLLBACK") {
		answer.Fail("ROLLBACK")
	}
	s.report(answer)
	s.answers = append(s.answers, answer)
}

// report makes an answer tell of the server's error, if there was one.
func (s *session) report(answer *talk.Message) {
	e := s.failure
	if s.failure = nil; e == nil {
		return
	}
	answer.Fail(e.Severity + " " + e.Code + ": " + e.Message)
	answer.Add("code", e.Code)
	answer.Add("error", e.Message)
	if e.Detail != "" {
		answer.Add("detail", e.Detail)
	}
}

// sync ends a round of the extended protocol.
func (s *session) sync() {
	defer s.forget()
	ready := s.await("Z") != 0
	if len(s.requests) == 0 {
		request := s.Routine(s.client.take(), "prepare")
		if s.prepared != nil {
			request.Text = talk.Line("prepare " + s.prepared.text)
			request.Add("statement", s.prepared.text)
		}
		request.Transaction, request.Routine = s.transaction, s.failure == nil
		if ready || s.failure != nil {
			s.report(s.Reply(request, s.server.take(), "prepared"))
		}
		return
	}
	last := s.requests[len(s.requests)-1]
	last.End = s.client.take().End
	if n := len(s.answers); n > 0 { // an error at this point is that of the commit
		s.answers[n-1].End = s.server.take().End
		s.report(s.answers[n-1])
	}
	explicit := slices.ContainsFunc(s.requests, func(m *talk.Message) bool { return m.Transaction != 0 })
	if len(s.requests) > 1 && !explicit { // the statements of one round are one transaction
		s.transactions++
		for _, m := range slices.Concat(s.requests, s.answers) {
			m.Transaction = s.transactions
		}
	}
}

func (s *session) forget() { s.prepared, s.requests, s.answers = nil, nil, nil }
