package simnet

import (
	"net"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel/turn"
)

type datagramSocket struct {
	net     *Network
	network string
	addr    net.Addr
	closed  bool
	rd      waitpoint
	limit   waitpoint // has the deadline of writes
}

// LocalAddr returns the socket's address.
func (s *datagramSocket) LocalAddr() net.Addr { return s.addr }

// SetDeadline limits how long reads and writes wait.
func (s *datagramSocket) SetDeadline(t time.Time) error {
	return s.set(func() {
		s.rd.setDeadline(s.net, t)
		s.limit.setDeadline(s.net, t)
	})
}

// SetReadDeadline limits how long reads wait.
func (s *datagramSocket) SetReadDeadline(t time.Time) error {
	return s.set(func() { s.rd.setDeadline(s.net, t) })
}

// SetWriteDeadline limits how long writes wait. Writes after t fail.
func (s *datagramSocket) SetWriteDeadline(t time.Time) error {
	return s.set(func() { s.limit.setDeadline(s.net, t) })
}

// set changes a setting of a socket that is not closed.
func (s *datagramSocket) set(f func()) error {
	turn.Point()
	s.net.lock()
	defer s.net.unlock()
	if s.closed {
		return opError("set", s.network, nil, s.addr, net.ErrClosed)
	}
	f()
	return nil
}
