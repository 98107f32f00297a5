package simnet

import (
	"errors"
	"io"
	"net/netip"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A tcpSocket becomes a listener or a connection.
type tcpSocket struct {
	polled
	network  string
	listener *tcpListener   // holds the socket's port; idle unless the socket listens
	chosen   netip.AddrPort // what Bind was given
	conn     *tcpConn
	dialling bool          // Connect has not yet said how the dial has ended
	err      syscall.Errno // of a dial without a connection
	hopeless *task         // until a dial to an address that nobody has fails
}

func newTCPSocket(h *Host, network string, opts *options) *tcpSocket {
	s := &tcpSocket{network: network, chosen: netip.AddrPortFrom(anywhere(network), 0)}
	s.begin(h, s, opts)
	return s
}

func (s *tcpSocket) listens() bool {
	return s.listener != nil && !s.listener.idle && !s.listener.closed
}

func (s *tcpSocket) events() hooks.Events {
	const ended = hooks.Readable | hooks.Writable | hooks.HungUp | hooks.PeerEnded
	c := s.conn
	switch {
	case s.listens():
		return hooks.Readable.If(len(s.listener.queue) > 0)
	case s.hopeless != nil, c != nil && c.state == synSent:
		return 0
	case c == nil && !s.dialling:
		return hooks.Writable | hooks.HungUp | hooks.Failed.If(s.err != 0)
	case c == nil:
		return ended | hooks.Failed.If(s.err != 0)
	case c.state >= finished:
		return ended | hooks.Failed.If(c.err != 0)
	}
	e := hooks.Readable.If(c.rcv.n > 0)
	if c.ended || c.readShut {
		e |= hooks.Readable | hooks.PeerEnded | hooks.HungUp.If(c.shut)
	}
	if c.shut || c.writable() {
		return e | hooks.Writable
	}
	c.cramped = true
	return e
}

func (s *tcpSocket) ready(write, _ bool) bool {
	return s.events()&(hooks.Writable.If(write)|hooks.Readable.If(!write)|hooks.HungUp) != 0
}

func (s *tcpSocket) Bind(at hooks.SocketAddr) error {
	s.net.lock()
	defer s.net.unlock()
	switch a := at.Inet.Addr(); {
	case !a.IsUnspecified() && !s.host.owns(a):
		return syscall.EADDRNOTAVAIL
	case s.listener != nil || s.conn != nil || !fits(s.network, a):
		return syscall.EINVAL
	}
	err := s.bind(at.Inet)
	if err == nil {
		s.chosen = at.Inet
		s.opts.boundTo(at.Inet.Addr())
	}
	return err
}

func (s *tcpSocket) bind(at netip.AddrPort) error {
	l := s.host.newListener(s.network, at.Addr(), s.opts)
	l.claim.six = s.network != "tcp4"
	if err := l.bind(at); err != nil {
		return errnoOf(err)
	}
	s.adopt(&l.rd, nil)
	s.listener = l
	return nil
}

// dropPort gives back a port that the system has picked. One that the program has chosen stays.
func (s *tcpSocket) dropPort() {
	if s.listener != nil && s.chosen.Port() == 0 {
		s.listener.shut()
		s.listener = nil
	}
}

// anywhere is the address of a socket without one.
func anywhere(network string) netip.Addr {
	if _, six := families(network); six {
		return netip.IPv6Unspecified()
	}
	return netip.IPv4Unspecified()
}

func (s *tcpSocket) Listen(backlog int) error {
	s.net.lock()
	defer s.net.unlock()
	if s.conn != nil || s.dialling {
		return syscall.EINVAL
	}
	if s.listener == nil {
		if err := s.bind(s.chosen); err != nil {
			return err
		}
	}
	l := s.listener
	l.backlog = queueFor(backlog)
	if l.idle {
		if !s.host.free(portKey{false, l.port}, &l.claim, l.claim.holder()) {
			return syscall.EADDRINUSE // SO_REUSEADDR lets several bind, but only one listen
		}
		l.listen()
	}
	return nil
}

func (s *tcpSocket) Accept() (hooks.Socket, error) {
	s.net.lock()
	defer s.net.unlock()
	switch {
	case !s.listens():
		return nil, syscall.EINVAL
	case len(s.listener.queue) == 0:
		return nil, syscall.EAGAIN
	}
	c := s.listener.next().(*tcpConn)
	accepted := newTCPSocket(s.host, s.network, c.opts)
	accepted.conn = c
	accepted.adopt(&c.rd, &c.wr)
	return accepted, nil
}

func (s *tcpSocket) Connect(to hooks.SocketAddr) error {
	s.net.lock()
	defer s.net.unlock()
	c := s.conn
	switch {
	case s.hopeless != nil, c != nil && c.state == synSent:
		return syscall.EALREADY
	case s.dialling && c != nil && c.state == open:
		s.dialling = false
		return nil
	case s.dialling:
		err := s.takeError()
		if err == 0 {
			err = syscall.ECONNABORTED
		}
		s.disconnect()
		return err
	case c != nil || s.listens():
		return syscall.EISCONN
	}
	if err := reachable(s.network, s.chosen.Addr(), to.Inet.Addr()); err != nil {
		return err
	}
	if isGroup(to.Inet.Addr()) {
		return syscall.ENETUNREACH
	}
	return s.dial(to.Inet)
}

// reachable returns why a socket on a local address can't send to an address.
func reachable(network string, from, to netip.Addr) error {
	switch {
	case !fits(network, to), to.Is4() && from.Is6() && !from.IsUnspecified():
		return syscall.ENETUNREACH
	case to.Is6() && from.Is4():
		return syscall.EAFNOSUPPORT
	}
	return nil
}

// dial begins a connection. As on Linux, the outcome is never known at once.
func (s *tcpSocket) dial(to netip.AddrPort) error {
	from := s.chosen
	if l := s.listener; l != nil {
		from = netip.AddrPortFrom(from.Addr(), l.port)
	}
	c, err := s.host.startDial(s.network, from, to, s.opts)
	if err != nil && !errors.Is(err, syscall.EHOSTUNREACH) {
		return errnoOf(err)
	}
	s.dialling, s.err = true, 0
	s.dropPort()
	if err != nil {
		s.hopeless = &task{run: s}
		s.net.schedule(s.hopeless, s.net.now()+unreachableAfter)
		return syscall.EINPROGRESS
	}
	if l := s.listener; l != nil {
		l.claim.reach = c.holds.reach
	}
	s.conn = c
	s.adopt(&c.rd, &c.wr)
	c.dial()
	return syscall.EINPROGRESS
}

// disconnect ends a dial. The socket can then be used again.
func (s *tcpSocket) disconnect() {
	if s.hopeless != nil {
		s.net.cancel(s.hopeless)
	}
	if s.conn != nil {
		s.conn.release()
	}
	if l := s.listener; l != nil {
		l.claim.reach = reachOf(s.network, s.chosen.Addr())
	}
	s.conn, s.hopeless, s.dialling = nil, nil, false
}

// due is called when a dial to an address that nobody has fails.
func (s *tcpSocket) due(*Network) {
	s.hopeless, s.err = nil, syscall.EHOSTUNREACH
	s.changed()
}

// unconnected returns what a read or a write without a connection fails with.
func (s *tcpSocket) unconnected(otherwise error) error {
	if s.hopeless != nil {
		return syscall.EAGAIN
	}
	if err := s.takeError(); err != 0 {
		return err
	}
	return otherwise
}

func (s *tcpSocket) Read(b []byte, peek bool) (n, size int, from hooks.SocketAddr, err error) {
	s.net.lock()
	defer s.net.unlock()
	c := s.conn
	switch {
	case c == nil:
		return 0, 0, from, s.unconnected(syscall.ENOTCONN)
	case peek && c.rcv.n > 0:
		return c.rcv.peek(b), c.rcv.n, from, nil
	}
	n, done, err := c.take(b)
	switch {
	case !done:
		return 0, 0, from, syscall.EAGAIN
	case err == io.EOF:
		return 0, 0, from, nil
	}
	return n, n, from, errnoOf(err)
}

func (s *tcpSocket) Queued() (unread, untaken, unsent int) {
	s.net.lock()
	defer s.net.unlock()
	if c := s.conn; c != nil {
		return c.rcv.n, c.snd.n, c.unsent()
	}
	return 0, 0, 0
}

func (s *tcpSocket) Write(b []byte, to hooks.SocketAddr) (int, error) {
	s.net.lock()
	defer s.net.unlock()
	return s.write(b, to.More)
}

func (s *tcpSocket) write(b []byte, more bool) (int, error) {
	c := s.conn
	if c == nil {
		return 0, s.unconnected(syscall.EPIPE)
	}
	if err := c.writeError(); err != nil {
		return 0, errnoOf(err)
	}
	if len(b) == 0 && c.state == open {
		return 0, nil
	}
	c.held.more = more
	if n := c.put(b); n > 0 {
		return n, nil
	}
	return 0, syscall.EAGAIN
}

// Receive implements hooks.Stream.
func (s *tcpSocket) Receive(b []byte, evicted *bool) (int, hooks.Woken, error) {
	s.net.lock()
	defer s.net.unlock()
	for {
		if why := s.expired(&s.rd, evicted); why != hooks.IsReady {
			s.rd.pass() // for others who wait
			return 0, why, nil
		}
		if s.conn == nil {
			if err := s.unconnected(syscall.ENOTCONN); err != syscall.EAGAIN {
				return 0, hooks.IsReady, err
			}
		} else if n, done, err := s.conn.take(b); err == io.EOF {
			return 0, hooks.IsReady, nil
		} else if done {
			return n, hooks.IsReady, errnoOf(err)
		}
		s.rd.wait(s.net)
	}
}

// Send implements hooks.Stream.
func (s *tcpSocket) Send(b []byte, evicted *bool) (int, hooks.Woken, error) {
	s.net.lock()
	defer s.net.unlock()
	if why := s.expired(&s.wr, evicted); why != hooks.IsReady {
		s.wr.pass()
		return 0, why, nil
	}
	n, err := s.write(b, false)
	if err == syscall.EAGAIN {
		s.wr.wait(s.net)
		if s.ready(true, false) {
			s.wr.pass() // another file may share the socket
		}
		return 0, hooks.IsReady, nil
	}
	return n, hooks.IsReady, err
}

// PeerHost implements hooks.Stream.
func (s *tcpSocket) PeerHost() string {
	s.net.mu.Lock() // not lock, since to look must deliver no packet
	defer s.net.mu.Unlock()
	return s.conn.peerHost()
}

func (s *tcpSocket) ClientPort() uint16 {
	s.net.mu.Lock()
	defer s.net.mu.Unlock()
	return s.conn.clientPort()
}

func (s *tcpSocket) Shutdown(read, write bool) error {
	s.net.lock()
	defer s.net.unlock()
	c := s.conn
	switch {
	case s.listens():
		if read { // nobody connects any more, and who waits in Accept hears of it
			l := s.listener
			l.turnAway(l.queue)
			l.queue, l.idle = nil, true
			s.dropPort()
			s.changed()
		}
		return nil
	case s.hopeless != nil, c != nil && c.state == synSent:
		s.disconnect()
		s.err = syscall.ECONNRESET
		s.changed()
		return nil
	case c == nil || c.state >= finished:
		return syscall.ENOTCONN
	}
	s.dialling = false
	if read {
		c.shutRead()
	}
	if write {
		c.shutWrite()
	}
	return nil
}

// Close waits only if SO_LINGER asks for that: until the peer has acknowledged all.
func (s *tcpSocket) Close() {
	n := s.net
	n.lock()
	defer n.unlock()
	s.end()
	if s.hopeless != nil {
		n.cancel(s.hopeless)
	}
	if l := s.listener; l != nil && !l.closed {
		l.shut()
	}
	c := s.conn
	if c == nil || c.closed {
		return
	}
	c.record(trace.Close)
	c.release()
	if !s.opts.on(hooks.Lingers) {
		return
	}
	n.settle()
	c.wr = waitpoint{limited: true, deadline: n.now() + s.opts.span(hooks.LingerTime)}
	for c.state == open && c.unacked <= c.written && !c.wr.expired(n) {
		c.wr.wait(n)
	}
	c.wr.stop(n)
}

func (s *tcpSocket) Local() hooks.SocketAddr {
	s.net.lock()
	defer s.net.unlock()
	switch {
	case s.conn != nil:
		return hooks.SocketAddr{Inet: s.conn.local}
	case s.listener != nil:
		return hooks.SocketAddr{Inet: netip.AddrPortFrom(s.chosen.Addr(), s.listener.port)}
	}
	return hooks.SocketAddr{Inet: s.chosen}
}

func (s *tcpSocket) Peer() (hooks.SocketAddr, bool) {
	s.net.lock()
	defer s.net.unlock()
	if s.conn == nil {
		return hooks.SocketAddr{}, false
	}
	return hooks.SocketAddr{Inet: s.conn.remote}, s.conn.state == open
}

func (s *tcpSocket) takeError() syscall.Errno {
	err := s.err
	s.err = 0
	if c := s.conn; c != nil && c.err != 0 {
		err = c.err
		c.err = 0
	}
	return err
}

func (s *tcpSocket) Set(o hooks.SocketOption, value int64) error {
	s.net.lock()
	defer s.net.unlock()
	c := s.conn
	if o == hooks.OnlyIPv6 {
		if s.listener != nil || c != nil {
			return syscall.EINVAL
		}
		s.network = [...]string{"tcp", "tcp6"}[value]
	}
	s.opts[o] = value
	if c == nil {
		return nil
	}
	switch {
	case o == hooks.NoDelay && value != 0, o == hooks.Cork && value == 0:
		c.push()
	case o == hooks.QuickAck && value != 0 && c.ackOwed && c.state == open:
		c.sendAck()
	}
	c.reconfigure()
	return nil
}

func (s *tcpSocket) Join(netip.Addr, bool) error { return syscall.EPROTO }

// Info implements hooks.Stream.
func (s *tcpSocket) Info() hooks.TCPInfo {
	s.net.lock()
	defer s.net.unlock()
	const (
		established, dialling, finWait1, finWait2   = 1, 2, 4, 5
		closed, closeWait, lastAck, listen, closing = 7, 8, 9, 10, 11
	)
	info := hooks.TCPInfo{State: closed, Segment: s.opts.size(hooks.MaxSegment, 536), RTO: rtoInitial}
	c := s.conn
	switch {
	case s.listens():
		info.State = listen
	case s.hopeless != nil, c != nil && c.state == synSent:
		info.State = dialling
	case c == nil || c.state != open:
	case !c.shut && !c.ended:
		info.State = established
	case !c.shut:
		info.State = closeWait
	case c.ended && c.endedFirst:
		info.State = lastAck
	case c.ended:
		info.State = closing
	case c.unacked > c.written:
		info.State = finWait2
	default:
		info.State = finWait1
	}
	if c != nil {
		info.Retries, info.Retransmitted, info.Segment = c.retries, c.resent, c.packetData()
		info.Window, info.RTO, info.RTT, info.RTTVariance = c.cwnd/info.Segment, c.rto, c.srtt, c.rttvar
	}
	return info
}
