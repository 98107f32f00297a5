package simnet

import (
	"syscall"

	"github.com/terrella-go/terrella/internal/world/hooks"
)

// A unixgramSocket sends datagrams between processes of one machine.
type unixgramSocket struct {
	polled
	conn      *unixgramConn
	calling   *unixgramConn // where the last datagram was to go
	writeShut bool
}

func newUnixgramSocket(h *Host) *unixgramSocket {
	s := &unixgramSocket{conn: h.newUnixgram()}
	s.begin(h, s, linuxOptions.clone())
	s.adopt(&s.conn.rd, nil)
	return s
}

// full reports whether a socket has no room for a datagram of this one, which then hears of new room.
// Only the sender's buffer limits what a socket takes from its own peer.
func (s *unixgramSocket) full(to *unixgramConn) bool {
	if to == nil || to.closed {
		return false
	}
	full := to.queued >= s.opts.size(hooks.WriteBuffer, unixBuffer) || to.peer != s.conn && len(to.queue) >= unixgramQueue
	if full {
		to.senders.add(&s.polled)
	}
	return full
}

func (s *unixgramSocket) events() hooks.Events {
	u := s.conn
	e := hooks.Readable.If(len(u.queue) > 0) | hooks.Writable.If(!s.full(u.peer)) | hooks.Failed.If(u.err != 0)
	if u.readShut {
		e |= hooks.Readable | hooks.PeerEnded | hooks.HungUp.If(s.writeShut)
	}
	return e
}

func (s *unixgramSocket) ready(write, blocking bool) bool {
	u := s.conn
	if write {
		return s.writeShut || !s.full(s.calling)
	}
	return u.closed || u.err != 0 || len(u.queue) > 0 || u.readShut && blocking
}

func (s *unixgramSocket) Bind(at hooks.SocketAddr) error {
	s.net.lock()
	defer s.net.unlock()
	if s.conn.path != "" {
		return syscall.EINVAL
	}
	if err := s.conn.name(at.Path); err != 0 {
		return err
	}
	return nil
}

// find returns the socket at a path.
func (s *unixgramSocket) find(path string) (*unixgramConn, error) {
	switch to := s.host.unixgram[path]; {
	case to != nil:
		return to, nil
	case s.host.unix[path] != nil && !abstract(path):
		return nil, syscall.EPROTOTYPE
	}
	return nil, absentUnix(path)
}

// admitted reports whether a socket takes datagrams of this one: a socket with a peer takes no others.
func (s *unixgramSocket) admitted(to *unixgramConn) bool { return to.peer == nil || to.peer == s.conn }

func (s *unixgramSocket) Connect(to hooks.SocketAddr) error {
	s.net.lock()
	defer s.net.unlock()
	if to.Path == "" {
		s.replacePeer(nil)
		return nil
	}
	peer, err := s.find(to.Path)
	if err != nil {
		return err
	}
	if !s.admitted(peer) {
		return syscall.EPERM
	}
	s.replacePeer(peer)
	return nil
}

// replacePeer gives the socket another peer, or none. What the old one has sent is dropped.
func (s *unixgramSocket) replacePeer(peer *unixgramConn) {
	u := s.conn
	old := u.peer
	u.peer = peer
	if old == nil || old == peer || len(u.queue) == 0 {
		return
	}
	for len(u.queue) > 0 {
		u.next()
	}
	if !old.closed && old.peer == u {
		old.err = syscall.ECONNRESET
		old.rd.announce(hooks.Failed)
	}
}

func (s *unixgramSocket) Read(b []byte, peek bool) (n, size int, from hooks.SocketAddr, err error) {
	s.net.lock()
	defer s.net.unlock()
	u := s.conn
	switch {
	case u.err != 0:
		return 0, 0, from, s.takeError()
	case len(u.queue) == 0:
		return 0, 0, from, syscall.EAGAIN
	}
	m := u.queue[0]
	from.Path, from.Rights = m.from.path, m.rights
	if !peek {
		u.next()
	}
	return copy(b, m.payload), len(m.payload), from, nil
}

func (s *unixgramSocket) Queued() (unread, untaken, unsent int) {
	s.net.lock()
	defer s.net.unlock()
	u := s.conn
	if len(u.queue) > 0 {
		unread = len(u.queue[0].payload)
	}
	if u.peer != nil && !u.peer.closed {
		untaken = u.peer.queued
	}
	return unread, untaken, 0
}

// refusal returns why the socket can send nothing, wherever to.
func (s *unixgramSocket) refusal(size int) error {
	switch {
	case size > s.opts.size(hooks.WriteBuffer, unixBuffer)-unixOverhead:
		return syscall.EMSGSIZE
	case s.conn.err != 0:
		return s.takeError()
	case s.writeShut:
		return syscall.EPIPE
	}
	return nil
}

func (s *unixgramSocket) Write(b []byte, to hooks.SocketAddr) (int, error) {
	s.net.lock()
	defer s.net.unlock()
	target := s.conn.peer
	err := s.refusal(len(b))
	switch {
	case err != nil:
	case to.Path != "":
		target, err = s.find(to.Path)
	case target == nil:
		err = syscall.ENOTCONN
	}
	if err != nil {
		return 0, err
	}
	s.calling = target
	switch {
	case !s.admitted(target) && !target.closed:
		return 0, syscall.EPERM
	case target.closed:
		s.replacePeer(nil)
		return 0, syscall.ECONNREFUSED
	case target.readShut:
		return 0, syscall.EPIPE
	case s.full(target):
		return 0, syscall.EAGAIN
	}
	target.take(b, s.conn, to.Rights)
	return len(b), nil
}

func (s *unixgramSocket) Shutdown(read, write bool) error {
	s.net.lock()
	defer s.net.unlock()
	s.conn.readShut, s.writeShut = s.conn.readShut || read, s.writeShut || write
	s.changed()
	s.rd.wakeAll()
	return nil
}

// Unclaimed returns the open files that were sent to the socket, and that nobody has received.
func (s *unixgramSocket) Unclaimed() (all []any) {
	s.net.lock()
	defer s.net.unlock()
	for _, m := range s.conn.queue {
		all = append(all, m.rights)
	}
	return all
}

func (s *unixgramSocket) Close() {
	s.net.lock()
	defer s.net.unlock()
	s.end()
	if !s.conn.closed {
		s.conn.end()
	}
}

func (s *unixgramSocket) Local() hooks.SocketAddr {
	s.net.lock()
	defer s.net.unlock()
	return hooks.SocketAddr{Path: s.conn.path}
}

func (s *unixgramSocket) Peer() (hooks.SocketAddr, bool) {
	s.net.lock()
	defer s.net.unlock()
	if s.conn.peer == nil {
		return hooks.SocketAddr{}, false
	}
	return hooks.SocketAddr{Path: s.conn.peer.path}, true
}

func (s *unixgramSocket) takeError() syscall.Errno {
	err := s.conn.err
	s.conn.err = 0
	return err
}
