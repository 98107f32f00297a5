package simnet

import (
	"bytes"
	"net"
	"net/netip"
	"os"
	"strconv"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A udpConn is a UDP socket. If it was dialled it has a peer.
type udpConn struct {
	datagramSocket
	host      *Host
	local     netip.AddrPort
	remote    netip.AddrPort // zero unless it was dialled
	raddr     *net.UDPAddr
	claim     binding
	group     netip.AddrPort   // of a multicast socket
	joined    []netip.AddrPort // groups that a bound socket has joined
	nth       uint64           // how many sockets the port has had, this one included
	fixedPort uint16           // the port, 0 if it was picked
	err       syscall.Errno    // from the network, to report once

	flows    map[flowKey]*flow
	usual    *flow // the last one used, and its key
	where    flowKey
	refusals *flow // of messages that the peer's port is closed

	queue  []message
	first  int // of the queue that is still to be read
	queued int // bytes
	opts   *options
}

// flowKey identifies a flow of a socket. Datagrams to a group have a flow for each host.
type flowKey struct {
	to   netip.AddrPort
	host *Host
	from netip.Addr
}

// A header is what a sender can say about one datagram. Zero values stand for those of the socket.
type header struct {
	from netip.Addr
	marks
}

// marks are the traffic class and the time to live of a datagram. No router changes them.
type marks struct{ class, hops uint8 }

// A flowOrdinal is what the flows between two hosts are numbered by. Ephemeral ports count as 0, as
// they depend on what else was opened before.
type flowOrdinal struct {
	host     *Host
	from, to uint16
}

// fixed returns a port, or 0 if it is ephemeral.
func fixed(port uint16) uint16 {
	if port >= firstEphemeral {
		return 0
	}
	return port
}

// A message is a datagram that waits to be read.
type message struct {
	payload []byte
	from    netip.AddrPort
	at      netip.Addr // where it was sent
	marks
}

const (
	maxDatagram   = 65507      // bytes that a UDP datagram over IPv4 can hold; over IPv6, 20 more
	udpBuffer     = 212992     // Linux's net.core.rmem_default
	messageCost   = 256        // what a datagram takes of it beside its bytes
	unreachedSize = 28 + 8 + 8 // an ICMP message with the header it quotes
)

// openUDP opens a socket on a local address. If remote is valid it is the peer.
func (h *Host) openUDP(network string, local, remote netip.AddrPort, opts *options) (*udpConn, error) {
	u := h.newUDP(network, opts)
	u.claim = binding{reach: reachOf(network, local.Addr()), opts: opts, six: local.Addr().Is6(), udp: u}
	port, err := h.bind(true, &u.claim, local.Port())
	if err != nil {
		return nil, err
	}
	u.bound(netip.AddrPortFrom(local.Addr(), port))
	if local.Port() != 0 {
		h.noteListening(&u.claim, port)
	}
	if remote.IsValid() {
		u.remote, u.raddr = remote, net.UDPAddrFromAddrPort(remote)
	}
	return u, nil
}

func (h *Host) newUDP(network string, opts *options) *udpConn {
	u := &udpConn{host: h, opts: opts, flows: make(map[flowKey]*flow)}
	u.net, u.network = h.net, network
	return u
}

// bound stores the socket's address.
func (u *udpConn) bound(at netip.AddrPort) {
	h := u.host
	u.local, u.addr = at, net.UDPAddrFromAddrPort(at)
	u.fixedPort = fixed(at.Port())
	h.opened[at.Port()]++
	u.nth = h.opened[at.Port()]
	h.net.log.Add(trace.Listen, h.name, u.subject())
}

func (u *udpConn) subject() string {
	return "udp " + u.host.name + ":" + strconv.Itoa(int(u.local.Port()))
}

// dialUDP opens a socket with a peer.
func (h *Host) dialUDP(network string, to netip.AddrPort) (net.Conn, error) {
	n := h.net
	n.lock()
	defer n.unlock()
	if to.Addr().IsUnspecified() {
		to = netip.AddrPortFrom(loopbackOf(to.Addr()), to.Port())
	}
	if !isGroup(to.Addr()) {
		if _, err := h.route(to.Addr()); err != nil {
			return nil, err
		}
	}
	u, err := h.openUDP(network, netip.AddrPortFrom(h.source(to.Addr()), 0), to, goOptions.clone())
	if err != nil {
		return nil, err
	}
	return u, nil
}

// flowTo returns the flow to an address on a host.
func (u *udpConn) flowTo(k flowKey) *flow {
	if u.usual != nil && u.where == k {
		return u.usual
	}
	f := u.flows[k]
	if f == nil {
		l := u.net.linkBetween(u.host, k.host)
		o := flowOrdinal{k.host, u.fixedPort, fixed(k.to.Port())}
		u.host.flows[o]++
		here, there := strconv.Itoa(int(u.local.Port())), strconv.Itoa(int(k.to.Port()))
		f = &flow{
			link: l,
			key:  l.key.Name("udp").Num(uint64(o.from)).Num(uint64(o.to)).Num(u.host.flows[o]),
			name: "udp " + u.host.name + ":" + here + "->" + k.host.name + ":" + there,

			from: netip.AddrPortFrom(k.from, u.local.Port()), to: k.to, socket: u, group: isGroup(k.to.Addr()),
		}
		if u.nth > 1 {
			f.name += "#" + strconv.FormatUint(u.nth, 10)
		}
		u.flows[k] = f
	}
	u.usual, u.where = f, k
	return f
}

// sendTo sends a datagram to an address or a group.
func (u *udpConn) sendTo(b []byte, to netip.AddrPort, with header) error {
	switch {
	case u.closed:
		return net.ErrClosed
	case u.limit.expired(u.net):
		return os.ErrDeadlineExceeded
	case u.err != 0:
		return u.takeError("write")
	case len(b) > maxDatagram+20 || len(b) > maxDatagram && to.Addr().Unmap().Is4():
		return sysError("write", syscall.EMSGSIZE)
	case !to.IsValid() || to.Port() == 0:
		return sysError("write", syscall.EINVAL)
	}
	to = netip.AddrPortFrom(to.Addr().Unmap(), to.Port())
	if to.Addr().IsUnspecified() {
		to = netip.AddrPortFrom(loopbackOf(to.Addr()), to.Port())
	}
	if !u.takes(to.Addr()) {
		return sysError("write", syscall.EAFNOSUPPORT)
	}
	if isBroadcast(to.Addr()) && !u.opts.on(hooks.Broadcast) {
		return sysError("write", syscall.EACCES)
	}
	u.complete(&with, to.Addr())
	if isGroup(to.Addr()) {
		u.sendToGroup(b, to, with)
		return nil
	}
	host, err := u.host.route(to.Addr())
	if err != nil {
		return err
	}
	if host != u.host && u.opts.towards(to.Addr(), hooks.DontFragment) != 0 &&
		datagramSize(b, to.Addr()) > u.net.linkBetween(u.host, host).mtu() {
		return sysError("write", syscall.EMSGSIZE)
	}
	u.sendOne(b, flowKey{to, host, with.from}, with.marks)
	return nil
}

// complete fills in what the sender of a datagram has left to the socket.
func (u *udpConn) complete(h *header, to netip.Addr) {
	if !h.from.IsValid() {
		if h.from = u.claim.addr; !h.from.IsValid() || h.from.IsUnspecified() || isGroup(h.from) {
			h.from = u.host.source(to)
		}
	}
	if h.class == 0 {
		h.class = uint8(u.opts.towards(to, hooks.Class))
	}
	switch {
	case h.hops != 0:
	case to.IsMulticast():
		h.hops = uint8(u.opts.towards(to, hooks.MulticastHops))
	default:
		h.hops = uint8(u.opts.towards(to, hooks.Hops))
	}
}

// datagramSize returns the size of a datagram with its headers.
func datagramSize(b []byte, to netip.Addr) int {
	if to.Is6() {
		return len(b) + udpHeader6
	}
	return len(b) + udpHeader4
}

// takes reports whether the socket can send to the family of an address.
func (u *udpConn) takes(a netip.Addr) bool {
	if u.group.IsValid() {
		return u.group.Addr().Is4() == a.Is4()
	}
	return u.claim.v4 && a.Is4() || u.claim.v6 && a.Is6()
}

// sendOne sends a datagram to one host.
func (u *udpConn) sendOne(b []byte, k flowKey, m marks) {
	f := u.flowTo(k)
	p := u.net.newPacket(f, datagram)
	p.payload = bytes.Clone(b)
	u.net.noteSent(f.link, b)
	p.size, p.marks = int32(datagramSize(b, k.to.Addr())), m
	p.key = f.key.Num(f.count)
	u.net.send(p)
}

func (n *Network) arriveDatagram(p *packet) {
	h := p.flow.link.to
	f := p.flow
	if f.group {
		n.arriveAtGroup(p)
		return
	}
	if !h.owns(f.to.Addr()) {
		n.lose(p, h, LostToAddress, trace.None)
		return
	}
	b := h.receiver(true, f.to, f.from)
	if b == nil {
		h.noteLocalDatagram(f.to)
		n.lose(p, h, LostToPort, trace.None)
		if back := f.socket.host.receiver(true, f.from, f.to); back != nil && back.udp.remote.IsValid() {
			back.udp.unreached(h)
		}
		return
	}
	if !b.udp.room(p) {
		n.lose(p, h, LostToBacklog, trace.None)
		return
	}
	p.damage()
	n.recordDelivery(p)
	b.udp.take(message{p.payload, f.from, f.to.Addr(), p.marks})
	p.payload = nil
	n.freePacket(p)
}

// room reports whether the socket's buffer has room for a datagram.
func (u *udpConn) room(p *packet) bool {
	return u.queued == 0 || u.queued+len(p.payload)+messageCost <= u.opts.size(hooks.ReadBuffer, udpBuffer)
}

func (u *udpConn) take(m message) {
	u.host.heard.Datagrams++
	u.queue = append(u.queue, m)
	u.queued += len(m.payload) + messageCost
	u.rd.signal()
}

// unreached tells a dialled socket that a datagram found no socket: its machine sends an ICMP
// message, which may be lost like any packet.
func (u *udpConn) unreached(from *Host) {
	if u.closed {
		return
	}
	n := u.net
	f := u.refusals
	if f == nil || f.link.from != from {
		l := n.linkBetween(from, u.host)
		f = &flow{
			link:   l,
			key:    l.key.Name("icmp").Num(uint64(u.fixedPort)).Num(uint64(u.remote.Port())).Num(u.nth),
			name:   "icmp " + from.name + "->" + u.host.name + ":" + strconv.Itoa(int(u.local.Port())),
			socket: u,
		}
		u.refusals = f
	}
	p := n.newPacket(f, unreachable)
	p.size = unreachedSize
	p.key = f.key.Num(f.count)
	n.send(p)
}

// arriveUnreachable tells a socket that its peer's port is closed.
func (n *Network) arriveUnreachable(p *packet) {
	n.recordDelivery(p)
	if u := p.flow.socket; !u.closed {
		u.err = syscall.ECONNREFUSED
		u.rd.announce(hooks.Failed)
	}
	n.freePacket(p)
}

func (u *udpConn) takeError(call string) error {
	err := sysError(call, u.err)
	u.err = 0
	return err
}

// receive waits for a datagram and copies it to b. What does not fit is cut off.
func (u *udpConn) receive(b []byte) (int, netip.AddrPort, error) {
	n := u.net
	for {
		switch {
		case u.closed:
			u.rd.signal()
			return 0, netip.AddrPort{}, net.ErrClosed
		case u.rd.expired(n):
			u.rd.signal()
			return 0, netip.AddrPort{}, os.ErrDeadlineExceeded
		case u.err != 0:
			return 0, netip.AddrPort{}, u.takeError("read")
		case u.first < len(u.queue):
			m := u.queue[u.first]
			got := copy(b, m.payload)
			u.next()
			return got, m.from, nil
		}
		u.rd.wait(n)
	}
}

// next drops the first datagram that waits.
func (u *udpConn) next() {
	m := u.queue[u.first]
	u.queue[u.first] = message{}
	u.queued -= len(m.payload) + messageCost
	if u.first++; u.first == len(u.queue) {
		u.queue, u.first = u.queue[:0], 0
	} else {
		u.rd.pass()
	}
}

// shut closes the socket.
func (u *udpConn) shut() {
	u.closed = true
	for _, g := range u.joined {
		removeFrom(u.host.groups, g, u)
	}
	if u.group.IsValid() {
		removeFrom(u.host.groups, u.group, u)
	} else {
		u.host.unbind(true, &u.claim, u.local.Port())
	}
	u.queue, u.first, u.queued = nil, 0, 0
	u.rd.stop(u.net)
	if u.local.Port() != 0 {
		u.net.log.Add(trace.Close, u.host.name, u.subject())
	}
}
