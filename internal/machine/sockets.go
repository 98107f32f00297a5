//go:build linux

package machine

import (
	"fmt"
	"io/fs"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/hooks"
)

type socket struct {
	hooks.Socket
	p      *Process
	family int
	kind   int    // SOCK_STREAM or SOCK_DGRAM
	name   string // of a Unix socket with a file: see unixNames
	inode  uint64 // of that file
}

func (p *Process) newSocket(s hooks.Socket, family, kind int) *socket {
	if stream, ok := s.(hooks.Stream); ok {
		s = signallingStream{stream}
	}
	return &socket{Socket: s, p: p, family: family, kind: kind}
}

// A signallingStream raises SIGPIPE also for writes that make no system call: see shortcut.
type signallingStream struct{ hooks.Stream }

func (s signallingStream) Send(b []byte, evicted *bool) (int, hooks.Woken, error) {
	n, why, err := s.Stream.Send(b, evicted)
	return n, why, brokenPipe(err)
}

func (s *socket) listens() bool {
	const listenState = 10 // TCP_LISTEN
	if stream, ok := s.Socket.(hooks.Stream); ok {
		return stream.Info().State == listenState
	}
	return s.Option(listening) != 0
}

func (s *socket) read(b []byte) (int, error) {
	if len(b) == 0 {
		return 0, nil
	}
	n, _, from, err := s.Socket.Read(b, false)
	s.p.discard(from.Rights)
	return n, err
}

func (s *socket) write(b []byte) (int, error) {
	s.sends()
	n, err := s.Socket.Write(b, hooks.SocketAddr{})
	return n, s.wrote(err)
}

// wrote returns the error of a write. A stream whose peer is gone also raises SIGPIPE.
func (s *socket) wrote(err error) error {
	if s.kind == syscall.SOCK_STREAM {
		return brokenPipe(err)
	}
	return err
}

func (s *socket) sends() {
	if f := s.p.machine.Sends; f != nil {
		f()
	}
}

func (s *socket) close() {
	if s.name != "" {
		s.p.unix.release(s)
	}
	var unclaimed []any
	if u, ok := s.Socket.(interface{ Unclaimed() []any }); ok {
		unclaimed = u.Unclaimed()
	}
	s.Socket.Close()
	for _, rights := range unclaimed {
		s.p.discard(rights)
	}
}

// waitWithin waits for as long as SO_RCVTIMEO or SO_SNDTIMEO allows.
func (s *socket) waitWithin(write bool, limit time.Duration) error {
	s.SetDeadline(time.Now().Add(limit), !write, write)
	defer s.SetDeadline(time.Time{}, !write, write)
	switch s.Wait(write, new(bool)) {
	case hooks.IsClosed:
		return syscall.EBADF
	case hooks.IsLate:
		return syscall.EAGAIN
	}
	return nil
}

func (s *socket) stat(to *syscall.Stat_t) error {
	describe(to, specialInfo{name: "socket", mode: fs.ModeSocket | 0o777})
	return nil
}

// socketFlags can be added to the type of a socket, and given to accept4.
const socketFlags = syscall.SOCK_NONBLOCK | syscall.SOCK_CLOEXEC

func makeSocket(p *Process, c *call) (uintptr, error) {
	family, kind, flags := c.int(0), c.int(1)&^socketFlags, c.int(1)&socketFlags|syscall.O_RDWR
	if family == syscall.AF_NETLINK {
		if c.int(2) != syscall.NETLINK_ROUTE {
			p.refuse(fmt.Sprintf("a netlink socket of protocol %d", c.int(2)))
			return 0, syscall.EPROTONOSUPPORT
		}
		return p.open(&netlink{p: p}, flags, "")
	}
	k, kind, err := p.socketKind(family, kind, c.int(2))
	if err != nil {
		return 0, err
	}
	return p.open(p.newSocket(hooks.NewSocket(p.machine.host(), k), family, kind), flags, "")
}

