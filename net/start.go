package simnet

import (
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
)

// A start has the attempts to connect that the main goroutine of a new process has made. It tells a program that gives
// up because its database is not up from one that has reached its database, and fails for a reason of its own.
type start struct {
	forMain func() bool
	end     time.Duration   // when the process is no longer new
	served  map[string]bool // the peers that have kept a connection

	// These describe the latest attempt. The peer is "" if there is none, and conn is nil for a look-up.
	peer string
	at   time.Duration
	conn *tcpConn
}

// atOnce is how soon a server hangs up that is not ready, as PostgreSQL does while it recovers.
const atOnce = time.Second

func (in hostInside) WatchStart(lasts time.Duration, forMain func() bool) {
	h := in.h
	h.net.lock()
	defer h.net.unlock()
	h.start = &start{forMain: forMain, end: h.net.now() + lasts, served: make(map[string]bool)}
}

func (in hostInside) TurnedAway() hooks.Rejection {
	h := in.h
	h.net.lock()
	defer h.net.unlock()
	if !h.isStarting() || h.start.served[h.start.peer] {
		return hooks.Rejection{}
	}
	return h.start.rejection()
}

func (h *Host) isStarting() bool { return h.start != nil && h.net.now() < h.start.end }

// rejection returns how the latest attempt has failed, or the zero value.
func (s *start) rejection() hooks.Rejection {
	if s.conn == nil || s.conn.peer == nil {
		return hooks.Rejection{Peer: s.peer}
	}
	if s.conn.dropped && s.conn.droppedAt-s.at < atOnce {
		return hooks.Rejection{Peer: s.peer, Dropped: true}
	}
	return hooks.Rejection{}
}

// noteStartAttempt is called by the goroutine that looks a name up, or dials.
func (h *Host) noteStartAttempt(peer string, c *tcpConn) {
	if !h.isStarting() || !h.start.forMain() {
		return
	}
	s, now := h.start, h.net.now()
	// A client may drop its first connection at once, as when the server has no TLS. That shows nothing.
	if s.rejection().Peer == "" && now-s.at >= atOnce {
		s.served[s.peer] = true
	}
	s.peer = peer
	s.at = now
	s.conn = c
}

// noteFound is called when a look-up has succeeded.
func (h *Host) noteFound(name string) {
	if h.isStarting() && h.start.peer == name {
		h.start.peer = ""
	}
}

// noteConnected is called for a new connection. It may have won against a later one to the peer's other address.
func (c *tcpConn) noteConnected() {
	if h := c.host; h.isStarting() && h.start.peer == h.peerAt(c.remote) {
		h.start.conn = c
	}
}

// noteDropped is called when the peer or a fault ends the connection, which may be nil. That does not count if the
// program has ended it before.
func (c *tcpConn) noteDropped() {
	if c != nil && !c.dropped && !c.closed && !c.shut {
		c.dropped, c.droppedAt = true, c.net.now()
	}
}
