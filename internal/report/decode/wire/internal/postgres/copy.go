package postgres

import (
	"bytes"
	"strings"

	"github.com/jackc/pgx/v5/pgtype"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

// A copier reads the data of the COPY statements in one query.
type copier struct {
	*session
	text string   // of the query, until its first COPY has been read
	out  [][]byte // what the server has sent for the current statement
}

// copyIn adds to a request the data of COPY FROM STDIN. A client may cut that data into messages at any byte.
func (c *copier) copyIn(request *talk.Message) {
	var chunks [][]byte
	// The server ignores a Sync or a Flush within the data. One after the data is left to be answered.
	for ahead, kind := c.client, byte('d'); kind == 'd' || kind == 'S' || kind == 'H'; {
		var body []byte
		if kind, body = ahead.next(); kind == 'd' {
			chunks = append(chunks, body)
		}
		if kind == 'd' || kind == 'c' || kind == 'f' {
			c.client = ahead
		}
	}
	request.End = c.client.take().End
	if c.addBinary(request, chunks) {
		return
	}
	var text []byte // each field has whole lines, so that no value is cut in two
	for i, chunk := range chunks {
		end := bytes.LastIndexByte(chunk, '\n') + 1
		if i == len(chunks)-1 {
			end = len(chunk)
		} else if end == 0 {
			text = append(text, chunk...)
			continue
		}
		request.Add("body", talk.Show(append(text, chunk[:end]...)))
		text = bytes.Clone(chunk[end:])
	}
}

// copyOut adds to an answer the data of COPY TO STDOUT, or of replication.
func (c *copier) copyOut(answer *talk.Message) {
	if !c.addBinary(answer, c.out) {
		for _, row := range c.out {
			answer.Add("row", talk.Show(row))
		}
	}
	c.out = nil
}

// finish adds the data of a statement that has not ended as it should. That includes data which the server has never
// asked for, because pgx begins to send without waiting.
func (c *copier) finish(request, answer *talk.Message) {
	if len(c.out) > 0 {
		c.copyOut(answer)
	}
	if !strings.HasPrefix(request.Verb, "COPY") {
		return
	}
	ahead := c.client
	kind, _ := ahead.next()
	for (kind == 'S' || kind == 'H') && c.failure == nil && !c.skipping { // after an error, a Sync is answered
		kind, _ = ahead.next()
	}
	if kind == 'd' {
		c.copyIn(request)
	}
}

// addBinary adds the rows of the next statement, and reports whether its data is in the binary format.
func (c *copier) addBinary(m *talk.Message, chunks [][]byte) bool {
	columns := c.catalog.copied(c.text)
	c.text = ""
	rows, rest, ok := parseCopy(bytes.Join(chunks, nil))
	for _, row := range rows {
		if len(row) != len(columns) { // the table has changed, or has generated columns, which COPY leaves out
			columns = nil
		}
		m.Add("row", showRow(columns, []int16{pgtype.BinaryFormatCode}, row))
	}
	if len(rest) > 0 {
		m.Add("body", talk.Show(rest))
	}
	return ok
}

const (
	copySignature = "PGCOPY\n\xff\r\n\x00"
	copyTrailer   = 0xffff // in the place of a row's count
)

// parseCopy reads data in the binary format of COPY. Rest begins at the first row that is cut off or malformed.
// The trailer is optional, and pgx sends none.
func parseCopy(data []byte) (rows [][][]byte, rest []byte, ok bool) {
	data, ok = bytes.CutPrefix(data, []byte(copySignature))
	if !ok {
		return nil, nil, false
	}
	r := &talk.Reader{Rest: data}
	flags := r.Big(4)
	r.Bytes(r.Big(4))            // an extension of the header
	if r.Bad || flags > 0xffff { // the higher flags announce another layout of the rows
		return nil, data, true
	}
	for len(r.Rest) > 0 {
		rest = r.Rest
		count := r.Big(2)
		if count == copyTrailer {
			return rows, r.Rest, true
		}
		var row [][]byte
		for ; count > 0 && !r.Bad; count-- {
			row = append(row, sized(r))
		}
		if r.Bad || len(rows) > 0 && len(row) != len(rows[0]) {
			return rows, rest, true
		}
		rows = append(rows, row)
	}
	return rows, nil, true
}
