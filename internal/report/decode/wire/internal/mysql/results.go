package mysql

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

// The first byte of an answer says what it is. Any other begins the number of its columns.
const (
	headerOK          = 0x00
	headerLocalInfile = 0xfb
	headerEOF         = 0xfe
	headerERR         = 0xff
)

// These are flags of the server's status.
const (
	serverStatusInTrans      = 0x01
	serverStatusAutocommit   = 0x02
	serverMoreResultsExists  = 0x08
	serverStatusCursorExists = 0x40
)

// progressReport is the code of an error that is none: MariaDB says how far it has come.
const progressReport = 0xffff

// A result collects what the server says to one command.
type result struct {
	secret bool // the command has a password, which an error may quote
	counts bool // the command changes rows, so that 0 rows are worth telling

	outcomes []string // one for each statement
	rows     []string
	status   uint64
	code     uint64 // of an error
	error    string
}

func (r *result) show(m *talk.Message) {
	if m.Text = talk.Line(strings.Join(r.outcomes, "; ")); m.Text == "" {
		m.Text = "OK"
	}
	if r.secret {
		r.rows, r.error = nil, talk.Masked
	}
	for _, row := range r.rows {
		m.Add("row", row)
	}
	if r.code != 0 {
		m.Fail(fmt.Sprintf("ERROR %d: %s", r.code, r.error))
		m.Add("code", fmt.Sprint(r.code))
		m.Add("error", r.error)
	}
}

// results reads all that the server says to a statement, and reports whether it is whole.
func (s *session) results(request *talk.Message, st *statement, binary bool, r *result) bool {
	for {
		var whole bool
		switch p := s.server.next(); {
		case p.begins(headerLocalInfile):
			s.upload(request)
			continue
		case p.begins(headerOK), p.begins(headerERR):
			whole = s.outcome(p, r)
		default:
			whole = s.resultSet(p, st, binary, r)
		}
		if whole && r.code == progressReport {
			r.code = 0
		} else if !whole || r.code != 0 || r.status&serverMoreResultsExists == 0 {
			return whole
		}
	}
}

// outcome reads a packet OK, EOF or ERR, and reports whether it is one.
func (s *session) outcome(p *packet, r *result) bool {
	switch header := p.Little(1); {
	case header == headerERR:
		if r.code = p.Little(2); p.begins('#') {
			p.Bytes(6) // the SQLSTATE, which says less than the code
		}
		r.error = talk.Show(p.Rest)
		return r.code != 0
	case header == headerEOF && s.capabilities&clientDeprecateEOF == 0:
		p.Bytes(2) // how many warnings there are
		r.status = p.Little(2)
	case header == headerEOF, header == headerOK:
		changed, id := p.number(), p.number()
		if r.status = p.Little(2); header == headerOK {
			r.changed(changed, id, p.Rest)
		}
	default:
		return false
	}
	return !p.Bad
}

// changed notes what a statement without rows has done. Info is the server's sentence on that.
func (r *result) changed(rows, id uint64, info []byte) {
	text := talk.Count(int(rows), "row")
	switch {
	case rows == 0 && !r.counts:
		text = "OK"
	case rows == 0 && bytes.Contains(info, []byte("Rows matched: ")) && !bytes.Contains(info, []byte("matched: 0")):
		text = "matched, but already so" // "0 rows" would say that the UPDATE has missed its row
	case rows == 1 && id != 0:
		r.rows = append(r.rows, fmt.Sprint("insert id=", id))
	}
	r.outcomes = append(r.outcomes, text)
}

// resultSet reads the columns and rows that begin with a packet.
func (s *session) resultSet(p *packet, st *statement, binary bool, r *result) bool {
	count := p.number()
	cached := s.capabilities&mariaDBClientCacheMetadata != 0 && p.Little(1) == 0
	if p.Bad || count == 0 || cached && count != uint64(len(st.columns)) {
		return false
	}
	var whole bool
	if r.status = 0; cached {
		whole = s.endOfColumns(r)
	} else {
		st.columns, whole = s.columns(count, r)
	}
	if !whole || r.status&serverStatusCursorExists != 0 { // the client has to fetch the rows of a cursor
		return whole
	}
	return s.rows(s.server.next(), st, binary, r)
}

// columns reads the definitions of so many columns or parameters.
func (s *session) columns(count uint64, r *result) (all []column, whole bool) {
	for range count {
		p := s.server.next()
		for range 4 { // the catalog, the database, and two names of the table
			p.text()
		}
		name := talk.Cut(talk.Show(p.text()), 64)
		if p.text(); s.capabilities&mariaDBClientExtendedMetadata != 0 {
			p.text()
		}
		p.Bytes(7) // the size of what follows, the character set, and the width
		kind, flags := byte(p.Little(1)), p.Little(2)
		if p.Bad {
			return nil, false
		}
		all = append(all, column{name, kind, flags&unsignedFlag != 0})
	}
	return all, count == 0 || s.endOfColumns(r)
}

func (s *session) endOfColumns(r *result) bool {
	if s.capabilities&clientDeprecateEOF != 0 {
		return true
	}
	p := s.server.next()
	return p.begins(headerEOF) && s.outcome(p, r)
}

// rows reads rows, from the packet p to their end.
func (s *session) rows(p *packet, st *statement, binary bool, r *result) bool {
	count := 0
	// A row that begins like an EOF has a text of at least 16 MiB.
	for ; !p.begins(headerERR) && (!p.begins(headerEOF) || len(p.Rest) >= fullPacket); p = s.server.next() {
		text := p.row(st.columns, binary)
		if p.Bad || len(p.Rest) > 0 {
			return false
		}
		r.rows, count = append(r.rows, text), count+1
	}
	whole := s.outcome(p, r)
	if count > 0 || r.status&serverStatusCursorExists == 0 {
		r.outcomes = append(r.outcomes, talk.Count(count, "row"))
	}
	return whole
}
