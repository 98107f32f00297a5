package simnet

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
)

// A Host is a machine on a network. Its methods have the signatures of package net, [net.Dialer]
// and [net.Resolver], so a program can be given either.
type Host struct {
	net      *Network
	name     string
	id       int
	ip4, ip6 netip.Addr
	up       bool
	paused   bool // with its kernel
	group    int  // in the partition in force
	heard    hooks.Heard

	packetsSent int64 // to other hosts

	container
	gateway   gateway
	listening listening
	demand    *demand
	start     *start // nil unless its present process is watched

	ports    map[portKey][]*binding
	conns    map[connID]*tcpConn
	oldest   *tcpConn // of a list of all connections, by age
	newest   *tcpConn
	timeWait map[connID]time.Duration // until when
	resting  []resting                // the connections in TIME-WAIT, the oldest first
	holders  map[uint16][]holders     // connections, by their local port
	nextPort [2]uint16                // the next to pick, of TCP and of UDP
	reuses   bool                     // sockets that are bound to any port get the lowest that is free
	dialled  map[dialKey]uint64       // how often
	opened   map[uint16]uint64        // UDP sockets, by port
	flows    map[flowOrdinal]uint64
	groups   map[netip.AddrPort][]*udpConn

	unix      map[string]*unixListener
	unixgram  map[string]*unixgramConn
	unixConns []*unixConn

	answers   map[string]answer // cached look-ups, by name
	questions map[string]uint64 // how often each was asked
	former    []netip.Addr      // addresses before the last move
	moved     time.Duration     // when that was; 0 if never
}

type portKey struct {
	udp  bool
	port uint16
}

func (k portKey) transport() string {
	if k.udp {
		return "udp"
	}
	return "tcp"
}

// connID identifies a connection of one host.
type connID struct{ local, remote netip.AddrPort }

// dialKey is what connections are numbered by: where they lead.
type dialKey struct {
	to   *Host
	port uint16
}

const (
	firstEphemeral = 49152 // RFC 6335
	lastEphemeral  = 65535
)

func newHost(n *Network, name string, id int) *Host {
	return &Host{
		net: n, name: name, id: id, up: true, nextPort: [2]uint16{firstEphemeral, firstEphemeral},
		ports:    make(map[portKey][]*binding),
		conns:    make(map[connID]*tcpConn),
		timeWait: make(map[connID]time.Duration),
		holders:  make(map[uint16][]holders),
		dialled:  make(map[dialKey]uint64),
		opened:   make(map[uint16]uint64),
		flows:    make(map[flowOrdinal]uint64),
		groups:   make(map[netip.AddrPort][]*udpConn),

		unix:      make(map[string]*unixListener),
		unixgram:  make(map[string]*unixgramConn),
		answers:   make(map[string]answer),
		questions: make(map[string]uint64),
	}
}

// Name returns the host's name.
func (h *Host) Name() string { return h.name }

// Addrs returns the host's addresses, IPv4 first.
func (h *Host) Addrs() []netip.Addr {
	h.net.lock()
	defer h.net.unlock()
	return []netip.Addr{h.ip4, h.ip6}
}

// Crash stops the machine like a power failure: it sends nothing, and loses what arrives. Its
// sockets are gone; their methods return net.ErrClosed. Peers notice by a time-out, or by a reset
// once the machine is up again. Crashing a machine that is down does nothing.
func (h *Host) Crash() {
	h.net.lock()
	defer h.net.unlock()
	if !h.up {
		return
	}
	h.up = false
	h.destroySockets()
	h.unpause() // power comes back to a machine that runs
	h.net.pathsChanged()
}

// Kill closes all sockets of the machine, as its kernel does when the processes get SIGKILL:
// connections end with a FIN, or with a reset if data was left unread. Ports are free again.
func (h *Host) Kill() {
	h.net.lock()
	defer h.net.unlock()
	h.closeSockets()
}

// Restart starts a machine that crashed. It has no sockets. Restarting a machine that is up does
// nothing.
func (h *Host) Restart() {
	h.net.lock()
	defer h.net.unlock()
	if !h.up {
		h.up = true
		h.net.pathsChanged()
	}
}

