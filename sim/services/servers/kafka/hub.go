package main

import (
	"bufio"
	"io"
	"log"
	"net"
	"time"

	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/cluster"
)

// A hub is the server of a cluster. The server's lock guards it.
type hub struct {
	*server
	processes []uint64 // of each member: the one that runs, or 0
	started   uint64   // how many processes have asked for a number
}

// tick is how often the controller looks at the time, and at faults.
const tick = cluster.Pace / 4

func runHub(c config) {
	s, err := open(c)
	if err != nil {
		log.Fatal(err)
	}
	h := &hub{server: s, processes: make([]uint64, len(c.members))}
	listen(hubPort, h.greet)
	go func() {
		for range time.Tick(tick) {
			s.mu.Lock()
			s.catchUp()
			s.cluster.Tick()
			s.mu.Unlock()
		}
	}()
}

// greet serves a connection of a relay.
func (h *hub) greet(conn net.Conn) {
	in := bufio.NewReader(conn)
	var g greeting
	err := receive(in, g.fields()...)
	if err == nil && g.process == 0 {
		h.mu.Lock()
		h.started++
		process := h.started
		h.mu.Unlock()
		send(conn, &process) // if this fails, so does the reading
		err = receive(in, g.fields()...)
	}
	if err != nil || g.member >= uint64(len(h.members)) || g.listener > uint64(len(h.members[g.member].Listeners)) {
		return
	}
	m := h.cluster.Members[g.member]
	h.mu.Lock()
	if old := h.processes[g.member]; old < g.process {
		if h.processes[g.member] = g.process; old > 0 {
			h.cluster.LoseUnsynced(m, g.cached)
			h.cluster.Restart(m, g.found)
		} else {
			h.cluster.AnnounceAll()
		}
	}
	h.mu.Unlock()
	if g.listener == 0 {
		go h.tell(conn, m)
		h.hear(in, g)
		return
	}
	h.serve(conn, client{m, h.members[g.member].Listeners[g.listener-1].Name}, func() ([]byte, error) {
		var written uint64
		receive(in, &written) // if this fails, so does the next reading
		frame, err := readFrame(in)
		if err == nil && !h.ifCurrent(g, func() { m.Wrote(written) }) {
			err = net.ErrClosed
		}
		return frame, err
	})
}

// ifCurrent calls a function under the lock, unless a newer process has replaced the one that has greeted.
func (h *hub) ifCurrent(g greeting, f func()) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.processes[g.member] == g.process {
		f()
	}
	return h.processes[g.member] == g.process
}

// hear takes the reports of a relay.
func (h *hub) hear(in io.Reader, g greeting) {
	var r report
	take := func() {
		m := h.cluster.Members[g.member]
		if m.Wrote(r.written); r.leaving > 0 {
			m.Leave()
		}
		h.cluster.Hear(m, h.cluster.Members[r.from], r.number)
	}
	for receive(in, r.fields()...) == nil && r.from < uint64(len(h.members)) && h.ifCurrent(g, take) {
	}
}

// tell sends a relay its news, until the connection is closed.
func (h *hub) tell(conn net.Conn, m *cluster.Member) {
	for {
		var n news
		h.mu.Lock()
		number, next := m.News()
		if n.number = number; m.Serves() {
			n.serves = 1
		}
		for i, process := range h.processes {
			n.started |= min(process, 1) << i
		}
		h.mu.Unlock()
		if send(conn, n.fields()...) != nil {
			return
		}
		<-next
	}
}