var socketKinds = map[[2]int]hooks.SocketKind{
	{syscall.AF_INET, syscall.SOCK_STREAM}:    hooks.TCP4,
	{syscall.AF_INET6, syscall.SOCK_STREAM}:   hooks.TCP,
	{syscall.AF_INET, syscall.SOCK_DGRAM}:     hooks.UDP4,
	{syscall.AF_INET6, syscall.SOCK_DGRAM}:    hooks.UDP,
	{syscall.AF_UNIX, syscall.SOCK_STREAM}:    hooks.UnixStream,
	{syscall.AF_UNIX, syscall.SOCK_DGRAM}:     hooks.UnixDatagram,
	{syscall.AF_UNIX, syscall.SOCK_SEQPACKET}: hooks.UnixPacket,
}

// socketKind checks the arguments of socket. It also returns the type that the socket will have.
func (p *Process) socketKind(family, kind, protocol int) (hooks.SocketKind, int, error) {
	const families, multipath = 46, 262 // AF_MAX, IPPROTO_MPTCP
	local, internet := family == syscall.AF_UNIX, family == syscall.AF_INET || family == syscall.AF_INET6
	if local && kind == syscall.SOCK_RAW {
		kind = syscall.SOCK_DGRAM
	}
	k, ok := socketKinds[[2]int{family, kind}]
	switch {
	case kind < 0 || kind > syscall.SOCK_PACKET:
		return 0, 0, syscall.EINVAL
	case family <= 0 || family >= families:
		return 0, 0, syscall.EAFNOSUPPORT
	case family == syscall.AF_PACKET, internet && kind == syscall.SOCK_RAW:
		return 0, 0, syscall.EPERM // programs don't run as root
	case !local && !internet:
		p.refuse(fmt.Sprintf("a socket of address family %d", family))
		return 0, 0, syscall.EAFNOSUPPORT
	case !ok:
		return 0, 0, syscall.ESOCKTNOSUPPORT
	case protocol == 0, local && protocol == syscall.AF_UNIX, internet && protocol == protocolOf(family, kind):
		return k, kind, nil
	case internet && protocol != multipath && protocol != syscall.IPPROTO_TCP && protocol != syscall.IPPROTO_UDP:
		// Package net tries Multipath TCP for each listener, and does without it.
		p.refuse(fmt.Sprintf("a socket of IP protocol %d", protocol))
	}
	return 0, 0, syscall.EPROTONOSUPPORT
}

func protocolOf(family, kind int) int {
	switch {
	case family == syscall.AF_UNIX:
		return 0
	case kind == syscall.SOCK_STREAM:
		return syscall.IPPROTO_TCP
	}
	return syscall.IPPROTO_UDP
}

func socketPair(p *Process, c *call) (uintptr, error) {
	flags := c.int(1)&socketFlags | syscall.O_RDWR
	k, kind, err := p.socketKind(c.int(0), c.int(1)&^socketFlags, c.int(2))
	if err != nil {
		return 0, err
	}
	if c.int(0) != syscall.AF_UNIX {
		return 0, syscall.EOPNOTSUPP
	}
	a, b := hooks.SocketPair(p.machine.host(), k)
	end := func(s hooks.Socket) file { return p.newSocket(s, syscall.AF_UNIX, kind) }
	return p.openTwo(end(a), end(b), flags, flags, as[[2]int32](c, 3))
}

// openTwo gives descriptors to two files, or closes both.
func (p *Process) openTwo(a, b file, flagsA, flagsB int, to *[2]int32) (uintptr, error) {
	first, err := p.open(a, flagsA, "")
	if err != nil {
		a.close()
		b.close()
		return 0, err
	}
	second, err := p.open(b, flagsB, "")
	if err != nil {
		p.closeDescriptor(int(first))
		b.close()
		return 0, err
	}
	*to = [2]int32{int32(first), int32(second)}
	return 0, nil
}

func bind(p *Process, c *call, s *socket, _ *open) (uintptr, error) {
	at, err := s.address(c, 1, c.args[2])
	switch {
	case err != nil:
		return 0, err
	case s.family == syscall.AF_UNIX:
		return 0, s.bindUnix(at.Path)
	case !at.Inet.IsValid():
		return 0, syscall.EAFNOSUPPORT
	}
	return 0, s.Socket.Bind(at)
}

func listen(p *Process, c *call, s *socket, _ *open) (uintptr, error) {
	if err := s.Socket.Listen(c.int(1)); err != nil || s.family != syscall.AF_UNIX {
		return 0, err
	}
	return 0, s.Set(listening, 1)
}

