package simnet

import (
	"bytes"
	"net"
	"net/netip"
	"slices"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// The addresses that reach all hosts.
var (
	broadcast4 = netip.AddrFrom4([4]byte{255, 255, 255, 255})
	subnet4    = netip.AddrFrom4([4]byte{10, 255, 255, 255})
)

func isBroadcast(a netip.Addr) bool { return a == broadcast4 || a == subnet4 }

// isGroup reports whether an address may stand for many hosts.
func isGroup(a netip.Addr) bool { return a.IsMulticast() || isBroadcast(a) }

// ListenMulticast joins a multicast group: udp, udp4 or udp6 on an address like "224.0.0.251:5353".
// Several sockets of a host may share the address. A socket does not receive what it sends itself.
//
// Datagrams to 255.255.255.255 and 10.255.255.255 reach all sockets that are open on their port.
func (h *Host) ListenMulticast(network, group string) (net.PacketConn, error) {
	turn.Point()
	if !isUDP(network) {
		return nil, opError("listen", network, nil, nil, net.UnknownNetworkError(network))
	}
	at, err := h.resolveLocal(network, group)
	if err != nil {
		return nil, opError("listen", network, nil, nil, err)
	}
	addr := net.UDPAddrFromAddrPort(at)
	if !at.Addr().IsMulticast() || at.Port() == 0 {
		return nil, opError("listen", network, nil, addr, sysError("setsockopt", syscall.EINVAL))
	}
	h.net.lock()
	defer h.net.unlock()
	if !h.up || h.net.closed {
		return nil, opError("listen", network, nil, addr, sysError("bind", syscall.ENETDOWN))
	}
	u := h.newUDP(network, goOptions.clone())
	u.group = at
	u.bound(at)
	h.groups[at] = append(h.groups[at], u)
	return u, nil
}

// join adds a bound socket to a group, or takes it out.
func (u *udpConn) join(group netip.Addr, in bool) error {
	at := netip.AddrPortFrom(group, u.local.Port())
	member := slices.Contains(u.joined, at)
	switch {
	case in && member:
		return syscall.EADDRINUSE
	case !in && !member:
		return syscall.EADDRNOTAVAIL
	case in:
		u.joined = append(u.joined, at)
		u.host.groups[at] = append(u.host.groups[at], u)
	default:
		u.joined = without(u.joined, at)
		removeFrom(u.host.groups, at, u)
	}
	return nil
}

// sendToGroup sends a datagram to each host that has listeners, which may be the sender's own.
func (u *udpConn) sendToGroup(b []byte, to netip.AddrPort, with header) {
	here, elsewhere := true, true
	if a := to.Addr(); a.IsMulticast() {
		local := u.opts.towards(a, hooks.MulticastLocal) != 0
		here, elsewhere = local || u.opts.towards(a, hooks.MulticastLoop) != 0, !local && with.hops > 0
	}
	for _, h := range u.net.hosts {
		if (h == u.host && here || h != u.host && elsewhere) && len(h.listeners(to)) > 0 {
			u.sendOne(b, flowKey{to, h, with.from}, with.marks)
		}
	}
}

// listeners returns the sockets for datagrams to a group.
func (h *Host) listeners(to netip.AddrPort) []*udpConn {
	if !isBroadcast(to.Addr()) {
		return h.groups[to]
	}
	var all []*udpConn
	for _, b := range h.ports[portKey{true, to.Port()}] {
		if b.v4 && (b.addr.IsUnspecified() || b.addr == to.Addr()) && !b.udp.remote.IsValid() {
			all = append(all, b.udp)
		}
	}
	return all
}

// arriveAtGroup hands a datagram to all of a host's sockets that it is for.
func (n *Network) arriveAtGroup(p *packet) {
	h := p.flow.link.to
	p.damage()
	why := LostToPort
	taken := false
	for _, u := range h.listeners(p.flow.to) {
		switch {
		case u == p.flow.socket && u.group.IsValid():
			taken = true // a socket doesn't get back what it sent
		case u.room(p):
			u.take(message{bytes.Clone(p.payload), p.flow.from, p.flow.to.Addr(), p.marks})
			taken = true
		default:
			why = LostToBacklog
		}
	}
	if !taken {
		n.lose(p, h, why, trace.None)
		return
	}
	n.recordDelivery(p)
	n.freePacket(p)
}
