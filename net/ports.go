package simnet

import (
	"encoding/binary"
	"net/netip"
	"slices"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
)

// A reach is the local addresses that a socket takes.
type reach struct {
	addr   netip.Addr // unspecified for all addresses of its families
	v4, v6 bool       // the families it takes
}

// reachOf returns the reach of a socket on an address.
func reachOf(network string, a netip.Addr) reach {
	four, six := families(network)
	if a.IsUnspecified() {
		return reach{addr: netip.IPv6Unspecified(), v4: four, v6: six && a.Is6()}
	}
	return reach{addr: a, v4: a.Is4(), v6: a.Is6()}
}

// narrowed returns the reach of a socket that a connection has given its address. One that took both
// families still keeps others from binding all addresses of IPv4.
func narrowed(a netip.Addr, opts *options) reach {
	return reach{a, a.Is4() || !opts.on(hooks.OnlyIPv6), a.Is6()}
}

func (r reach) overlaps(o reach) bool {
	families := r.v4 && o.v4 || r.v6 && o.v6
	return families && (r.addr == o.addr || r.addr.IsUnspecified() || o.addr.IsUnspecified())
}

func (r reach) covers(a netip.Addr) bool { return r.overlaps(reach{a, a.Is4(), a.Is6()}) }

// A binding is a socket's claim to a port.
type binding struct {
	reach
	opts *options
	six  bool // the socket is one of IPv6
	tcp  *tcpListener
	udp  *udpConn
}

// A holder is what decides whether two sockets can have one port.
type holder struct {
	reach
	reuseAddr, reusePort bool
}

// holder describes the socket. SO_REUSEADDR lets no other socket near a listener (socket(7)).
func (b *binding) holder() holder {
	listens := b.tcp != nil && !b.tcp.idle
	return holder{b.reach, b.opts.on(hooks.ReuseAddr) && !listens, b.opts.on(hooks.ReusePort)}
}

func (a holder) conflicts(b holder) bool {
	return a.overlaps(b.reach) && !(a.reuseAddr && b.reuseAddr) && !(a.reusePort && b.reusePort)
}

// holders counts the connections on a port that are alike.
type holders struct {
	holder
	n int
}

// hold counts a connection as a user of its port, or with -1 ends that.
func (h *Host) hold(port uint16, as holder, n int) {
	all := h.holders[port]
	switch i := slices.IndexFunc(all, func(o holders) bool { return o.holder == as }); {
	case i < 0:
		h.holders[port] = append(all, holders{as, n})
	case all[i].n+n > 0:
		all[i].n += n
	case len(all) > 1:
		h.holders[port] = slices.Delete(all, i, i+1)
	default:
		delete(h.holders, port)
	}
}

// resting is a connection in TIME-WAIT.
type resting struct {
	id    connID
	as    holder
	until time.Duration
}

// rest puts a connection in TIME-WAIT.
func (h *Host) rest(id connID, as holder) {
	h.endRests()
	until := h.net.now() + waitAfterFIN
	h.timeWait[id] = until
	h.resting = append(h.resting, resting{id, as, until})
	h.hold(id.local.Port(), as, 1)
}

// endRests forgets the connections whose TIME-WAIT is over. No timer does that, so that a world can
// be idle.
func (h *Host) endRests() {
	for len(h.resting) > 0 && h.resting[0].until <= h.net.now() {
		r := h.resting[0]
		h.resting = h.resting[1:]
		if h.timeWait[r.id] == r.until {
			delete(h.timeWait, r.id)
		}
		h.hold(r.id.local.Port(), r.as, -1)
	}
}

