package simnet

import (
	"net"
	"net/netip"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
)

// ReadFrom waits for a datagram; what does not fit b is cut off.
func (u *udpConn) ReadFrom(b []byte) (int, net.Addr, error) {
	got, from, err := u.ReadFromUDPAddrPort(b)
	if err != nil {
		return got, nil, err
	}
	return got, net.UDPAddrFromAddrPort(from), nil
}

// ReadFromUDPAddrPort is ReadFrom without an allocation.
func (u *udpConn) ReadFromUDPAddrPort(b []byte) (got int, _ netip.AddrPort, _ error) {
	defer func() { u.site().Received(b[:got]) }()
	turn.Point()
	u.net.lock()
	defer u.net.unlock()
	got, from, err := u.receive(b)
	if err != nil {
		return 0, netip.AddrPort{}, u.error("read", err)
	}
	return got, from, nil
}

// Read waits for a datagram, from the peer if there is one.
func (u *udpConn) Read(b []byte) (int, error) {
	if len(b) == 0 {
		return 0, nil // as package net, which does not look whether there is one
	}
	got, _, err := u.ReadFromUDPAddrPort(b)
	return got, err
}

// WriteTo sends b as one datagram.
func (u *udpConn) WriteTo(b []byte, addr net.Addr) (int, error) {
	to, ok := addr.(*net.UDPAddr)
	if !ok || to == nil {
		return 0, opError("write", u.network, u.addr, addr, syscall.EINVAL)
	}
	return u.writeTo(b, to.AddrPort(), addr)
}

// WriteToUDPAddrPort is WriteTo without an allocation.
func (u *udpConn) WriteToUDPAddrPort(b []byte, addr netip.AddrPort) (int, error) {
	return u.writeTo(b, addr, nil)
}

func (u *udpConn) writeTo(b []byte, to netip.AddrPort, addr net.Addr) (int, error) {
	if end := u.site().Sends(b); end != nil {
		defer end()
	}
	turn.Point()
	u.net.lock()
	defer u.net.unlock()
	var err error
	switch {
	case u.closed:
		err = net.ErrClosed
	case u.remote.IsValid():
		err = net.ErrWriteToConnected
	default:
		err = u.sendTo(b, to, header{})
	}
	if err != nil {
		if addr == nil {
			addr = net.UDPAddrFromAddrPort(to)
		}
		return 0, opError("write", u.network, u.addr, addr, err)
	}
	return len(b), nil
}

// Write sends b as one datagram to the peer.
func (u *udpConn) Write(b []byte) (int, error) {
	if end := u.site().Sends(b); end != nil {
		defer end()
	}
	turn.Point()
	u.net.lock()
	defer u.net.unlock()
	var err error
	switch {
	case u.closed:
		err = net.ErrClosed
	case !u.remote.IsValid():
		err = sysError("write", syscall.EDESTADDRREQ)
	default:
		err = u.sendTo(b, u.remote, header{})
	}
	if err != nil {
		return 0, u.error("write", err)
	}
	return len(b), nil
}

// Close closes the socket. What has not been read is gone.
func (u *udpConn) Close() error {
	turn.Point()
	u.net.lock()
	defer u.net.unlock()
	if u.closed {
		return u.error("close", net.ErrClosed)
	}
	u.shut()
	return nil
}

// RemoteAddr returns the peer's address, nil if there is none.
func (u *udpConn) RemoteAddr() net.Addr {
	if u.raddr == nil {
		return nil
	}
	return u.raddr
}

// SetReadBuffer sets how many bytes may wait to be read. Each datagram counts as 256 more.
func (u *udpConn) SetReadBuffer(bytes int) error {
	return u.set(func() { u.opts[hooks.ReadBuffer] = int64(max(1, bytes)) })
}

// SetWriteBuffer has no effect: datagrams wait in the link's queue, if at all.
func (u *udpConn) SetWriteBuffer(int) error { return u.set(func() {}) }

// error wraps an error with the socket's addresses. An absent peer has to be a nil interface in it.
func (u *udpConn) error(op string, err error) error {
	return opError(op, u.network, u.addr, u.RemoteAddr(), err)
}
