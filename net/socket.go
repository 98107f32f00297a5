package simnet

import (
	"errors"
	"net/netip"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
)

// The sockets in the files socket*.go are what a simulated machine's kernel has for the sockets of
// programs that use packages net and syscall. They stand on the same connections as those that Host
// returns, but never wait.

func (in hostInside) NewSocket(kind hooks.SocketKind) hooks.Socket {
	h := in.h
	switch kind {
	case hooks.TCP4, hooks.TCP6, hooks.TCP:
		return newTCPSocket(h, networks[kind], linuxOptions.clone())
	case hooks.UDP4, hooks.UDP6, hooks.UDP:
		s := &udpSocket{network: networks[kind]}
		s.begin(h, s, linuxOptions.clone())
		return s
	case hooks.UnixStream, hooks.UnixPacket:
		return newUnixSocket(h, nil, kind == hooks.UnixPacket)
	}
	return newUnixgramSocket(h)
}

func (in hostInside) Reaches(to netip.Addr) bool {
	h := in.h
	h.net.lock()
	defer h.net.unlock()
	_, err := h.route(to)
	return err == nil || h.net.assigned(to) || to.IsUnspecified() || isGroup(to)
}

func (in hostInside) Serves(at netip.AddrPort) (found bool, others []string) {
	h := in.h
	h.net.lock()
	defer h.net.unlock()
	if h.serves(at) || h.forwarded(at) != at {
		return true, nil
	}
	for _, o := range h.net.hosts {
		if o.serves(at) {
			others = append(others, o.name)
		}
	}
	return false, others
}

func (in hostInside) Share() { h := in.h; h.net.shared = h }

func (in hostInside) SocketPair(kind hooks.SocketKind) (a, b hooks.Socket) {
	h := in.h
	h.net.lock()
	defer h.net.unlock()
	if kind == hooks.UnixDatagram {
		one, other := newUnixgramSocket(h), newUnixgramSocket(h)
		one.conn.peer, other.conn.peer = other.conn, one.conn
		return one, other
	}
	packets := kind == hooks.UnixPacket
	one, other := h.unixPair("", unixBuffer, packets)
	return newUnixSocket(h, one, packets), newUnixSocket(h, other, packets)
}

func (in hostInside) Pipe(size, atomic int) (reader, writer hooks.Socket) {
	h := in.h
	h.net.lock()
	defer h.net.unlock()
	one, other := h.unixPair("", size, false)
	other.atomic = atomic
	return newUnixSocket(h, one, false), newUnixSocket(h, other, false)
}

// networks are the kinds of sockets as package net calls them.
var networks = map[hooks.SocketKind]string{
	hooks.TCP4: "tcp4", hooks.TCP6: "tcp6", hooks.TCP: "tcp",
	hooks.UDP4: "udp4", hooks.UDP6: "udp6", hooks.UDP: "udp",
}

// polled is what all sockets have: a host, settings, and goroutines that wait. It also answers the calls
// for which a kind of socket has no method of its own.
type polled struct {
	host   *Host
	net    *Network
	state  socketState
	opts   *options
	gone   bool // the socket was closed
	rd, wr waitpoint
	watch  func(hooks.Events) // may be nil
}

// A socketState is what polled asks a socket, with the network locked.
type socketState interface {
	events() hooks.Events
	// ready reports whether a read, or a write, would not wait. Blocking is true for a system call
	// that waits, and false for Go's poller.
	ready(write, blocking bool) bool
	// takeError returns the error that waits to be told, and forgets it.
	takeError() syscall.Errno
}

func (p *polled) begin(h *Host, state socketState, opts *options) {
	*p = polled{host: h, net: h.net, state: state, opts: opts}
}

func (p *polled) Listen(int) error              { return syscall.EOPNOTSUPP }
func (p *polled) Accept() (hooks.Socket, error) { return nil, syscall.EOPNOTSUPP }
func (p *polled) Join(netip.Addr, bool) error   { return syscall.EOPNOTSUPP }

func (p *polled) Set(o hooks.SocketOption, value int64) error {
	p.net.lock()
	defer p.net.unlock()
	p.opts[o] = value
	return nil
}

func (p *polled) TakeError() syscall.Errno {
	p.net.lock()
	defer p.net.unlock()
	return p.state.takeError()
}

func (p *polled) point(write bool) *waitpoint {
	if write {
		return &p.wr
	}
	return &p.rd
}

// adopt has the signals of a connection or a listener reach the socket. Either may be nil.
func (p *polled) adopt(rd, wr *waitpoint) {
	if rd != nil {
		rd.socket = p
	}
	if wr != nil {
		wr.socket, wr.writes = p, true
	}
}

// changed tells of a change of state, which concerns all who wait or watch.
func (p *polled) changed() {
	if p.watch != nil {
		p.watch(hooks.AnyEvent)
	}
	p.rd.pass()
	p.wr.pass()
}

// end marks the socket as closed.
func (p *polled) end() {
	p.gone = true
	p.rd.stop(p.net)
	p.wr.stop(p.net)
}

func (p *polled) Events() hooks.Events {
	p.net.lock()
	defer p.net.unlock()
	return p.state.events()
}

func (p *polled) Option(o hooks.SocketOption) int64 {
	p.net.lock()
	defer p.net.unlock()
	return p.opts[o]
}

func (p *polled) Wait(write bool, evicted *bool) hooks.Woken {
	p.net.lock()
	defer p.net.unlock()
	w := p.point(write)
	for {
		if why := p.expired(w, evicted); why != hooks.IsReady || p.state.ready(write, evicted == nil) {
			w.pass() // for others who wait
			return why
		}
		w.wait(p.net)
	}
}

func (p *polled) Ready(write bool) bool {
	p.net.lock()
	defer p.net.unlock()
	return p.state.ready(write, true)
}

func (p *polled) expired(w *waitpoint, evicted *bool) hooks.Woken {
	switch {
	case p.gone, evicted != nil && *evicted:
		return hooks.IsClosed
	case evicted != nil && w.expired(p.net):
		return hooks.IsLate
	}
	return hooks.IsReady
}

func (p *polled) Expired(write bool, evicted *bool) hooks.Woken {
	p.net.lock()
	defer p.net.unlock()
	return p.expired(p.point(write), evicted)
}

func (p *polled) SetDeadline(t time.Time, read, write bool) {
	p.net.lock()
	defer p.net.unlock()
	if read {
		p.point(false).setDeadline(p.net, t)
	}
	if write {
		p.point(true).setDeadline(p.net, t)
	}
}

func (p *polled) Evict(evicted *bool) {
	p.net.lock()
	defer p.net.unlock()
	*evicted = true
	p.point(false).wakeAll()
	p.point(true).wakeAll()
}

func (p *polled) Watch(f func(hooks.Events)) {
	p.net.lock()
	defer p.net.unlock()
	p.watch = f
}

// errnoOf returns the errno in an error of this package.
func errnoOf(err error) error {
	if err == nil {
		return nil
	}
	var errno syscall.Errno
	if errors.As(err, &errno) {
		return errno
	}
	return syscall.EIO
}

// fits reports whether an address is of the families of a network such as "tcp4".
func fits(network string, a netip.Addr) bool {
	four, six := families(network)
	return a.Is4() && four || a.Is6() && six
}
