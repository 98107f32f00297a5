package simnet

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// unreachableAfter is how long a machine looks for the owner of an address of its network: three
// times, a second apart (net.ipv4.neigh.default.mcast_solicit and retrans_time_ms).
const unreachableAfter = 3 * time.Second

// dialTCP connects to one address.
func (h *Host) dialTCP(ctx context.Context, network string, to netip.AddrPort) (net.Conn, error) {
	n := h.net
	n.lock()
	defer n.unlock()
	opts := goOptions.clone()
	opts.turn(hooks.OnlyIPv6, network == "tcp6") // as package net does
	c, err := h.startDial(network, netip.AddrPort{}, to, opts)
	if errors.Is(err, syscall.EHOSTUNREACH) {
		if slept := n.sleep(ctx, unreachableAfter); slept != nil {
			return nil, slept
		}
	}
	if err != nil {
		return nil, err
	}
	c.dial()
	for c.state == synSent {
		c.wr.prepare(n)
		n.unlock()
		select {
		case <-c.wr.ch:
		case <-ctx.Done():
		}
		err := ctx.Err() // it may wait for a moment: not under the lock
		n.lock()
		c.wr.waiting--
		if err != nil && c.state == synSent {
			c.vanish()
			return nil, contextError(err)
		}
	}
	switch {
	case c.closed:
		return nil, net.ErrClosed // the machine stopped, or the network did
	case c.state == aborted && c.err != 0 && c.peer == nil:
		return nil, sysError("connect", c.err)
	}
	return c, nil
}

// dial asks for the connection.
func (c *tcpConn) dial() {
	c.record(trace.Dial)
	c.host.heard.Dialled++
	c.noteDial()
	c.firstSent = c.net.now()
	c.dueAt = c.firstSent + c.rto
	c.sendSyn()
	c.net.settle()
}

// startDial makes the dialling end of a connection, from an address that the program has chosen or,
// if from is not valid or has no port, from the next one.
func (h *Host) startDial(network string, from, to netip.AddrPort, opts *options) (*tcpConn, error) {
	n := h.net
	if !h.up || n.closed {
		return nil, sysError("connect", syscall.ENETDOWN)
	}
	if to.Addr().IsUnspecified() {
		to = netip.AddrPortFrom(loopbackOf(to.Addr()), to.Port())
	}
	if to.Port() == 0 {
		return nil, sysError("connect", syscall.ECONNREFUSED)
	}
	dialled := to
	if to = h.forwarded(to); h.isDockerHost(to.Addr()) {
		h.noteAttempt(to.String(), nil)
		return nil, sysError("connect", syscall.ECONNREFUSED)
	}
	h.noteLocalDial(to)
	target, err := h.route(to.Addr())
	if err != nil {
		h.noteAttempt(to.String(), nil)
		h.noteAstray(to.String())
		return nil, err
	}
	h.notePeerPort(peerPort{target, int(to.Port()), to == dialled && target != h && target != h.net.shared})
	if target != h {
		target.listening.asked = withPort(target.listening.asked, to)
	}
	source := h.source(to.Addr())
	if from.IsValid() && !from.Addr().IsUnspecified() {
		source = from.Addr()
	}
	h.endRests()
	usable := func(port uint16) bool {
		id := connID{netip.AddrPortFrom(source, port), to}
		_, rests := h.timeWait[id]
		return !rests && h.conns[id] == nil && len(h.ports[portKey{false, port}]) == 0
	}
	port, ok := from.Port(), true
	if port == 0 {
		port, ok = h.ephemeral(false, usable)
	} else { // bind has checked the port, and Linux ends a TIME-WAIT for such a socket
		ok = h.conns[connID{netip.AddrPortFrom(source, port), to}] == nil
	}
	if !ok {
		return nil, sysError("connect", syscall.EADDRNOTAVAIL)
	}
	c := newConn(h, netip.AddrPortFrom(source, port), to, opts)
	c.network, c.dialer = network, true
	c.stray = c.nameFlows(target)
	c.remember()
	return c, nil
}

// route returns the machine that has an address.
func (h *Host) route(to netip.Addr) (*Host, error) {
	if h.owns(to) {
		return h, nil
	}
	if o := h.net.byAddr[to]; o != nil {
		return o, nil
	}
	if to.Is4() && to.As4()[0] == 10 || to.Is6() && to.As16()[0] == 0xfd {
		return nil, sysError("connect", syscall.EHOSTUNREACH)
	}
	return nil, sysError("connect", syscall.ENETUNREACH)
}

func loopbackOf(a netip.Addr) netip.Addr {
	if a.Is4() {
		return loopback4
	}
	return loopback6
}
