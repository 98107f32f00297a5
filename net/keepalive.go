package simnet

import (
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
)

// keepAlive detects that the peer of a silent connection is gone.
//
// A probe that is sure to be answered would change nothing and keep a world from ever being idle.
// So no probes are sent while the two machines reach each other. When they don't, the first one is
// sent when the next regular probe would have been.
type keepAlive struct {
	task
	last time.Duration // when something was last received
	sent int           // probes without an answer
	conn *tcpConn
}

func (k *keepAlive) heard(c *tcpConn) {
	k.sent, k.last = 0, c.net.now()
	if k.pos != 0 {
		c.net.schedule(&k.task, k.last+c.opts.span(hooks.KeepAliveIdle))
	}
}

// keepsAlive reports whether the connection probes a silent peer.
func (c *tcpConn) keepsAlive() bool {
	return c.state == open && c.opts.on(hooks.KeepAlive)
}

// watch starts probing if the connection is broken.
func (c *tcpConn) watch(n *Network) {
	c.watchWindow()
	k := &c.keep
	if !c.keepsAlive() || k.pos != 0 || k.sent == 0 && n.intact(c) {
		return
	}
	// Probes so far would have been answered. They would have been sent at multiples of the idle
	// time.
	idle := c.opts.span(hooks.KeepAliveIdle)
	k.last += (n.now() - k.last) / idle * idle
	k.conn, k.run = c, k
	n.schedule(&k.task, k.last+idle)
}

// intact reports whether packets can pass between the two ends, in both directions.
func (n *Network) intact(c *tcpConn) bool {
	if c.peer == nil || c.peer.state >= finished || !c.peer.host.up || c.peer.host.paused || c.forgotten {
		return false
	}
	return n.works(c.out.link) && n.works(c.peer.out.link)
}

func (n *Network) works(l *link) bool {
	why, _ := n.cutOff(l)
	return why == passes && !l.clog.on && l.Loss < 1
}

// due sends a probe, or gives up.
func (k *keepAlive) due(n *Network) {
	c := k.conn
	if !c.keepsAlive() || c.host.paused || k.sent == 0 && n.intact(c) {
		return
	}
	over := k.sent >= int(c.opts[hooks.KeepAliveProbes])
	if limit := c.userTimeout(); limit > 0 { // it takes the place of the count (tcp(7))
		over = k.sent > 0 && n.now()-k.last >= limit
	}
	switch {
	case c.outstanding() || c.persist.closed: // other timers find out
	case over:
		c.reset(syscall.ETIMEDOUT)
		return
	default:
		k.sent++
		c.sendProbe()
	}
	n.schedule(&k.task, n.now()+c.opts.span(hooks.KeepAliveInterval))
}
