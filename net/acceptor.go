package simnet

import (
	"net"
	"os"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel/turn"
)

// An acceptor is what listeners have in common: the queue of connections that wait to be accepted.
type acceptor struct {
	net     *Network
	network string
	addr    net.Addr
	queue   []accepted
	closed  bool
	rd      waitpoint
}

// accepted is a connection that is told when it has left the queue, or when nobody will accept it.
type accepted interface {
	net.Conn
	wasAccepted()
	refuse()
}

// offer puts a connection in the queue.
func (a *acceptor) offer(c accepted) {
	a.queue = append(a.queue, c)
	a.rd.signal()
}

// Accept waits for the next connection.
func (a *acceptor) Accept() (net.Conn, error) {
	turn.Point()
	n := a.net
	n.lock()
	defer n.unlock()
	for {
		switch {
		case a.closed:
			a.rd.signal()
			return nil, a.error("accept", net.ErrClosed)
		case a.rd.expired(n):
			a.rd.signal()
			return nil, a.error("accept", os.ErrDeadlineExceeded)
		case len(a.queue) > 0:
			return a.next(), nil
		}
		a.rd.wait(n)
	}
}

// next takes the first connection out of the queue, which has one.
func (a *acceptor) next() accepted {
	c := a.queue[0]
	if a.queue = a.queue[1:]; len(a.queue) > 0 {
		a.rd.pass()
	}
	c.wasAccepted()
	return c
}

// Addr returns the address that the listener is bound to.
func (a *acceptor) Addr() net.Addr { return a.addr }

// SetDeadline limits how long Accept waits.
func (a *acceptor) SetDeadline(t time.Time) error {
	turn.Point()
	a.net.lock()
	defer a.net.unlock()
	if a.closed {
		return a.error("set", net.ErrClosed)
	}
	a.rd.setDeadline(a.net, t)
	return nil
}

// close calls f if the listener is not closed.
func (a *acceptor) close(f func()) error {
	turn.Point()
	a.net.lock()
	defer a.net.unlock()
	if a.closed {
		return a.error("close", net.ErrClosed)
	}
	f()
	return nil
}

// end closes the queue and returns the connections that nobody will accept.
func (a *acceptor) end() (left []accepted) {
	a.closed = true
	left, a.queue = a.queue, nil
	a.rd.stop(a.net)
	return left
}

func (a *acceptor) error(op string, err error) error {
	return opError(op, a.network, nil, a.addr, err)
}

// queueFor returns how many connections may wait after listen. Linux takes one more than it was asked
// for.
func queueFor(backlog int) int {
	if backlog < 0 || backlog >= mostBacklog {
		return mostBacklog
	}
	return backlog + 1
}
