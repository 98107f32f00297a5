package simnet

import (
	"errors"
	"net"
	"os"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/kernel/turn"
)

// unixgramQueue is how many datagrams a socket holds. Linux's net.unix.max_dgram_qlen, 10, counts
// those after the first.
const unixgramQueue = 11

// A unixgramConn is a datagram socket at a path of its host. No datagram is lost: senders wait
// while the queue is full.
type unixgramConn struct {
	datagramSocket
	host  *Host
	path  string
	queue []unixgram
	wr    waitpoint // of senders to this socket

	// Of the sockets of programs.
	peer     *unixgramConn
	senders  waitlist
	queued   int           // bytes
	err      syscall.Errno // to report once
	readShut bool
}

type unixgram struct {
	payload []byte
	from    *unixgramConn
	rights  any
}

func (h *Host) listenUnixgram(path string) (net.PacketConn, error) {
	addr := &net.UnixAddr{Name: path, Net: "unixgram"}
	h.net.lock()
	defer h.net.unlock()
	u, err := h.openUnixgram(path)
	if err != 0 {
		return nil, opError("listen", "unixgram", nil, addr, sysError("bind", err))
	}
	return u, nil
}

// openUnixgram is listenUnixgram with the network locked.
func (h *Host) openUnixgram(path string) (*unixgramConn, syscall.Errno) {
	if !h.up || h.net.closed {
		return nil, syscall.ENETDOWN
	}
	u := h.newUnixgram()
	if path != "" {
		return u, u.name(path)
	}
	return u, 0
}

func (h *Host) newUnixgram() *unixgramConn {
	u := &unixgramConn{host: h}
	u.net, u.network, u.addr = h.net, "unixgram", &net.UnixAddr{Net: "unixgram"}
	return u
}

// name gives the socket its path.
func (u *unixgramConn) name(path string) syscall.Errno {
	h := u.host
	if h.unix[path] != nil && !abstract(path) || h.unixgram[path] != nil {
		return syscall.EADDRINUSE
	}
	u.path, u.addr = path, &net.UnixAddr{Name: path, Net: "unixgram"}
	h.unixgram[path] = u
	return 0
}

// next takes the first datagram out of the queue.
func (u *unixgramConn) next() unixgram {
	m := u.queue[0]
	u.queue, u.queued = u.queue[1:], u.queued-len(m.payload)-messageCost
	if len(u.queue) > 0 {
		u.rd.pass()
	}
	u.wr.signal()
	u.senders.wake()
	return m
}

// ReadFrom waits for a datagram. What does not fit b is cut off.
func (u *unixgramConn) ReadFrom(b []byte) (int, net.Addr, error) {
	turn.Point()
	n := u.net
	n.lock()
	defer n.unlock()
	for {
		switch {
		case u.closed:
			u.rd.signal()
			return 0, nil, u.error("read", nil, net.ErrClosed)
		case u.rd.expired(n):
			u.rd.signal()
			return 0, nil, u.error("read", nil, os.ErrDeadlineExceeded)
		case len(u.queue) > 0:
			m := u.next()
			return copy(b, m.payload), m.from.addr, nil
		}
		u.rd.wait(n)
	}
}

// WriteTo sends b as one datagram. It waits while the receiver's queue is full.
func (u *unixgramConn) WriteTo(b []byte, addr net.Addr) (int, error) {
	turn.Point()
	to, ok := addr.(*net.UnixAddr)
	if !ok || to == nil || to.Net != "unixgram" {
		return 0, u.error("write", addr, syscall.EINVAL)
	}
	n := u.net
	n.lock()
	defer n.unlock()
	for {
		target := u.host.unixgram[to.Name]
		switch {
		case u.closed:
			u.limit.signal()
			return 0, u.error("write", addr, net.ErrClosed)
		case u.limit.expired(n):
			u.limit.signal()
			return 0, u.error("write", addr, os.ErrDeadlineExceeded)
		case target == nil && u.host.unix[to.Name] != nil:
			return 0, u.error("write", addr, sysError("sendto", syscall.EPROTOTYPE))
		case target == nil:
			return 0, u.error("write", addr, sysError("sendto", syscall.ENOENT))
		case len(target.queue) < unixgramQueue:
			target.take(b, u, nil)
			return len(b), nil
		}
		u.waitForRoom(target)
	}
}

// take adds a datagram to the queue, which has room.
func (u *unixgramConn) take(b []byte, from *unixgramConn, rights any) {
	u.queue = append(u.queue, unixgram{append([]byte(nil), b...), from, rights})
	u.queued += len(b) + messageCost
	u.rd.signal()
	if len(u.queue) < unixgramQueue {
		u.wr.signal()
	}
}

// waitForRoom waits until the target may have room or this socket's write deadline has passed.
func (u *unixgramConn) waitForRoom(target *unixgramConn) {
	n := u.net
	target.wr.prepare(n)
	u.limit.prepare(n)
	room, late := target.wr.ch, u.limit.ch
	n.unlock()
	select {
	case <-room:
	case <-late:
	}
	n.lock()
	target.wr.waiting--
	u.limit.waiting--
	if target.closed {
		target.wr.signal()
	}
}

// Close closes the socket and frees its path.
func (u *unixgramConn) Close() error {
	turn.Point()
	u.net.lock()
	defer u.net.unlock()
	if u.closed {
		return u.error("close", nil, net.ErrClosed)
	}
	u.end()
	return nil
}

func (u *unixgramConn) end() {
	u.closed = true
	if u.host.unixgram[u.path] == u {
		delete(u.host.unixgram, u.path)
	}
	u.queue = nil
	u.rd.stop(u.net)
	u.limit.stop(u.net)
	u.wr.signal()
	u.senders.wake()
}

func (u *unixgramConn) error(op string, addr net.Addr, err error) error {
	return opError(op, "unixgram", u.addr, addr, err)
}

// A unixgramPeer sends to one path.
type unixgramPeer struct {
	*unixgramConn
	to *net.UnixAddr
}

// dialUnixgram opens a nameless socket that sends to a path.
func (h *Host) dialUnixgram(path string) (net.Conn, error) {
	to := &net.UnixAddr{Name: path, Net: "unixgram"}
	h.net.lock()
	defer h.net.unlock()
	var u *unixgramConn
	var err syscall.Errno
	switch {
	case h.unix[path] != nil:
		err = syscall.EPROTOTYPE
	case h.unixgram[path] == nil:
		err = absentUnix(path)
	default:
		u, err = h.openUnixgram("")
	}
	if err != 0 {
		return nil, opError("dial", "unixgram", nil, to, sysError("connect", err))
	}
	return &unixgramPeer{u, to}, nil
}

// RemoteAddr returns where the socket sends to.
func (p *unixgramPeer) RemoteAddr() net.Addr { return p.to }

// Read waits for a datagram.
func (p *unixgramPeer) Read(b []byte) (int, error) {
	n, _, err := p.ReadFrom(b)
	return n, err
}

// Write sends b as one datagram.
func (p *unixgramPeer) Write(b []byte) (int, error) {
	n, err := p.WriteTo(b, p.to)
	if errors.Is(err, syscall.ENOENT) { // the socket was there once
		err = p.error("write", p.to, sysError("write", syscall.ECONNREFUSED))
	}
	return n, err
}
