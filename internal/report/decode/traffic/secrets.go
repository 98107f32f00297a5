package traffic

import (
	"bytes"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/secrets"
	"github.com/terrella-go/terrella/internal/world/trace"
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

// learnSecrets returns the secrets of a run's settings, together with the generated secrets that show themselves
// somewhere in its traffic.
func learnSecrets(run *trace.Run, conns []*conn) *secrets.Set {
	var values []string
	learn := func(text string, found []secrets.Span) { values = append(values, secrets.Generated(text, found)...) }
	var byForm *secrets.Set // the values of the settings are known already
	for _, c := range conns {
		if len(c.found.Messages) == 0 {
			for _, text := range []string{string(c.client.data), string(c.server.data)} {
				learn(text, byForm.Find(text))
			}
		}
		for _, m := range c.found.Messages {
			for _, f := range m.Fields {
				learn(f.Value, byForm.FindInField(f.Name, f.Value))
			}
		}
		for _, at := range c.found.Secrets {
			// If the bytes are text, they are a password and no more, as in a login to PostgreSQL or Redis.
			text := strings.TrimSuffix(string(c.side(at).data[at.Begin:at.End]), "\x00")
			if !strings.ContainsFunc(text, func(c rune) bool { return c < ' ' || c > '~' }) {
				learn(text, append(byForm.Find(text), secrets.Span{End: len(text)}))
			}
		}
	}
	return run.Secrets.With(values)
}

// maskMessages masks the messages of connections, and notes where their bytes have the same secrets. If a secret
// stands in the bytes less often than in the fields, because they are compressed, say, all bytes of the message count.
func maskMessages(known *secrets.Set, conns []*conn) {
	for _, c := range conns {
		for i := range c.found.Messages {
			s := &c.found.Messages[i]
			data := c.side(s.span).data[s.Begin:s.End]
			counts := make(map[string]int)
			for _, secret := range maskMessage(known, &s.Message) {
				counts[secret]++
			}
			for secret, count := range counts {
				places := placesOf(secret, data, s.span)
				if len(places) < count {
					places = []span{s.span}
				}
				c.found.Secrets = append(c.found.Secrets, places...)
			}
		}
	}
}

// placesOf returns where a secret is in the data of a message.
func placesOf(secret string, data []byte, message span) (places []span) {
	for at := 0; ; at += len(secret) {
		i := bytes.Index(data[at:], []byte(secret))
		if i < 0 {
			return places
		}
		at += i
		places = append(places, span{message.Server, message.Begin + at, message.Begin + at + len(secret)})
	}
}

// unread returns the bytes of one side that belong to no message. Only the decoder knows where a protocol has its
// passwords, so these bytes can't be masked.
func (c *conn) unread(s *stream) (gaps []secrets.Span) {
	var read []span
	for _, m := range c.found.Messages {
		if c.side(m.span) == s {
			read = append(read, m.span)
		}
	}
	slices.SortFunc(read, func(a, b span) int { return a.Begin - b.Begin })
	end := 0
	for _, at := range append(read, span{Begin: len(s.data)}) {
		if at.Begin > end {
			gaps = append(gaps, secrets.Span{Begin: end, End: at.Begin})
		}
		end = max(end, at.End)
	}
	return gaps
}

// hidden returns the bytes of one side that a trace must not have.
func (c *conn) hidden(s *stream, known *secrets.Set) []secrets.Span {
	found := known.Find(string(s.data))
	for _, at := range c.found.Secrets {
		if c.side(at) == s {
			found = append(found, secrets.Span{Begin: at.Begin, End: at.End})
		}
	}
	if c.protocol != "" || isCompressed(s.data) {
		found = append(found, c.unread(s)...)
	}
	return found
}

// isCompressed reports whether data begins as gzip, Zstandard or ZIP do. Anybody can unpack it, but no mask reaches in.
func isCompressed(data []byte) bool {
	return slices.ContainsFunc([]string{"\x1f\x8b\x08", "\x28\xb5\x2f\xfd", "PK\x03\x04"}, func(magic string) bool {
		return bytes.HasPrefix(data, []byte(magic))
	})
}

// maskRun masks the secrets in the packets, files and events of a run. It replaces the data of attachments
// and the details of events, which the run shares with its log.
func maskRun(run *trace.Run, conns []*conn) {
	done := make(map[*trace.Attachment]bool)
	for _, c := range conns {
		for _, s := range []*stream{c.client, c.server} {
			found := c.hidden(s, run.Secrets)
			star(s.data, found)
			for _, p := range s.pieces {
				if done[p.Attachment] = true; len(found) > 0 {
					p.Data = s.data[p.offset:][:len(p.Data):len(p.Data)]
				}
			}
		}
	}
	archives := make(archives)
	for i := range run.Attachments {
		a := &run.Attachments[i]
		if done[a] || slices.Contains(ownAttachments, a.Key) {
			continue
		}
		found := run.Secrets.Find(string(a.Data))
		if a.Key == trace.AttachedPayload && archives.hold(run.At(a.Event), a.Data) {
			found = []secrets.Span{{End: len(a.Data)}}
		}
		if len(found) > 0 {
			a.Data = slices.Clone(a.Data)
			star(a.Data, found)
		}
	}
	maskEvents(run)
	for i := range run.Changes {
		MaskChanges(run.Secrets, &run.Changes[i])
	}
}

// archives says of each file, by its node and its name, whether it is compressed.
type archives map[[2]string]bool

// hold reports whether the data of a write or of a datagram is compressed. It has to see a file's writes in order.
func (files archives) hold(e *trace.Event, data []byte) bool {
	if e == nil || e.Kind != trace.Write {
		return isCompressed(data)
	}
	file := [2]string{e.Node, e.Subject}
	if e.Attr("offset").Number == 0 {
		files[file] = isCompressed(data)
	}
	return files[file]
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
		case trace.PropertyFail, trace.Call, trace.Return, trace.Start, trace.Restart, trace.Exit, trace.Crash:
			e.Subject, e.Detail = run.Secrets.Mask(e.Subject), slices.Clone(e.Detail)
			for j := range e.Detail {
				e.Detail[j].Text = run.Secrets.Mask(e.Detail[j].Text)
			}
		}
	}
	run.Failure, run.Story = run.Secrets.Mask(run.Failure), run.Secrets.Mask(run.Story)
	run.Secrets.MaskLines(lines)
	for i, e := range logged {
		e.Subject = lines[i]
	}
}

// MaskChanges masks the log of a database, and then shortens its values.
func MaskChanges(known *secrets.Set, log *trace.ChangeLog) {
	log.Unread = known.Mask(log.Unread)
	for _, commit := range log.Commits {
		for i := range commit.Changes {
			c := &commit.Changes[i]
			c.Key, c.Fields, c.Old = known.Mask(c.Key), maskFields(known, c.Fields), maskFields(known, c.Old)
		}
	}
}

func maskFields(known *secrets.Set, fields []trace.Field) []trace.Field {
	fields = slices.Clone(fields) // several changes may share them
	for i, f := range fields {
		text := secrets.Replace(f.Value, known.FindInField(f.Name, f.Value))
		fields[i].Value = text[:min(len(text), trace.MostChangeText)]
	}
	return fields
}
