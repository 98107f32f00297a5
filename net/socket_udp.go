package simnet

import (
	"errors"
	"net"
	"net/netip"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/hooks"
)

// A udpSocket has a connection from the first call on that needs an address.
type udpSocket struct {
	polled
	network string
	conn    *udpConn
	chosen  netip.AddrPort // what Bind was given; zero without Bind

	readShut, writeShut bool
}

func (s *udpSocket) events() hooks.Events {
	e := hooks.Writable
	if s.readShut {
		e |= hooks.Readable | hooks.PeerEnded | hooks.HungUp.If(s.writeShut)
	}
	if u := s.conn; u != nil {
		e |= hooks.Readable.If(u.first < len(u.queue)) | hooks.Failed.If(u.err != 0)
	}
	return e
}

func (s *udpSocket) ready(write, blocking bool) bool {
	u := s.conn
	return write || s.readShut && blocking || u != nil && (u.closed || u.err != 0 || u.first < len(u.queue))
}

func (s *udpSocket) Bind(at hooks.SocketAddr) error {
	s.net.lock()
	defer s.net.unlock()
	if s.conn != nil && s.conn.local.Port() != 0 || !fits(s.network, at.Inet.Addr()) {
		return syscall.EINVAL
	}
	err := s.open(at.Inet)
	if err == nil {
		s.chosen = at.Inet
		s.opts.boundTo(at.Inet.Addr())
	}
	return err
}

func (s *udpSocket) open(at netip.AddrPort) error {
	u, err := s.host.openUDP(s.network, at, netip.AddrPort{}, s.opts)
	if err != nil {
		return errnoOf(err)
	}
	u.claim.six = s.network != "udp4"
	if old := s.conn; old != nil { // it has lost its port, but not what had arrived
		u.queue, u.first, u.queued, u.err = old.queue, old.first, old.queued, old.err
		for _, g := range old.joined {
			u.join(g.Addr(), true)
		}
		old.shut()
	}
	s.adopt(&u.rd, nil)
	s.conn = u
	return nil
}

// home returns the address of the socket while it has no peer.
func (s *udpSocket) home() netip.Addr {
	if s.chosen.IsValid() {
		return s.chosen.Addr()
	}
	return anywhere(s.network)
}

// bound makes sure that the socket has a port.
func (s *udpSocket) bound() error {
	if s.conn != nil && s.conn.local.Port() != 0 {
		return nil
	}
	return s.open(netip.AddrPortFrom(s.home(), 0))
}

// moveTo changes the local address of a socket that has a port.
func (s *udpSocket) moveTo(a netip.Addr) {
	u := s.conn
	u.local, u.claim.reach = netip.AddrPortFrom(a, u.local.Port()), reachOf(s.network, a)
	if !a.IsUnspecified() {
		u.claim.reach = narrowed(a, s.opts)
	}
}

func (s *udpSocket) Connect(to hooks.SocketAddr) error {
	s.net.lock()
	defer s.net.unlock()
	at := to.Inet
	if !at.IsValid() {
		s.disconnect()
		return nil
	}
	if err := s.bound(); err != nil {
		return err
	}
	u := s.conn
	if at.Addr().IsUnspecified() {
		at = netip.AddrPortFrom(loopbackOf(at.Addr()), at.Port())
	}
	if err := reachable(s.network, u.local.Addr(), at.Addr()); err != nil {
		return err
	}
	if isBroadcast(at.Addr()) && !s.opts.on(hooks.Broadcast) {
		return syscall.EACCES
	}
	if _, err := s.host.route(at.Addr()); errors.Is(err, syscall.ENETUNREACH) && !isGroup(at.Addr()) {
		return syscall.ENETUNREACH
	}
	u.remote, u.raddr = at, net.UDPAddrFromAddrPort(at)
	if u.local.Addr().IsUnspecified() {
		s.moveTo(s.host.source(at.Addr()))
	}
	return nil
}

// disconnect answers AF_UNSPEC. The socket loses its peer, and all that the system has picked for it.
func (s *udpSocket) disconnect() {
	u := s.conn
	if u == nil {
		return
	}
	u.remote, u.raddr = netip.AddrPort{}, nil
	if s.chosen.Port() == 0 {
		s.host.unbind(true, &u.claim, u.local.Port())
		u.local = netip.AddrPort{}
	}
	s.moveTo(s.home())
}

