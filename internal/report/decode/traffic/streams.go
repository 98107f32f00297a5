package traffic

import (
	"slices"
	"sort"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// A conn is a TCP connection.
type conn struct {
	client, server *stream
	protocol       string
	found          struct {
		Messages []said
		Secrets  []span
	}
}

func (c *conn) side(s span) *stream {
	if s.Server {
		return c.server
	}
	return c.client
}

// A stream is one direction of a connection, with each byte once.
type stream struct {
	name     string // that of its packets, before their number
	from, to string
	data     []byte
	sent     marks
	arrived  marks
	waiting  []span  // packets that have overtaken others, in the order of their bytes
	pieces   []piece // the attachments that hold its bytes
	inside   []piece // those that hold what it says inside TLS; their offsets are the ends of their packets
}

// A piece is an attachment, and where it begins in a stream.
type piece struct {
	*trace.Attachment
	offset int
}

// A mark says that with an event a stream has come to so many bytes.
type mark struct {
	bytes int
	event uint64
}

type marks []mark

// at returns the event with which a stream has come to so many bytes, or None.
func (m marks) at(bytes int) uint64 {
	if i := sort.Search(len(m), func(i int) bool { return m[i].bytes >= bytes }); i < len(m) {
		return m[i].event
	}
	return trace.None
}

func (m marks) bytes() int {
	if len(m) == 0 {
		return 0
	}
	return m[len(m)-1].bytes
}

// assemble returns the connections of a run. Traces of releases that did not record offsets have no bytes in them.
func assemble(run *trace.Run) (conns []*conn) {
	type packet struct {
		*stream
		span
	}
	streams, underway := make(map[string]*stream), make(map[uint64]packet)
	rest := run.Attachments
	for i := range run.Events {
		e := &run.Events[i]
		attached := func(key string) *trace.Attachment {
			for len(rest) > 0 && rest[0].Event < e.Number {
				rest = rest[1:]
			}
			for j := 0; j < len(rest) && rest[j].Event == e.Number; j++ {
				if rest[j].Key == key {
					return &rest[j]
				}
			}
			return nil
		}
		if p, ok := underway[e.Cause]; ok && e.Kind == trace.Deliver {
			delete(underway, e.Cause) // a duplicate brings nothing new
			p.deliver(p.span, e.Number)
		}
		if e.Kind != trace.Send || !strings.HasPrefix(e.Subject, "tcp ") {
			continue
		}
		name, _ := cutLast(e.Subject, "/")
		s := streams[name]
		if len(e.Detail) > 0 && e.Detail[0].Text == "syn" && (s == nil || len(s.data) > 0) {
			c := newConn(name)
			conns, streams[name], streams[c.server.name] = append(conns, c), c.client, c.server
		}
		payload, at := attached(trace.AttachedPayload), attached(trace.AttachedOffset)
		if s == nil || payload == nil || at == nil {
			continue
		}
		offset, err := strconv.Atoi(string(at.Data))
		if err != nil || offset < 0 || offset > len(s.data) {
			continue
		}
		s.pieces = append(s.pieces, piece{payload, offset})
		end := offset + len(payload.Data)
		if end > len(s.data) {
			s.data = append(s.data, payload.Data[len(s.data)-offset:]...)
			s.sent = append(s.sent, mark{end, e.Number})
		}
		if plain := attached(trace.AttachedPlain); plain != nil {
			s.inside = append(s.inside, piece{plain, end})
		}
		underway[e.Number] = packet{s, span{Begin: offset, End: end}}
	}
	return conns
}

// newConn makes a connection of the name of its client's packets: "tcp web:32768->db:5432#1".
func newConn(name string) *conn {
	way, number := cutLast(strings.TrimPrefix(name, "tcp "), "#")
	here, there, _ := strings.Cut(way, "->")
	client, _ := cutLast(here, ":")
	server, _ := cutLast(there, ":")
	return &conn{
		client: &stream{name: name, from: client, to: server},
		server: &stream{name: "tcp " + there + "->" + here + "#" + number, from: server, to: client},
	}
}

// deliver notes that a packet has arrived. Its bytes count once all before them have.
func (s *stream) deliver(packet span, event uint64) {
	i := sort.Search(len(s.waiting), func(i int) bool { return s.waiting[i].Begin > packet.Begin })
	s.waiting = slices.Insert(s.waiting, i, packet)
	have := s.arrived.bytes()
	for len(s.waiting) > 0 && s.waiting[0].Begin <= have {
		have, s.waiting = max(have, s.waiting[0].End), s.waiting[1:]
	}
	if have > s.arrived.bytes() {
		s.arrived = append(s.arrived, mark{have, event})
	}
}

// cutLast cuts a text at the last separator. Without one, all of it is before.
func cutLast(s, separator string) (before, after string) {
	if i := strings.LastIndex(s, separator); i >= 0 {
		return s[:i], s[i+len(separator):]
	}
	return s, ""
}
