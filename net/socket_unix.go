package simnet

import (
	"io"
	"net"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/hooks"
)

// A unixSocket becomes a listener or a connection between processes of one machine, or is an end of
// a pipe.
type unixSocket struct {
	polled
	packets  bool
	path     string        // that it is bound to
	listener *unixListener // holds the path; idle unless the socket listens
	conn     *unixConn
	calling  *unixListener // whose queue was full at the last Connect
}

func newUnixSocket(h *Host, c *unixConn, packets bool) *unixSocket {
	s := &unixSocket{conn: c, packets: packets}
	s.begin(h, s, linuxOptions.clone())
	if c != nil {
		s.adopt(&c.rd, &c.wr)
	}
	return s
}

func (s *unixSocket) listens() bool { return s.listener != nil && !s.listener.idle }

func (s *unixSocket) events() hooks.Events {
	c := s.conn
	switch {
	case s.listens() && s.listener.closed:
		return hooks.Readable | hooks.PeerEnded
	case s.listens():
		return hooks.Readable.If(len(s.listener.queue) > 0)
	case c == nil:
		return hooks.Writable | hooks.HungUp
	}
	e := hooks.Readable.If(c.pending()) | hooks.Writable.If(c.writable()) | hooks.Failed.If(c.broken)
	if c.peer.shut || c.readShut {
		e |= hooks.Readable | hooks.PeerEnded | hooks.HungUp.If(s.writeShut())
	}
	return e
}

func (s *unixSocket) writeShut() bool {
	return s.conn.shut || s.conn.peer.closed || s.conn.peer.readShut
}

func (s *unixSocket) ready(write, _ bool) bool {
	if l := s.calling; write && s.conn == nil && l != nil && !l.closed && len(l.queue) >= l.backlog {
		l.callers.add(&s.polled)
		return false
	}
	e := s.events()
	if write {
		return e&hooks.Writable != 0 || s.conn != nil && s.writeShut()
	}
	return e&(hooks.Readable|hooks.HungUp) != 0
}

func (s *unixSocket) Bind(at hooks.SocketAddr) error {
	s.net.lock()
	defer s.net.unlock()
	if s.path != "" {
		return syscall.EINVAL
	}
	l, err := s.host.openUnix(at.Path, s.packets)
	if err != 0 {
		return err
	}
	l.idle = true
	s.adopt(&l.rd, nil)
	s.path, s.listener = at.Path, l
	s.introduce()
	return nil
}

// introduce tells the peer the socket's name, if it has both.
func (s *unixSocket) introduce() {
	if c := s.conn; c != nil && s.path != "" {
		own := &net.UnixAddr{Name: s.path, Net: "unix"}
		c.laddr, c.peer.raddr = own, own
	}
}

func (s *unixSocket) Listen(backlog int) error {
	s.net.lock()
	defer s.net.unlock()
	l := s.listener
	if l == nil || s.conn != nil {
		return syscall.EINVAL
	}
	l.idle, l.backlog = false, queueFor(backlog)
	l.callers.wake()
	return nil
}

func (s *unixSocket) Accept() (hooks.Socket, error) {
	s.net.lock()
	defer s.net.unlock()
	l := s.listener
	switch {
	case !s.listens() || l.closed:
		return nil, syscall.EINVAL
	case len(l.queue) == 0:
		return nil, syscall.EAGAIN
	}
	accepted := newUnixSocket(s.host, l.next().(*unixConn), s.packets)
	accepted.path = s.path
	l.callers.wake()
	return accepted, nil
}

func (s *unixSocket) Connect(to hooks.SocketAddr) error {
	s.net.lock()
	defer s.net.unlock()
	l, err := s.host.findUnix(to.Path, s.packets)
	s.calling = l
	switch {
	case err != 0:
		return err
	case s.conn != nil:
		return syscall.EISCONN
	case s.listens():
		return syscall.EINVAL
	}
	c := l.connect()
	c.room = s.opts.size(hooks.WriteBuffer, unixBuffer)
	s.conn = c
	s.adopt(&c.rd, &c.wr)
	s.introduce()
	return nil
}

