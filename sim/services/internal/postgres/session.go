package postgres

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"strings"
)

// A session runs simple queries on a server. The main module has no driver, and to start psql
// for each statement would cost more than all the rest.
type session struct {
	out    io.Writer
	in     *bufio.Reader
	broken bool // its connection has failed

	account account
	maxRows int // that it keeps of a result
}

// A result is that of a statement which returns columns.
type result struct {
	columns []string
	rows    [][]string // the first few; a missing value is "NULL"
	count   int        // of all rows
}

// An sqlError is one that the server has sent.
type sqlError struct{ code, message string }

func (e *sqlError) Error() string { return e.message }

var errProtocol = errors.New("the server's answer is malformed")

// Limits of what a session keeps.
const maxRows, mostMessage = 3, 64 << 20

// logIn begins a session that none of the team's settings ends. A standby can't run serializable transactions.
// Settings has further names and values in turn.
func logIn(conn io.ReadWriter, a account, settings ...string) (*session, error) {
	s := &session{out: conn, in: bufio.NewReader(conn), account: a, maxRows: maxRows}
	const version = "\x00\x03\x00\x00"
	parameters := []string{
		"user", a.user, "database", a.database, "client_encoding", "UTF8", "statement_timeout", "0",
		"default_transaction_isolation", "read committed",
	}
	_, err := s.exchange("", version+strings.Join(append(parameters, settings...), "\x00")+"\x00\x00")
	return s, err
}

func (s *session) query(sql string) ([]result, error) { return s.exchange("Q", sql+"\x00") }

// end tells the server that the client leaves on purpose.
func (s *session) end() { s.send("X", "") }

func (s *session) send(kind, body string) error {
	message := binary.BigEndian.AppendUint32([]byte(kind), uint32(4+len(body)))
	_, err := s.out.Write(append(message, body...))
	return err
}

// exchange sends a message, and reads until the server is ready for the next.
func (s *session) exchange(kind, body string) (all []result, err error) {
	if err := s.send(kind, body); err != nil {
		s.broken = true
		return all, err
	}
	for {
		kind, body, broken := s.receive()
		s.broken = broken != nil
		if broken != nil && err == nil {
			err = broken
		}
		switch {
		case broken != nil || kind == 'Z':
			return all, err
		case kind == 'R':
			if err := s.authenticate(body); err != nil {
				return all, err
			}
		case kind == 'E':
			err = errorIn(body)
		case kind == 'T':
			all = append(all, result{columns: columnsIn(body)})
		case kind == 'D' && all != nil:
			r := &all[len(all)-1]
			if r.count++; r.count <= s.maxRows {
				r.rows = append(r.rows, valuesIn(body))
			}
		}
	}
}

func (s *session) authenticate(request string) error {
	response, err := s.account.prove(request)
	if response == "" {
		return err
	}
	return s.send("p", response)
}

func (s *session) receive() (kind byte, body string, err error) {
	var head [5]byte
	if _, err := io.ReadFull(s.in, head[:]); err != nil {
		return 0, "", err
	}
	size := int64(binary.BigEndian.Uint32(head[1:])) - 4
	if size < 0 || size > mostMessage {
		return 0, "", errProtocol
	}
	var text strings.Builder
	_, err = io.CopyN(&text, s.in, size)
	return head[0], text.String(), err
}

func errorIn(body string) *sqlError {
	e := new(sqlError)
	for field := range strings.SplitSeq(body, "\x00") {
		if code, ok := strings.CutPrefix(field, "C"); ok {
			e.code = code
		} else if message, ok := strings.CutPrefix(field, "M"); ok {
			e.message = message
		}
	}
	return e
}

// columnsIn returns the names in a RowDescription.
func columnsIn(body string) (names []string) {
	const count, details = 2, 18 // bytes
	for rest := body[min(count, len(body)):]; rest != ""; rest = rest[min(details, len(rest)):] {
		var name string
		name, rest, _ = strings.Cut(rest, "\x00")
		names = append(names, name)
	}
	return names
}

// valuesIn returns those of a DataRow.
func valuesIn(body string) (values []string) {
	for rest := body[min(2, len(body)):]; len(rest) >= 4; {
		size := int(int32(binary.BigEndian.Uint32([]byte(rest[:4]))))
		if rest = rest[4:]; size < 0 {
			values = append(values, "NULL")
			continue
		}
		size = min(size, len(rest))
		values, rest = append(values, rest[:size]), rest[size:]
	}
	return values
}

// firstValue returns the first column of the first row of some results, or "".
func firstValue(all []result) string {
	if len(all) == 0 || len(all[0].rows) == 0 || len(all[0].rows[0]) == 0 {
		return ""
	}
	return all[0].rows[0][0]
}

// parsePosition reads one such as "0/1A2B3C8".
func parsePosition(text string) (at position, ok bool) {
	var high, low uint32
	_, err := fmt.Sscanf(text, "%X/%X", &high, &low)
	return position(high)<<32 | position(low), err == nil
}