// bind claims a port, or an ephemeral one for port 0.
func (h *Host) bind(udp bool, b *binding, port uint16) (uint16, error) {
	if !h.up || h.net.closed {
		return 0, sysError("bind", syscall.ENETDOWN)
	}
	if !b.addr.IsUnspecified() && !h.owns(b.addr) && !(udp && isGroup(b.addr)) {
		return 0, sysError("bind", syscall.EADDRNOTAVAIL)
	}
	as := b.holder()
	h.endRests()
	// A TCP connection holds its port as well, until its TIME-WAIT is over. A dialled UDP socket has a binding.
	free := func(port uint16) bool {
		return h.free(portKey{udp, port}, b, as) &&
			(udp || !slices.ContainsFunc(h.holders[port], func(o holders) bool { return o.conflicts(as) }))
	}
	if port == 0 {
		if h.reuses { // not for connections: on Linux, the ports of closed ones rest for a minute
			h.nextPort = [2]uint16{firstEphemeral, firstEphemeral}
		}
		alone := holder{reach: b.reach} // the system picks no port that has to be shared
		port, _ = h.ephemeral(udp, func(port uint16) bool { return h.free(portKey{udp, port}, b, alone) && free(port) })
	}
	if port == 0 || !free(port) {
		return 0, sysError("bind", syscall.EADDRINUSE)
	}
	k := portKey{udp, port}
	if udp && b.six && as.reusePort { // Linux asks such a socket last
		h.ports[k] = append([]*binding{b}, h.ports[k]...)
	} else {
		h.ports[k] = append(h.ports[k], b)
	}
	return port, nil
}

// ephemeral returns the next ephemeral port that is usable.
func (h *Host) ephemeral(udp bool, usable func(uint16) bool) (uint16, bool) {
	next := &h.nextPort[0]
	if udp {
		next = &h.nextPort[1]
	}
	for range lastEphemeral - firstEphemeral + 1 {
		port := *next
		if *next++; *next == 0 {
			*next = firstEphemeral
		}
		if usable(port) {
			return port, true
		}
	}
	return 0, false
}

// free reports whether the other bindings of a port let b have it.
func (h *Host) free(k portKey, b *binding, as holder) bool {
	return !slices.ContainsFunc(h.ports[k], func(o *binding) bool { return o != b && o.holder().conflicts(as) })
}

func (h *Host) unbind(udp bool, b *binding, port uint16) {
	removeFrom(h.ports, portKey{udp, port}, b)
}

// rank says how well a socket suits what arrives at an address, 0 for not at all. As on Linux, one
// address comes before all, then a connected socket before others, then IPv4 before both families.
func (b *binding) rank(at, from netip.AddrPort) int {
	connected := b.udp != nil && b.udp.remote.IsValid()
	if !b.covers(at.Addr()) || b.tcp != nil && b.tcp.idle || connected && b.udp.remote != from {
		return 0
	}
	rank := 1
	if !b.addr.IsUnspecified() {
		rank += 4
	}
	if connected {
		rank += 2
	}
	if !b.six {
		rank++
	}
	return rank
}

// receiver returns the socket that gets what arrives at an address, or nil. Among equals it is the
// latest. With SO_REUSEPORT they share the senders: the seed decides who gets which.
func (h *Host) receiver(udp bool, at, from netip.AddrPort) *binding {
	var room [4]*binding
	best, most := room[:0], 1
	for _, b := range h.ports[portKey{udp, at.Port()}] {
		switch rank := b.rank(at, from); {
		case rank > most:
			best, most = append(best[:0], b), rank
		case rank == most:
			best = append(best, b)
		}
	}
	switch {
	case len(best) == 0 && !at.Addr().IsLoopback() && h.sharesLoopback():
		return h.receiver(udp, netip.AddrPortFrom(loopbackOf(at.Addr()), at.Port()), from)
	case len(best) == 0:
		return nil
	case len(best) == 1 || !best[len(best)-1].opts.on(hooks.ReusePort):
		return best[len(best)-1]
	}
	best = slices.DeleteFunc(best, func(b *binding) bool { return !b.opts.on(hooks.ReusePort) })
	sender := from.Addr().As16()
	key := h.net.key.Name("shared port").Num(binary.BigEndian.Uint64(sender[8:])).Num(uint64(from.Port()))
	return best[key.Uint64()%uint64(len(best))]
}

// serves reports whether a TCP listener takes connections at an address.
func (h *Host) serves(at netip.AddrPort) bool { return h.receiver(false, at, netip.AddrPort{}) != nil }
