package simnet

import (
	"net/netip"
	"reflect"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/trace"
)

func (in networkInside) Waiters() map[uintptr]trace.Socket { return in.n.waiters() }

func (in hostInside) ClientAt(remote netip.AddrPort) string { return in.h.clientAt(remote) }

func (in networkInside) EndHalfOpen() [][2]string { return in.n.endHalfOpen() }

// waiters describes the TCP connections that goroutines wait for, by the addresses of the channels on which they wait.
func (n *Network) waiters() map[uintptr]trace.Socket {
	n.mu.Lock() // not lock, since to look must deliver no packet
	defer n.mu.Unlock()
	all := make(map[uintptr]trace.Socket)
	for _, h := range n.hosts {
		for c := h.newest; c != nil; c = c.older {
			for i, w := range []*waitpoint{&c.rd, &c.wr} {
				if w.socket != nil {
					w = w.socket.point(w.writes)
				}
				if w.waiting == 0 || c.out.link == nil {
					continue
				}
				all[reflect.ValueOf(w.ch).Pointer()] = trace.Socket{
					Peer: c.out.link.to.name, Dialled: c.dialer, Writes: i == 1, Deadline: w.limited,
					Asked: c.asked, AskedAt: c.askedAt, Broken: c.broken(),
				}
			}
		}
	}
	return all
}

// clientAt implements [hooks.Host.ClientAt].
func (h *Host) clientAt(remote netip.AddrPort) string {
	h.net.mu.Lock() // not lock, since to look must deliver no packet
	defer h.net.mu.Unlock()
	for c := h.newest; c != nil; c = c.older {
		if client := c.peer; c.remote == remote && client != nil && client.state == open && !client.shut && c.broken() == "" {
			return client.host.name
		}
	}
	return ""
}

// endHalfOpen implements [hooks.Network.EndHalfOpen].
func (n *Network) endHalfOpen() (ends [][2]string) {
	n.lock()
	defer n.unlock()
	var all []*tcpConn
	for _, h := range n.hosts {
		for c := h.oldest; c != nil; c = c.younger {
			if c.broken() != "" && c.peer != nil && c.peer.host != h {
				all, ends = append(all, c), append(ends, [2]string{h.name, c.peer.host.name})
			}
		}
	}
	for _, c := range all {
		c.reset(syscall.ETIMEDOUT)
	}
	return ends
}

// broken says why nothing will come on a connection that this end takes for open, or returns "".
func (c *tcpConn) broken() string {
	switch {
	case c.state != open:
		return ""
	case c.forgotten:
		return "a firewall has forgotten it"
	case c.peer != nil && c.peer.state == aborted:
		return "the other end is gone"
	}
	return ""
}
