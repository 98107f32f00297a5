package simnet

import "github.com/terrella-go/terrella/internal/world/hooks/site"

// site returns the connection as faults are aimed at it.
func (c *tcpConn) site() site.Socket {
	return site.Socket{Aim: c.net.aim, Stream: peerOf{c}, Latest: &c.latest, Accepted: !c.dialer}
}

func (u *udpConn) site() site.Socket { return site.Socket{Aim: u.net.aim} }

// A peerOf implements site.Stream.
type peerOf struct{ conn *tcpConn }

func (p peerOf) PeerHost() string {
	p.conn.net.mu.Lock() // not lock, since to look must deliver no packet
	defer p.conn.net.mu.Unlock()
	return p.conn.peerHost()
}

func (p peerOf) ClientPort() uint16 {
	p.conn.net.mu.Lock()
	defer p.conn.net.mu.Unlock()
	return p.conn.clientPort()
}

// peerHost returns the name of the host at the other end, or "". The connection may be nil.
func (c *tcpConn) peerHost() string {
	if c == nil || c.out.link == nil {
		return ""
	}
	return c.out.link.to.name
}

// clientPort returns the port of the end that has dialled, or 0. The connection may be nil.
func (c *tcpConn) clientPort() uint16 {
	switch {
	case c == nil:
		return 0
	case c.dialer:
		return c.local.Port()
	}
	return c.remote.Port()
}