// accept leaves the connection in the queue if the process has no descriptor for it, as Linux does.
func accept(p *Process, c *call, s *socket, o *open) (uintptr, error) {
	flags := 0
	if c.trap == syscall.SYS_ACCEPT4 {
		flags = c.int(3)
	}
	if flags&^socketFlags != 0 {
		return 0, syscall.EINVAL
	}
	var got hooks.Socket
	if _, err := o.patiently(false, func() (int, error) {
		spare, err := p.open(null{}, 0, "")
		if err == nil {
			p.closeDescriptor(int(spare))
			got, err = s.Socket.Accept()
		}
		return 0, err
	}); err != nil {
		return 0, err
	}
	conn := p.newSocket(got, s.family, s.kind)
	fd, err := p.open(conn, flags|syscall.O_RDWR, "")
	if err != nil {
		conn.close()
		return 0, err
	}
	peer, _ := conn.Peer()
	conn.putAddress(c, 1, 2, peer)
	return fd, nil
}

func connect(p *Process, c *call, s *socket, o *open) (uintptr, error) {
	to, err := s.address(c, 1, c.args[2])
	if err != nil {
		return 0, err
	}
	if s.family == syscall.AF_UNIX {
		if to.Path == "" && s.kind != syscall.SOCK_DGRAM {
			return 0, syscall.EINVAL
		}
		if to, err = p.findUnix(to); err != nil {
			return 0, err
		}
		return o.patiently(true, func() (int, error) { return 0, s.Socket.Connect(to) })
	}
	p.mayReach(to)
	if s.kind == syscall.SOCK_STREAM {
		if !to.Inet.IsValid() {
			p.refuse("connect with AF_UNSPEC on a TCP socket")
			return 0, syscall.EOPNOTSUPP
		}
		p.mayMean(to)
	}
	err = s.Socket.Connect(to)
	if (err == syscall.EINPROGRESS || err == syscall.EALREADY) && o.wait(true) == nil {
		err = s.Socket.Connect(to)
	}
	return 0, err
}

// mayReach says so, once for each address, when a program wants to talk to a real machine.
func (p *Process) mayReach(to hooks.SocketAddr) {
	at := to.Inet.Addr()
	if at.IsValid() && !hooks.Reaches(p.machine.host(), at) && p.machine.first(at.String()) {
		p.refuse("reaching " + to.Inet.String() + ", an address that no node has,")
	}
}

// mayMean logs a hint, once for each address, when a program dials itself and the server that it
// means is elsewhere: on another node, or outside of the world. The URL of an httptest.Server leads
// there.
func (p *Process) mayMean(to hooks.SocketAddr) {
	const chosen = 32768 // from here on, systems choose ports for servers that ask for any
	port, name := to.Inet.Port(), p.machine.Name
	if port < chosen || !to.Inet.Addr().IsLoopback() {
		return
	}
	found, others := hooks.Serves(p.machine.host(), to.Inet)
	if found || !p.machine.first(to.Inet.String()) {
		return
	}
	hint := "and servers outside of the world can't be reached: start yours in the world's function"
	if len(others) > 0 {
		hint = fmt.Sprintf("but %s has one. %v is %s itself", others[0], to.Inet.Addr(), name)
	}
	p.machine.Print(fmt.Sprintf("terrella: no server on %s has port %d, %s", name, port, hint))
}

func shutdown(p *Process, c *call, s *socket, _ *open) (uintptr, error) {
	how := c.int(1)
	if how < syscall.SHUT_RD || how > syscall.SHUT_RDWR {
		return 0, syscall.EINVAL
	}
	return 0, s.Socket.Shutdown(how != syscall.SHUT_WR, how != syscall.SHUT_RD)
}

func localName(p *Process, c *call, s *socket, _ *open) (uintptr, error) {
	s.putAddress(c, 1, 2, s.Socket.Local())
	return 0, nil
}

func peerName(p *Process, c *call, s *socket, _ *open) (uintptr, error) {
	at, ok := s.Socket.Peer()
	if !ok {
		return 0, syscall.ENOTCONN
	}
	s.putAddress(c, 1, 2, at)
	return 0, nil
}
