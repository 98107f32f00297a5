package main

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/terrella-go/terrella/sim/services/servers/internal/journal"
	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/cluster"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A relay is the process of one member of a cluster.
//
// Its journal is never repeated. The hub only learns how many entries have survived, and takes back what the member's
// replicas got after the last of them. A second journal has the numbers of these entries, and is never synced. So it
// shows what a power failure would have taken from Kafka's page cache.
type relay struct {
	config
	journal  *journal.Journal
	unsynced *journal.Journal // nil if the setting fsync is given
	greeting greeting
	reports  net.Conn

	mu      sync.Mutex
	added   uint64 // the entries of the journal
	last    report // with all that are durable
	news    news
	changed chan struct{} // closed by the next news
}

// patience is how long a member waits for another one before it connects anew.
const patience = 3 * cluster.Pace

// runRelay starts a member. A broker takes clients once the cluster has taken it in, as in Kafka.
func runRelay(c config) *relay {
	r := &relay{config: c, changed: make(chan struct{})}
	if err := r.openJournal(); err != nil {
		log.Fatal(err)
	}
	if err := r.connect(); err != nil {
		log.Fatal(err)
	}
	listen(c.members[c.own].PeerPort, r.answerPolls)
	for i := range c.members {
		go r.poll(i)
	}
	go func() {
		r.await(nil, func(n news) bool { return n.serves > 0 })
		for i, l := range c.members[c.own].Listeners {
			listen(l.Port, func(conn net.Conn) { r.pass(conn, i) })
		}
	}()
	return r
}

// openJournal begins anew on the disk of another member. Kafka would refuse to start until an operator has emptied it.
func (r *relay) openJournal() (err error) {
	name := fmt.Append(nil, r.members[r.own].Name)
	var entries [][]byte
	if r.journal, entries, err = journal.Open(r.dir, r.fsync, [][]byte{name}); err != nil {
		return err
	}
	if len(entries) == 0 || string(entries[0]) != string(name) {
		log.Printf("the files in %s are not those of %s, and are removed", r.dir, name)
		if err := os.RemoveAll(r.dir); err != nil {
			return err
		}
		return r.openJournal()
	}
	r.added, r.last.written = uint64(len(entries)), uint64(len(entries))
	r.greeting = greeting{member: uint64(r.own), found: r.added, cached: r.added}
	if r.fsync && !r.syncsAll {
		return r.openUnsynced()
	}
	return nil
}

// openUnsynced reads how far the unsynced journal has got, and begins it anew with the present number of entries.
func (r *relay) openUnsynced() error {
	dir, now := filepath.Join(r.dir, "unsynced"), [][]byte{encode(&r.added)}
	old, err := journal.Read(dir)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if len(old) > 0 {
		if err := receive(bytes.NewReader(old[len(old)-1]), &r.greeting.cached); err != nil {
			return err
		}
	}
	r.unsynced, err = journal.Create(dir, false, now)
	return err
}

