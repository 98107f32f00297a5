package compose

import (
	"cmp"
	"encoding/base64"
	"io"
	"mime"
	"mime/multipart"
	"mime/quotedprintable"
	"net/mail"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/sim/internal/control"
)

// storage has workload.Serial compare the mail as a table. All catchers of a stack count as one server.
func (b *mailbox) storage(service string) control.Storage {
	b.server = cmp.Or(b.server, service)
	return control.Storage{Server: b.server, Open: func(any, bool) control.Store { return b }}
}

// Read counts the messages with one Message-ID and the same recipients once, as it would with an
// idempotency key. SMTP has no other way to send a message exactly once.
func (b *mailbox) Read() (state.State, error) {
	b.mu.Lock()
	all := slices.Clone(b.all)
	b.mu.Unlock()
	t, seen := &state.Table{Name: "mail", Sent: true}, make(map[string]bool)
	for _, m := range all {
		row, id := m.row()
		key := id + " " + strings.Join(m.To, " ")
		if id == "" || !seen[key] {
			t.Rows = append(t.Rows, row)
		}
		seen[key] = true
	}
	return state.State{t}, nil
}

func (m Mail) row() (row state.Row, id string) {
	row = row.With("from", m.From)
	for _, to := range m.To {
		row = row.With("to", to)
	}
	message, err := mail.ReadMessage(strings.NewReader(m.Data))
	if err != nil {
		return row.With("body", m.Data), ""
	}
	subject := message.Header.Get("Subject")
	if decoded, err := new(mime.WordDecoder).DecodeHeader(subject); err == nil {
		subject = decoded
	}
	return withParts(row.With("subject", subject), message.Header, message.Body), message.Header.Get("Message-Id")
}

// withParts adds the decoded parts of a message to a row. What can't be decoded is cut short alike in each run.
func withParts(row state.Row, header mail.Header, body io.Reader) state.Row {
	const largest = 256 << 20
	if _, params, _ := mime.ParseMediaType(header.Get("Content-Type")); params["boundary"] != "" {
		parts := multipart.NewReader(body, params["boundary"])
		for part, err := parts.NextRawPart(); err == nil; part, err = parts.NextRawPart() {
			row = withParts(row, mail.Header(part.Header), part)
		}
		return row
	}
	switch strings.ToLower(header.Get("Content-Transfer-Encoding")) {
	case "base64":
		body = base64.NewDecoder(base64.StdEncoding, body)
	case "quoted-printable":
		body = quotedprintable.NewReader(body)
	}
	text, _ := outside.ReadAll(body, largest)
	return row.With("body", string(text))
}