func (s *unixSocket) Read(b []byte, peek bool) (n, size int, from hooks.SocketAddr, err error) {
	s.net.lock()
	defer s.net.unlock()
	c := s.conn
	switch {
	case c == nil && s.packets:
		return 0, 0, from, syscall.ENOTCONN
	case c == nil:
		return 0, 0, from, syscall.EINVAL
	case s.packets && c.broken: // before the messages that wait
		return 0, 0, from, s.takeError()
	case c.pending():
		size, from.Path = c.front(), c.raddr.(*net.UnixAddr).Name
		if peek {
			n = c.rcv.peek(b[:min(len(b), size)])
			from.Rights = c.rightsBefore(c.taken + n)
			return n, size, from, nil
		}
	}
	n, done, err := c.take(b)
	switch {
	case !done:
		return 0, 0, from, syscall.EAGAIN
	case err == io.EOF:
		return 0, 0, from, nil
	}
	if from.Rights = c.rightsBefore(c.taken); from.Rights != nil {
		c.rights = c.rights[1:]
	}
	if !s.packets {
		size = n
	}
	return n, size, from, errnoOf(err)
}

func (s *unixSocket) Queued() (unread, untaken, unsent int) {
	s.net.lock()
	defer s.net.unlock()
	if c := s.conn; c != nil {
		return c.rcv.n, c.peer.rcv.n, 0
	}
	return 0, 0, 0
}

func (s *unixSocket) Write(b []byte, to hooks.SocketAddr) (int, error) {
	s.net.lock()
	defer s.net.unlock()
	c := s.conn
	switch {
	case c == nil:
		return 0, syscall.ENOTCONN
	case s.packets && c.broken:
		return 0, s.takeError()
	case s.packets && len(b) > c.room-unixOverhead:
		return 0, syscall.EMSGSIZE
	case s.writeShut():
		return 0, errnoOf(c.writeError())
	}
	n, at := len(b), c.peer.taken+c.peer.rcv.n
	switch {
	case s.packets:
		if !c.putMessage(b) {
			return 0, syscall.EAGAIN
		}
	case n == 0:
		return 0, nil
	default:
		if n = c.put(b); n == 0 {
			return 0, syscall.EAGAIN
		}
	}
	if to.Rights != nil {
		c.peer.rights = append(c.peer.rights, unixRights{at, at + n, to.Rights})
	}
	return n, nil
}

// unixOverhead is how much smaller than the sender's buffer a message has to be.
const unixOverhead = 32

func (s *unixSocket) Shutdown(read, write bool) error {
	s.net.lock()
	defer s.net.unlock()
	if s.conn == nil {
		if read && s.listens() && !s.listener.closed {
			s.listener.shut()
			s.changed()
		}
		return nil
	}
	if write {
		s.conn.shutWrite()
	}
	if read {
		s.conn.shutRead()
	}
	return nil
}

// Unclaimed returns the open files that were sent to the socket, and that nobody has received.
func (s *unixSocket) Unclaimed() (all []any) {
	s.net.lock()
	defer s.net.unlock()
	if s.conn != nil {
		for _, r := range s.conn.rights {
			all = append(all, r.files)
		}
	}
	return all
}

func (s *unixSocket) Close() {
	s.net.lock()
	defer s.net.unlock()
	s.end()
	if s.listener != nil && !s.listener.closed {
		s.listener.shut()
	}
	if s.conn != nil && !s.conn.closed {
		s.conn.end()
	}
}

func (s *unixSocket) Local() hooks.SocketAddr {
	s.net.lock()
	defer s.net.unlock()
	return hooks.SocketAddr{Path: s.path}
}

func (s *unixSocket) Peer() (hooks.SocketAddr, bool) {
	s.net.lock()
	defer s.net.unlock()
	if s.conn == nil {
		return hooks.SocketAddr{}, false
	}
	return hooks.SocketAddr{Path: s.conn.raddr.(*net.UnixAddr).Name}, true
}

func (s *unixSocket) takeError() syscall.Errno {
	if s.conn == nil || !s.conn.broken {
		return 0
	}
	s.conn.broken = false
	return syscall.ECONNRESET
}

func (s *unixSocket) Set(o hooks.SocketOption, value int64) error {
	s.net.lock()
	defer s.net.unlock()
	s.opts[o] = value
	if o == hooks.WriteBuffer && s.conn != nil {
		s.conn.room = int(value)
		s.conn.wr.signal()
	}
	return nil
}