func (s *udpSocket) Read(b []byte, peek bool) (n, size int, from hooks.SocketAddr, err error) {
	s.net.lock()
	defer s.net.unlock()
	u := s.conn
	switch {
	case u == nil:
		return 0, 0, from, syscall.EAGAIN
	case u.closed:
		return 0, 0, from, syscall.EBADF
	case u.err != 0:
		return 0, 0, from, errnoOf(u.takeError("read"))
	case u.first == len(u.queue):
		return 0, 0, from, syscall.EAGAIN
	}
	m := u.queue[u.first]
	if !peek {
		u.next()
	}
	return copy(b, m.payload), len(m.payload), hooks.SocketAddr{Inet: m.from, At: m.at, Class: m.class, Hops: m.hops}, nil
}

func (s *udpSocket) Queued() (unread, untaken, unsent int) {
	s.net.lock()
	defer s.net.unlock()
	if u := s.conn; u != nil && u.first < len(u.queue) {
		unread = len(u.queue[u.first].payload)
	}
	return unread, 0, 0
}

func (s *udpSocket) Write(b []byte, to hooks.SocketAddr) (int, error) {
	s.net.lock()
	defer s.net.unlock()
	if err := s.bound(); err != nil {
		return 0, err
	}
	u, at := s.conn, to.Inet
	if !at.IsValid() {
		if at = u.remote; !at.IsValid() {
			return 0, syscall.EDESTADDRREQ
		}
	}
	if err := reachable(s.network, u.local.Addr(), at.Addr()); err != nil {
		return 0, err
	}
	switch {
	case to.At.IsValid() && !s.host.owns(to.At):
		return 0, syscall.EINVAL
	case s.writeShut && u.err == 0:
		return 0, syscall.EPIPE
	}
	// Linux does not tell a sender that no machine of its network has the address.
	err := errnoOf(u.sendTo(b, at, header{to.At, marks{to.Class, to.Hops}}))
	if err != nil && err != syscall.EHOSTUNREACH {
		return 0, err
	}
	return len(b), nil
}

// Shutdown takes effect also on a socket without a peer, as on Linux: programs wake readers in that
// way.
func (s *udpSocket) Shutdown(read, write bool) error {
	s.net.lock()
	defer s.net.unlock()
	s.readShut, s.writeShut = s.readShut || read, s.writeShut || write
	s.changed()
	s.rd.wakeAll()
	if s.conn == nil || !s.conn.remote.IsValid() {
		return syscall.ENOTCONN
	}
	return nil
}

func (s *udpSocket) Close() {
	s.net.lock()
	defer s.net.unlock()
	s.end()
	if s.conn != nil && !s.conn.closed {
		s.conn.shut()
	}
}

func (s *udpSocket) Local() hooks.SocketAddr {
	s.net.lock()
	defer s.net.unlock()
	if s.conn == nil {
		return hooks.SocketAddr{Inet: netip.AddrPortFrom(anywhere(s.network), 0)}
	}
	return hooks.SocketAddr{Inet: s.conn.local}
}

func (s *udpSocket) Peer() (hooks.SocketAddr, bool) {
	s.net.lock()
	defer s.net.unlock()
	if s.conn == nil {
		return hooks.SocketAddr{}, false
	}
	return hooks.SocketAddr{Inet: s.conn.remote}, s.conn.remote.IsValid()
}

func (s *udpSocket) takeError() syscall.Errno {
	if s.conn == nil {
		return 0
	}
	err := s.conn.err
	s.conn.err = 0
	return err
}

func (s *udpSocket) Set(o hooks.SocketOption, value int64) error {
	s.net.lock()
	defer s.net.unlock()
	if o == hooks.OnlyIPv6 {
		if s.conn != nil && s.conn.local.Port() != 0 {
			return syscall.EINVAL
		}
		s.network = [...]string{"udp", "udp6"}[value]
	}
	s.opts[o] = value
	return nil
}

// Join takes no port: a socket may join a group before it is bound.
func (s *udpSocket) Join(group netip.Addr, in bool) error {
	s.net.lock()
	defer s.net.unlock()
	if !group.IsMulticast() {
		return syscall.EINVAL
	}
	if s.conn == nil {
		s.conn = s.host.newUDP(s.network, s.opts)
		s.moveTo(s.home())
	}
	return errnoOf(s.conn.join(group, in))
}
