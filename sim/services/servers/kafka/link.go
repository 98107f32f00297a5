package main

import (
	"encoding/binary"
	"io"
)

// The hub and the relays send each other a few numbers at a time.
//
// A relay opens each connection to the hub with a greeting. One connection carries the relay's reports and the hub's
// news. Each of the others carries the requests of one client, each after the number of entries in the relay's journal.

const hubPort = "49091"

// A greeting says whose a connection is.
type greeting struct {
	member uint64
	// process grows with each start of the relay. If it is 0, the hub answers with a new one, and is greeted again. So
	// a greeting that was delayed is never taken for that of a newer process.
	process  uint64
	found    uint64 // the entries of the journal when the process started
	cached   uint64 // how many of them would be left without fsync
	listener uint64 // its index plus 1, or 0 for the connection of reports
}

func (g *greeting) fields() []*uint64 {
	return []*uint64{&g.member, &g.process, &g.found, &g.cached, &g.listener}
}

// A report says that a relay has heard a member, which may be itself.
type report struct {
	from, number uint64 // see Cluster.Hear
	written      uint64 // the entries of the journal
	leaving      uint64 // 1 after SIGTERM
}

func (r *report) fields() []*uint64 { return []*uint64{&r.from, &r.number, &r.written, &r.leaving} }

// News tell a relay about its own member.
type news struct {
	number  uint64 // see Member.News
	serves  uint64 // 1 if it is in the cluster
	started uint64 // has a bit for each member that has ever run
}

func (n *news) fields() []*uint64 { return []*uint64{&n.number, &n.serves, &n.started} }

func encode(fields ...*uint64) (data []byte) {
	for _, f := range fields {
		data = binary.BigEndian.AppendUint64(data, *f)
	}
	return data
}

func send(w io.Writer, fields ...*uint64) error {
	_, err := w.Write(encode(fields...))
	return err
}

func receive(r io.Reader, fields ...*uint64) error {
	data := make([]byte, 8*len(fields))
	_, err := io.ReadFull(r, data)
	for i, f := range fields {
		*f = binary.BigEndian.Uint64(data[8*i:])
	}
	return err
}
