package simnet

import (
	"syscall"
	"time"
)

// A persistTimer probes a window that is closed (RFC 9293, 3.8.6.1). The connection lasts for as
// long as probes are answered.
//
// As with keep-alive, a probe is left out if it is sure to be answered and to bring no news.
type persistTimer struct {
	task
	conn       *tcpConn
	closed     bool          // data waits, and the peer has no room
	since      time.Duration // when that began
	unanswered int           // probes
}

// watchWindow starts or stops the probing of the peer's window.
func (c *tcpConn) watchWindow() {
	t, n := &c.persist, c.net
	if c.state != open || c.next >= c.written || c.next < c.limit || c.outstanding() {
		if t.closed {
			t.closed, t.unanswered = false, 0
			n.cancel(&t.task)
		}
		return
	}
	if !t.closed {
		t.closed, t.since = true, n.now()
	}
	if t.pos != 0 || c.userTimeout() == 0 && n.intact(c) && c.peer.granted <= c.limit {
		return
	}
	t.conn, t.run = c, t
	n.schedule(&t.task, t.next(n.now()))
}

// next returns when the next probe is due. The gaps double, up to a limit.
func (t *persistTimer) next(now time.Duration) time.Duration {
	gap := t.conn.timeout()
	at := t.since + gap
	for at <= now && gap < rtoMax {
		gap = min(2*gap, rtoMax)
		at += gap
	}
	if at <= now {
		at += ((now-at)/gap + 1) * gap
	}
	if limit := t.conn.userTimeout(); limit > 0 && t.deadline(limit) > now {
		at = min(at, t.deadline(limit))
	}
	return at
}

// deadline returns when TCP_USER_TIMEOUT ends the connection. It counts from the first probe,
// whether or not probes are answered (tcp(7)).
func (t *persistTimer) deadline(limit time.Duration) time.Duration {
	return t.since + t.conn.timeout() + limit
}

// due sends a probe, or gives up.
func (t *persistTimer) due(n *Network) {
	c := t.conn
	if c.host.paused {
		return // Resume looks at all connections
	}
	if limit := c.userTimeout(); t.unanswered >= windowProbes || limit > 0 && n.now() >= t.deadline(limit) {
		c.abort(syscall.ETIMEDOUT)
		return
	}
	t.unanswered++
	c.sendProbe()
	c.watchWindow()
}
