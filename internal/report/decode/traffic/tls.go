package traffic

import (
	"encoding/binary"
	"slices"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// A Plain is data that package crypto/tls was about to encrypt, or has decrypted. What it has decrypted is one
// record.
type Plain struct {
	Flow string // the name of the packets that this end sends, before their number
	Sent bool
	Next uint64 // the number of the first event after it
	Data []byte
}

// Uncover attaches plain data to the packets that complete its records.
func Uncover(run *trace.Run, all []Plain) {
	if len(all) == 0 {
		return
	}
	type end struct{ sent, received []Plain }
	ends := make(map[string]end)
	for _, p := range all {
		e := ends[p.Flow]
		if p.Sent {
			e.sent = append(e.sent, p)
		} else {
			e.received = append(e.received, p)
		}
		ends[p.Flow] = e
	}
	var found []trace.Attachment
	attach := func(r record, data []byte) {
		if n := len(found) - 1; n >= 0 && found[n].Event == r.last {
			found[n].Data = append(found[n].Data, data...)
		} else if len(data) > 0 {
			found = append(found, trace.Attachment{Event: r.last, Key: trace.AttachedPlain, Data: slices.Clone(data)})
		}
	}
	for _, c := range assemble(run) {
		client, server, cipher := c.records()
		match := func(records []record, sender, receiver end) {
			if len(sender.sent) > 0 { // which also has what never arrived
				cipher.matchSent(records, sender.sent, attach)
			} else {
				cipher.matchReceived(records, receiver.received, attach)
			}
		}
		match(client, ends[c.client.name], ends[c.server.name])
		match(server, ends[c.server.name], ends[c.client.name])
	}
	run.Attach(found...)
}

// A record is one of TLS.
type record struct {
	kind        byte
	body        []byte
	first, last uint64 // the events that sent it
}

// Kinds of records.
const (
	handshake   = 22
	application = 23
)

// secured returns where TLS begins in a stream, or -1. PostgreSQL and NATS first say something in the clear.
func (s *stream) secured() int {
	begin := 0
	for _, m := range s.sent[:min(len(s.sent), 8)] {
		if b := s.data[begin:]; len(b) > 5 && b[0] == handshake && b[1] == 3 && b[2] <= 4 && (b[5] == 1 || b[5] == 2) {
			return begin
		}
		begin = m.bytes
	}
	return -1
}

func (s *stream) records() (all []record) {
	for at := s.secured(); at >= 0 && at+5 <= len(s.data); {
		end := at + 5 + int(binary.BigEndian.Uint16(s.data[at+3:]))
		if end > len(s.data) {
			break
		}
		all = append(all, record{s.data[at], s.data[at+5 : end], s.sent.at(at + 1), s.sent.at(end)})
		at = end
	}
	return all
}

// A cipher says by how many bytes a record is longer than its data: at least and at most.
type cipher struct{ least, most int }

// records returns the records of both sides that may hold data of the program.
func (c *conn) records() (client, server []record, of cipher) {
	client, server = c.client.records(), c.server.records()
	if len(server) == 0 || len(server[0].body) < 39 || len(server[0].body) < 41+int(server[0].body[38]) {
		return nil, nil, of
	}
	hello := server[0].body
	suite := binary.BigEndian.Uint16(hello[39+int(hello[38]):]) // after the id of the session
	other := func(r record) bool { return r.kind != application }
	client, server = slices.DeleteFunc(client, other), slices.DeleteFunc(server, other)
	switch suite {
	case 0x1301, 0x1302, 0x1303: // TLS 1.3, where the end of the handshake looks like data
		if len(client) == 0 {
			return nil, nil, of
		}
		for len(server) > 0 && server[0].last < client[0].first {
			server = server[1:]
		}
		return client[1:], server, cipher{17, 17}
	case 0xcca8, 0xcca9: // ChaCha20
		return client, server, cipher{16, 16}
	case 0x009c, 0x009d, 0xc02b, 0xc02c, 0xc02f, 0xc030: // GCM
		return client, server, cipher{24, 24}
	}
	return client, server, cipher{20, 80}
}

// matchSent finds the records of writes. Each write has the next records that were sent after it.
func (c cipher) matchSent(records []record, writes []Plain, attach func(record, []byte)) {
	for _, w := range writes {
		for data := w.Data; len(data) > 0 && len(records) > 0; records = records[1:] {
			if r := records[0]; r.first >= w.Next {
				n := min(len(data), max(0, len(r.body)-c.least))
				attach(r, data[:n])
				data = data[n:]
			}
		}
	}
}

// matchReceived finds decrypted records by their sizes.
func (c cipher) matchReceived(records []record, reads []Plain, attach func(record, []byte)) {
	for _, r := range records {
		if len(reads) == 0 {
			return
		}
		if more := len(r.body) - len(reads[0].Data); more >= c.least && more <= c.most {
			attach(r, reads[0].Data)
			reads = reads[1:]
		}
	}
}

// plain returns a stream as its programs see it: what it has before TLS begins, and then what is inside.
func (s *stream) plain() *stream {
	begin := s.secured()
	if begin < 0 {
		return s
	}
	p := &stream{name: s.name, from: s.from, to: s.to, data: slices.Clone(s.data[:begin])}
	add := func(bytes int, sent uint64, outside int) {
		p.sent = append(p.sent, mark{bytes, sent})
		if event := s.arrived.at(outside); event != trace.None {
			p.arrived = append(p.arrived, mark{bytes, event})
		}
	}
	for _, m := range s.sent {
		if m.bytes <= begin {
			add(m.bytes, m.event, m.bytes)
		}
	}
	p.pieces = slices.DeleteFunc(s.pieces, func(x piece) bool { return x.offset+len(x.Data) > begin })
	for _, x := range s.inside {
		p.pieces = append(p.pieces, piece{x.Attachment, len(p.data)})
		p.data = append(p.data, x.Data...)
		add(len(p.data), x.Event, x.offset)
	}
	return p
}
