package traffic

import (
	"bytes"
	"slices"

	"github.com/terrella-go/terrella/internal/base/secrets"
	"github.com/terrella-go/terrella/internal/trace"
)

// star masks a secret in bytes with a star for each, so that offsets stay right.
func star(data []byte, found []secrets.Span) {
	for _, s := range found {
		for i := s.Begin; i < s.End; i++ {
			data[i] = '*'
		}
	}
}

// maskMessage masks a message, and returns the secrets that its fields had.
func maskMessage(known *secrets.Set, m *trace.Message) (had []string) {
	m.Verb, m.Text = known.Mask(m.Verb), known.Mask(m.Text)
	for i := range m.Fields {
		f := &m.Fields[i]
		found := known.FindInField(f.Name, f.Value)
		for _, s := range found {
			had = append(had, f.Value[s.Begin:s.End])
		}
		f.Value = secrets.Replace(f.Value, found)
	}
	return had
}

// maskMessages masks the messages of connections, and notes where their bytes have the same secrets. If a
// secret does not stand in the bytes as it is, because they are compressed, say, all those of the message count.
func maskMessages(known *secrets.Set, conns []*conn) {
	for _, c := range conns {
		for i := range c.found.Messages {
			s := &c.found.Messages[i]
			data := c.side(s.span).data[s.Begin:s.End]
			for _, secret := range maskMessage(known, &s.Message) {
				at := s.span
				if i := bytes.Index(data, []byte(secret)); i >= 0 {
					at.Begin, at.End = s.Begin+i, s.Begin+i+len(secret)
				}
				c.found.Secrets = append(c.found.Secrets, at)
			}
		}
	}
}

// maskRun masks the secrets in the packets, files and events of a run. It replaces the data of attachments
// and the details of events, which the run shares with its log.
func maskRun(run *trace.Run, conns []*conn) {
	done := make(map[*trace.Attachment]bool)
	for _, c := range conns {
		for _, s := range []*stream{c.client, c.server} {
			found := run.Secrets.Find(string(s.data))
			for _, at := range c.found.Secrets {
				if c.side(at) == s {
					found = append(found, secrets.Span{Begin: at.Begin, End: at.End})
				}
			}
			star(s.data, found)
			for _, p := range s.pieces {
				if done[p.Attachment] = true; len(found) > 0 {
					p.Data = s.data[p.offset:][:len(p.Data):len(p.Data)]
				}
			}
		}
	}
	for i := range run.Attachments {
		a := &run.Attachments[i]
		if done[a] || slices.Contains(ownAttachments, a.Key) {
			continue
		}
		if found := run.Secrets.Find(string(a.Data)); len(found) > 0 {
			a.Data = slices.Clone(a.Data)
			star(a.Data, found)
		}
	}
	maskEvents(run)
}

// ownAttachments hold nothing that a program has said.
var ownAttachments = []string{trace.AttachedOffset, trace.AttachedWanted, trace.AttachedFinding, trace.AttachedCallers}

// maskEvents masks the texts that programs put into events: log lines, errors and the messages of failures.
func maskEvents(run *trace.Run) {
	var logged []*trace.Event
	var lines []string
	for i := range run.Events {
		switch e := &run.Events[i]; e.Kind {
		case trace.LogLine:
			logged, lines = append(logged, e), append(lines, e.Subject)
		case trace.PropertyFail, trace.Return, trace.Start, trace.Restart, trace.Exit, trace.Crash:
			e.Subject, e.Detail = run.Secrets.Mask(e.Subject), slices.Clone(e.Detail)
			for j := range e.Detail {
				e.Detail[j].Text = run.Secrets.Mask(e.Detail[j].Text)
			}
		}
	}
	run.Secrets.MaskLines(lines)
	for i, e := range logged {
		e.Subject = lines[i]
	}
}