// RestartElsewhere is Restart with new addresses, as in a cloud. The old ones lead nowhere, and the
// name service may return them for a while; see [DNS].
func (h *Host) RestartElsewhere() {
	n := h.net
	n.lock()
	defer n.unlock()
	if h.up {
		return
	}
	h.former, h.moved = []netip.Addr{h.ip4, h.ip6}, max(1, n.now())
	delete(n.byAddr, h.ip4)
	delete(n.byAddr, h.ip6)
	n.assignAddresses(h)
	h.up = true
	n.pathsChanged()
}

// Pause stops the machine's kernel, like the migration of a virtual machine: packets that arrive
// wait, and none is sent again. You have to stop the machine's goroutines yourself. To simulate
// SIGSTOP, stop only these: the kernel then acknowledges data until the buffers are full.
func (h *Host) Pause() {
	h.net.lock()
	defer h.net.unlock()
	if !h.paused {
		h.paused = true
		h.net.pathsChanged()
	}
}

// Resume ends Pause. The packets that waited arrive now.
func (h *Host) Resume() {
	h.net.lock()
	defer h.net.unlock()
	if h.paused {
		h.unpause()
		h.net.pathsChanged()
	}
}

func (h *Host) unpause() {
	if !h.paused {
		return
	}
	h.paused = false
	for c := h.oldest; c != nil; c = c.younger {
		if c.ackOwed && c.state == open {
			c.sendAck() // its timer may have been due meanwhile
		}
	}
	for _, from := range h.net.hosts {
		h.net.release(h.net.links[[2]int{from.id, h.id}])
	}
}

// destroySockets drops all sockets without telling anybody.
func (h *Host) destroySockets() {
	for c := h.oldest; c != nil; {
		next := c.younger
		c.vanish()
		c = next
	}
	h.eachBinding(func(b *binding) {
		if b.tcp != nil {
			b.tcp.destroy()
		} else {
			b.udp.shut()
		}
	})
	h.closeLocal()
	clear(h.ports)
	clear(h.timeWait)
	clear(h.holders)
	h.resting = nil
	clear(h.answers)
}

// closeLocal closes the sockets that have no ports: Unix sockets and members of groups.
func (h *Host) closeLocal() {
	for _, path := range slices.Sorted(maps.Keys(h.unix)) {
		h.unix[path].shut()
	}
	for _, path := range slices.Sorted(maps.Keys(h.unixgram)) {
		h.unixgram[path].end()
	}
	for _, c := range slices.Clone(h.unixConns) {
		if !c.closed {
			c.end()
		}
	}
	for _, at := range slices.SortedFunc(maps.Keys(h.groups), netip.AddrPort.Compare) {
		for _, u := range h.groups[at] {
			u.shut()
		}
	}
}

// closeSockets closes all sockets, as the end of their processes does.
func (h *Host) closeSockets() {
	h.eachBinding(func(b *binding) {
		if b.tcp != nil {
			b.tcp.shut()
		} else {
			b.udp.shut()
		}
	})
	for c := h.oldest; c != nil; {
		next := c.younger
		c.release()
		c = next
	}
	h.closeLocal()
	clear(h.answers)
}

// eachBinding calls f for all bindings, by transport, port and age.
func (h *Host) eachBinding(f func(*binding)) {
	keys := slices.SortedFunc(maps.Keys(h.ports), func(a, b portKey) int {
		return cmp.Or(cmp.Compare(a.transport(), b.transport()), cmp.Compare(a.port, b.port))
	})
	for _, k := range keys {
		for _, b := range slices.Clone(h.ports[k]) {
			f(b)
		}
	}
}

// removeFrom takes a value out of the list at a key, and the key out of the map with the last one.
func removeFrom[K, V comparable](lists map[K][]V, at K, v V) {
	lists[at] = without(lists[at], v)
	if len(lists[at]) == 0 {
		delete(lists, at)
	}
}

func without[V comparable](list []V, v V) []V {
	return slices.DeleteFunc(slices.Clone(list), func(o V) bool { return o == v })
}

func (h *Host) owns(a netip.Addr) bool { return a == h.ip4 || a == h.ip6 || a.IsLoopback() }

// source returns the address from which h sends to another.
func (h *Host) source(to netip.Addr) netip.Addr {
	switch {
	case to.IsLoopback():
		return loopbackOf(to)
	case h.owns(to):
		return to
	case to.Is4():
		return h.ip4
	}
	return h.ip6
}
