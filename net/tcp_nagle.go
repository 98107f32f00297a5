package simnet

import "github.com/terrella-go/terrella/internal/world/hooks"

// smallSegments is what a connection needs to hold back data that does not fill a segment.
type smallSegments struct {
	task // ends the wait of TCP_CORK and MSG_MORE
	conn *tcpConn
	last uint64 // where the last small segment ends
	more bool   // the last write had MSG_MORE
	push bool   // what waits is sent now
}

// holdBack returns how many of the next length bytes have to wait for more. Without TCP_NODELAY
// only one small segment is under way at a time: Nagle's algorithm in Minshall's form, as on Linux.
func (c *tcpConn) holdBack(length uint64) uint64 {
	s := &c.held
	corked := s.more || c.opts.on(hooks.Cork)
	end := c.next + length
	if !corked && c.opts.on(hooks.NoDelay) || s.push || c.shut || end < c.written || c.next < c.most {
		return 0
	}
	small := length % uint64(c.packetData())
	switch {
	case small == 0:
	case corked:
		if s.pos == 0 {
			s.conn, s.run = c, s
			c.net.schedule(&s.task, c.net.now()+corkTime)
		}
	case s.last <= c.unacked:
		s.last = end
		return 0
	}
	return small
}

// push sends what was held back.
func (c *tcpConn) push() {
	c.net.cancel(&c.held.task)
	c.held.more, c.held.push = false, true
	c.output()
	c.held.push = false
}

func (s *smallSegments) due(*Network) { s.conn.push() }
