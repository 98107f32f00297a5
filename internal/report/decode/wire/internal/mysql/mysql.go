// Package mysql decodes the protocol of MySQL and MariaDB. The server answers in order, so the decoder takes one
// command at a time, and then its answer. It uses no library: drivers keep their parsers to themselves, and the
// packages for writing servers bring a whole parser of SQL along.
package mysql

import (
	"fmt"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

// A command begins with one of these bytes.
const (
	comQuit             = 0x01
	comInitDB           = 0x02
	comQuery            = 0x03
	comStatistics       = 0x09
	comPing             = 0x0e
	comChangeUser       = 0x11
	comStmtPrepare      = 0x16
	comStmtExecute      = 0x17
	comStmtSendLongData = 0x18
	comStmtClose        = 0x19
	comStmtReset        = 0x1a
	comSetOption        = 0x1b
	comStmtFetch        = 0x1c
	comResetConnection  = 0x1f
)

// lastPrepared is the id by which a client of MariaDB runs a statement before it has heard the real one.
const lastPrepared = 1<<32 - 1

type session struct {
	*talk.Conn
	client, server side
	capabilities   uint64 // that both ends have
	statements     map[uint64]*statement
	transactions
}

// Decode finds the messages of a connection.
func Decode(c *talk.Conn) {
	s := &session{
		Conn: c, client: side{data: c.Client}, server: side{data: c.Server, server: true},
		statements: make(map[uint64]*statement),
	}
	if !s.login() {
		return
	}
	for s.command(s.client.next()) {
	}
	if rest := c.Client[s.client.told:]; len(rest) > 0 {
		if len(rest) > 4 && (rest[4] == comChangeUser || credentials.Match(rest[5:])) {
			s.Hide(s.client.rest())
		}
		return
	}
	if p, r := s.server.next(), new(result); p.begins(headerERR) && s.outcome(p, r) { // why the server hangs up
		r.show(s.Say(s.server.take(), "error", ""))
	}
}

// command handles a packet of the client, and reports whether it is a known command.
func (s *session) command(p *packet) bool {
	kind := p.Little(1)
	if p.Bad || p.sequence != 0 {
		return false
	}
	switch kind {
	case comQuery:
		if s.capabilities&clientQueryAttributes != 0 {
			count := p.number()
			p.number() // of sets, which is always 1
			new(statement).bind(p, count, true)
		}
		if p.Bad {
			return false
		}
		s.execute(newStatement(string(p.Rest), false), nil, false)
	case comStmtPrepare:
		s.prepare(newStatement(string(p.Rest), true))
	case comStmtExecute:
		st := s.statement(p)
		arguments := st.arguments(p, s.capabilities&clientQueryAttributes != 0)
		if p.Bad {
			return false
		}
		s.execute(st, arguments, true)
	case comStmtFetch:
		st, r := s.statement(p), new(result)
		request := s.Say(s.client.take(), st.verb, "fetch more rows")
		request.Add("statement", st.text)
		s.join(st, request, s.answer(request, r, s.rows(s.server.next(), st, true, r)), r)
	case comStmtSendLongData:
		st, i := s.statement(p), p.Little(2)
		st.long[i] = append(st.long[i], p.Rest...)
		if at := s.Routine(s.client.take(), "send argument").Span; st.secret {
			s.Hide(at)
		}
	case comStmtClose:
		delete(s.statements, p.Little(4))
		s.Routine(s.client.take(), "close statement")
	case comStmtReset:
		clear(s.statement(p).long)
		s.routine("reset statement")
	case comChangeUser:
		s.transactions.reset()
		s.authenticate("change user")
	case comResetConnection:
		s.transactions.reset()
		s.routine("reset")
	case comInitDB:
		s.routine("use").Add("database", talk.Show(p.Rest))
	case comPing:
		s.routine("ping")
	case comSetOption:
		s.routine("set option")
	case comStatistics:
		if request := s.Routine(s.client.take(), "statistics"); !s.server.next().Bad {
			s.Reply(request, s.server.take(), "OK")
		}
	case comQuit:
		s.Routine(s.client.take(), "disconnect")
	default: // nobody knows where its answer ends
		return false
	}
	return true
}

// statement reads the id of a prepared statement.
func (s *session) statement(p *packet) *statement {
	id := p.Little(4)
	if s.statements[id] == nil {
		s.statements[id] = newStatement(fmt.Sprint("EXECUTE statement ", id), true)
	}
	return s.statements[id]
}

// routine adds a command whose answer is one packet.
func (s *session) routine(verb string) *talk.Message {
	request, r := s.Routine(s.client.take(), verb), new(result)
	s.answer(request, r, s.outcome(s.server.next(), r))
	return request
}

// answer adds the answer that was just read, if it is whole. Otherwise it returns nil, and the server's remaining
// bytes stay bytes.
func (s *session) answer(request *talk.Message, r *result, whole bool) *talk.Message {
	if r.secret {
		s.Hide(request.Span)
	}
	if !whole {
		if r.secret {
			s.Hide(s.server.rest())
		}
		s.server.stop()
		return nil
	}
	m := s.Reply(request, s.server.take(), "")
	if r.show(m); r.secret {
		s.Hide(m.Span)
	}
	return m
}

func (s *session) prepare(st *statement) {
	request := s.Routine(s.client.take(), "prepare")
	request.Text = talk.Line("prepare " + st.text)
	request.Add("statement", st.text)
	delete(s.statements, lastPrepared)
	p, r := s.server.next(), &result{secret: st.secret}
	if !p.begins(headerOK) {
		request.Routine = s.answer(request, r, s.outcome(p, r)) == nil
		return
	}
	p.Bytes(1)
	id, columns, parameters := p.Little(4), p.Little(2), p.Little(2)
	_, whole := s.columns(parameters, r)
	if whole = whole && !p.Bad; whole {
		st.columns, whole = s.columns(columns, r)
	}
	if s.answer(request, r, whole) != nil {
		st.parameters = parameters
		s.statements[id], s.statements[lastPrepared] = st, st
	}
}

// execute adds a statement and its answer. The rows of a prepared statement are binary.
func (s *session) execute(st *statement, arguments []value, binary bool) {
	request := s.Say(s.client.take(), st.verb, "")
	st.show(request, arguments)
	r := &result{secret: st.secret, counts: st.changes}
	s.join(st, request, s.answer(request, r, s.results(request, st, binary, r)), r)
}

// upload adds to a request the file of LOAD DATA LOCAL, which ends with an empty packet.
func (s *session) upload(request *talk.Message) {
	for p := s.client.next(); len(p.Rest) > 0; p = s.client.next() {
		request.Add("body", talk.Show(p.Rest))
	}
	request.End = s.client.take().End
}