// write adds an entry to the journal, and returns how many are durable then.
func (r *relay) write(entry []byte) uint64 {
	r.mu.Lock()
	r.journal.Add(entry)
	r.added++
	added := r.added
	if r.unsynced != nil {
		r.unsynced.Add(encode(&added))
	}
	r.mu.Unlock()
	if r.unsynced != nil { // first, so that it lacks nothing if only the process is killed
		if err := r.unsynced.Write(); err != nil {
			log.Fatal(err)
		}
	}
	if err := r.journal.Sync(); err != nil {
		log.Fatal(err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.last.written = max(r.last.written, added)
	return added
}

// connect opens the connection for reports and news. No fault reaches it, so the process ends if it fails.
func (r *relay) connect() (err error) {
	if r.reports, err = net.Dial("tcp", net.JoinHostPort(r.hub, hubPort)); err != nil {
		return err
	}
	g, in := &r.greeting, bufio.NewReader(r.reports)
	if err := errors.Join(send(r.reports, g.fields()...), receive(in, &g.process)); err != nil {
		return err
	}
	go func() {
		for {
			var n news
			if err := receive(in, n.fields()...); err != nil {
				time.Sleep(2 * patience) // the world may be ending
				log.Fatalf("the connection to %s is lost: %v", r.hub, err)
			}
			r.mu.Lock()
			close(r.changed)
			r.news, r.changed = n, make(chan struct{})
			r.mu.Unlock()
		}
	}()
	return send(r.reports, g.fields()...)
}

// await returns the first news that meet a condition, or the latest ones when it is too late.
func (r *relay) await(late <-chan time.Time, meets func(news) bool) news {
	for {
		r.mu.Lock()
		n, changed := r.news, r.changed
		r.mu.Unlock()
		if meets(n) {
			return n
		}
		select {
		case <-changed:
		case <-late:
			return n
		}
	}
}

// report tells the hub that this member has heard another one.
func (r *relay) report(from int, number uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.last.from, r.last.number = uint64(from), number
	send(r.reports, r.last.fields()...) // if this fails, so does the reading
}

// poll asks another member for its latest change, again and again. That stands for a follower's fetch, a broker's
// heartbeat and a voter's fetch. A follower writes what it has fetched before its leader learns of that.
func (r *relay) poll(other int) {
	if other == r.own {
		return
	}
	r.await(nil, func(n news) bool { return n.started&(1<<other) != 0 }) // until then its name may be unknown
	var number uint64
	for peer := r.members[other]; ; time.Sleep(cluster.Pace / 2) {
		conn, err := net.DialTimeout("tcp", net.JoinHostPort(peer.Name, peer.PeerPort), patience)
		if err != nil {
			r.report(r.own, 0)
			continue
		}
		for known := uint64(0); ; known = number {
			conn.SetDeadline(time.Now().Add(patience))
			if send(conn, &known) != nil || receive(conn, &number) != nil {
				break
			}
			if number != known && peer.Broker && r.members[r.own].Broker {
				r.write(encode(&number))
			}
			r.report(other, number)
		}
		conn.Close()
	}
}

// answerPolls holds each poll back until there are news, but not for longer than the cluster's pace.
func (r *relay) answerPolls(conn net.Conn) {
	for known := uint64(0); receive(conn, &known) == nil; {
		n := r.await(time.After(cluster.Pace), func(n news) bool { return n.number != known })
		if send(conn, &n.number) != nil {
			return
		}
	}
}

// pass gives a client's requests to the hub, and the responses back. Records are on the disk before the hub sees them.
func (r *relay) pass(conn net.Conn, listener int) {
	hub, err := net.Dial("tcp", r.reports.RemoteAddr().String())
	if err != nil {
		return
	}
	go func() {
		defer hub.(*net.TCPConn).CloseWrite()
		g, in := r.greeting, bufio.NewReader(conn)
		g.listener = uint64(listener) + 1
		for first := encode(g.fields()...); ; first = nil {
			frame, err := readFrame(in)
			if errors.Is(err, errProtocol) {
				log.Printf("%s closes a connection: %v", r.members[r.own].Name, err)
			}
			if err != nil {
				return
			}
			var written uint64
			if len(frame) >= 6 && binary.BigEndian.Uint16(frame[4:]) == uint16(kmsg.Produce) {
				written = r.write(frame)
			}
			if _, err := hub.Write(append(append(first, encode(&written)...), frame...)); err != nil {
				return
			}
		}
	}()
	defer hub.Close()
	io.Copy(conn, hub)
}

// leave has the controller move a broker's leaders before it ends. That is Kafka's controlled shutdown.
func (r *relay) leave() {
	r.mu.Lock()
	r.last.leaving = 1
	r.mu.Unlock()
	r.report(r.own, 0)
	r.await(time.After(patience), func(n news) bool { return n.serves == 0 })
}
