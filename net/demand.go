package simnet

import (
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
)

// A demand is the evidence on a host that has not yet opened all of its ports. It tells a program that is stuck in
// its start from one that has turned a feature off. Nothing is noted for other hosts, whose demand is nil.
type demand struct {
	ports   []int // that it has not opened yet
	forMain func() bool
	dials   map[hooks.Dial]int
	reached map[string]bool      // peers, by any goroutine
	waits   map[string]*attempts // of the present process's main goroutine, by peer
}

// attempts are those to reach one peer.
type attempts struct {
	first, last time.Duration
	conn        *tcpConn // of the last one; nil for a look-up
}

func (in hostInside) WatchDemand(ports []int, forMain func() bool) { in.h.watchDemand(ports, forMain) }

func (in hostInside) Demand() hooks.Demand { return in.h.notedDemand() }

func (h *Host) watchDemand(ports []int, forMain func() bool) {
	h.net.lock()
	defer h.net.unlock()
	if h.demand == nil {
		h.demand = &demand{dials: make(map[hooks.Dial]int), reached: make(map[string]bool)}
	}
	h.demand.ports, h.demand.forMain, h.demand.waits = slices.Clone(ports), forMain, make(map[string]*attempts)
	for _, p := range h.listening.ever {
		h.noteOpened(p)
	}
}

// noteOpened ends the watch when the last port is open.
func (h *Host) noteOpened(p hooks.Port) {
	if d := h.demand; d != nil && !p.Loopback {
		if d.ports = slices.DeleteFunc(d.ports, func(port int) bool { return port == p.Number }); len(d.ports) == 0 {
			h.demand = nil
		}
	}
}

// noteDial is called when a connection is asked for.
func (c *tcpConn) noteDial() {
	h := c.host
	if to, err := h.route(c.remote.Addr()); err == nil && to.demand != nil {
		to.demand.dials[hooks.Dial{From: h.name, Port: int(c.remote.Port())}]++
	}
	if h.demand != nil || h.isStarting() {
		h.noteAttempt(h.peerAt(c.remote), c)
	}
}

// peerAt names a port so that both addresses of its host give the same name.
func (h *Host) peerAt(at netip.AddrPort) string {
	if to, err := h.route(at.Addr()); err == nil {
		return to.name + ":" + strconv.Itoa(int(at.Port()))
	}
	return at.String()
}

// noteAttempt is called by the goroutine that looks a name up, or dials.
func (h *Host) noteAttempt(peer string, c *tcpConn) {
	h.noteStartAttempt(peer, c)
	d := h.demand
	if d == nil || !d.forMain() || d.reached[peer] { // forMain has to see a look-up to know who dials afterwards
		return
	}
	if d.waits[peer] == nil {
		d.waits[peer] = &attempts{first: h.net.now()}
	}
	d.waits[peer].last, d.waits[peer].conn = h.net.now(), c
}

// noteReached is called when a name was found, or a connection was made.
func (h *Host) noteReached(peer string) {
	if d := h.demand; d != nil {
		d.reached[peer] = true
		delete(d.waits, peer)
	}
}

func (h *Host) notedDemand() hooks.Demand {
	h.net.lock()
	defer h.net.unlock()
	d, now := h.demand, h.net.now()
	if d == nil {
		return hooks.Demand{}
	}
	noted := hooks.Demand{Dials: maps.Clone(d.dials), Datagrams: h.heard.Datagrams}
	for _, peer := range slices.Sorted(maps.Keys(d.waits)) {
		a := d.waits[peer]
		w := hooks.Wait{Peer: peer, First: now - a.first, Last: now - a.last}
		if a.conn != nil && a.conn.state == synSent {
			w.Last = 0
		}
		noted.Waits = append(noted.Waits, w)
	}
	return noted
}
