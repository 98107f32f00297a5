//go:build linux

package socket

import (
	"fmt"
	"io/fs"
	"slices"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/base/users"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/process"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// A Stack is what the sockets of one life of a machine have in common.
type Stack struct {
	Machine  *machine.Machine
	unix     unixNames
	resolver resolver
}

// A Socket is an open file that leads to a socket of the simulated network.
type Socket struct {
	hooks.Socket
	stack  *Stack
	family int
	kind   int    // SOCK_STREAM or SOCK_DGRAM
	name   string // of a Unix socket with a file: see unixNames
	inode  uint64 // of that file
	serial uint64 // its own inode

	accepted bool
	latest   site.Latest

	// Of a Unix socket:
	address string          // on the network
	peer    syscall.Ucred   // the process at the other end, as SO_PEERCRED tells it
	callers []syscall.Ucred // the processes whose connections wait
}

func (n *Stack) newSocket(p *process.Process, s hooks.Socket, family, kind int) *Socket {
	if stream, ok := s.(hooks.Stream); ok {
		s = signallingStream{stream}
	}
	return &Socket{Socket: s, stack: n, peer: credentialsOf(p), serial: p.FS.NewInode(), family: family, kind: kind}
}

// A signallingStream raises SIGPIPE also for writes that make no system call: see shortcut.
type signallingStream struct{ hooks.Stream }

func (s signallingStream) Send(b []byte, evicted *bool) (int, hooks.Woken, error) {
	n, why, err := s.Stream.Send(b, evicted)
	return n, why, vfs.BrokenPipe(err)
}

func (s *Socket) listens() bool {
	const listenState = 10 // TCP_LISTEN
	if stream, ok := s.Socket.(hooks.Stream); ok {
		return stream.Info().State == listenState
	}
	return s.Option(listening) != 0
}

func (s *Socket) TryRead(b []byte) (int, error) {
	if len(b) == 0 {
		return 0, nil
	}
	n, _, from, err := s.Socket.Read(b, false)
	Discard(from.Rights)
	s.Received(b[:max(n, 0)])
	return n, err
}

func (s *Socket) TryWrite(b []byte) (int, error) {
	if end := s.Sends(b); end != nil {
		defer end()
	}
	n, err := s.Socket.Write(b, hooks.SocketAddr{})
	return n, s.wrote(err)
}

// wrote returns the error of a write. A stream whose peer is gone also raises SIGPIPE.
func (s *Socket) wrote(err error) error {
	if s.kind == syscall.SOCK_STREAM {
		return vfs.BrokenPipe(err)
	}
	return err
}

func (s *Socket) Release() {
	if s.name != "" {
		s.stack.unix.release(s)
	}
	s.stack.unix.listeners = slices.DeleteFunc(s.stack.unix.listeners, func(l *Socket) bool { return l == s })
	var unclaimed []any
	if u, ok := s.Socket.(interface{ Unclaimed() []any }); ok {
		unclaimed = u.Unclaimed()
	}
	s.Socket.Close()
	for _, rights := range unclaimed {
		Discard(rights)
	}
}

func (s *Socket) Streams() {}

// Patience returns how long SO_RCVTIMEO or SO_SNDTIMEO lets a call wait.
func (s *Socket) Patience(write bool) (time.Duration, error) {
	if !write && s.kind == syscall.SOCK_DGRAM && s.Events()&hooks.PeerEnded != 0 {
		return 0, vfs.ErrShutDown
	}
	return time.Duration(s.Option(receiveTimeout + hooks.SocketOption(vfs.Bit(write)))), nil
}

func (s *Socket) Fstat(to *syscall.Stat_t) error {
	vfs.DescribeSpecial(to, "socket", fs.ModeSocket|0o777)
	to.Ino = s.serial
	return nil
}

// Open returns a new socket.
func (n *Stack) Open(p *process.Process, family, kind, protocol int) (vfs.File, error) {
	if family == syscall.AF_NETLINK {
		if protocol == syscall.NETLINK_AUDIT { // as on a kernel without auditing, which su and sshd are ready for
			return nil, syscall.EPROTONOSUPPORT
		} else if protocol != syscall.NETLINK_ROUTE {
			n.Machine.Refuse(fmt.Sprintf("a netlink socket of protocol %d", protocol))
			return nil, syscall.EPROTONOSUPPORT
		}
		return n.newNetlink(p.Pid, p.Is().User.Real), nil
	}
	raw := family == syscall.AF_PACKET || kind == syscall.SOCK_RAW && family != syscall.AF_UNIX
	if raw && p.Is().Can(users.NetRaw) {
		n.Machine.Refuse("a raw socket, as for ping,")
	}
	k, kind, err := n.socketKind(family, kind, protocol)
	if err != nil {
		return nil, err
	}
	return n.newSocket(p, hooks.OfHost(n.Machine.Network()).NewSocket(k), family, kind), nil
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
func (n *Stack) socketKind(family, kind, protocol int) (hooks.SocketKind, int, error) {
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
		return 0, 0, syscall.EPERM // as without CAP_NET_RAW
	case !local && !internet:
		n.Machine.Refuse(fmt.Sprintf("a socket of address family %d", family))
		return 0, 0, syscall.EAFNOSUPPORT
	case !ok:
		return 0, 0, syscall.ESOCKTNOSUPPORT
	case protocol == 0, local && protocol == syscall.AF_UNIX, internet && protocol == protocolOf(family, kind):
		return k, kind, nil
	case internet && protocol != multipath && protocol != syscall.IPPROTO_TCP && protocol != syscall.IPPROTO_UDP:
		// Package net tries Multipath TCP for each listener, and does without it.
		n.Machine.Refuse(fmt.Sprintf("a socket of IP protocol %d", protocol))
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

// Pair returns two sockets that are connected to each other.
func (n *Stack) Pair(p *process.Process, family, kind, protocol int) (one, other vfs.File, err error) {
	k, kind, err := n.socketKind(family, kind, protocol)
	if err != nil {
		return nil, nil, err
	}
	if family != syscall.AF_UNIX {
		return nil, nil, syscall.EOPNOTSUPP
	}
	a, b := hooks.OfHost(n.Machine.Network()).SocketPair(k)
	return n.newSocket(p, a, family, kind), n.newSocket(p, b, family, kind), nil
}

// BindTo gives the socket the address in a sockaddr.
func (s *Socket) BindTo(p *process.Process, name []byte) error {
	at, err := s.parse(name)
	switch {
	case err != nil:
		return err
	case s.family == syscall.AF_UNIX:
		return s.bindUnix(p, at.Path)
	case !at.Inet.IsValid():
		return syscall.EAFNOSUPPORT
	}
	if err = s.Socket.Bind(at); err == syscall.EADDRNOTAVAIL && s.Option(freeBind) != 0 {
		s.stack.Machine.Refuse("binding an address of another machine with IP_FREEBIND")
	}
	return err
}

// ListenFor has the socket take so many connections that wait.
func (s *Socket) ListenFor(backlog int) error {
	if err := s.Socket.Listen(backlog); err != nil || s.family != syscall.AF_UNIX {
		return err
	}
	if names := &s.stack.unix; !slices.Contains(names.listeners, s) {
		names.listeners = append(names.listeners, s)
	}
	return s.Set(listening, 1)
}

// Accepted returns the socket of a connection that this one has accepted.
func (s *Socket) Accepted(p *process.Process, conn hooks.Socket) *Socket {
	accepted := s.stack.newSocket(p, conn, s.family, s.kind)
	accepted.accepted = true
	if len(s.callers) > 0 {
		accepted.peer, s.callers = s.callers[0], s.callers[1:]
	}
	return accepted
}

// ConnectTo connects the socket, which is open as o, to the address in a sockaddr.
func (s *Socket) ConnectTo(p *process.Process, o *vfs.Open, name []byte) (err error) {
	to, err := s.parse(name)
	if err != nil {
		return err
	}
	if s.family == syscall.AF_UNIX {
		if to.Path == "" && s.kind != syscall.SOCK_DGRAM {
			return syscall.EINVAL
		}
		path := to.Path
		defer func() {
			if err == syscall.ENOENT && s.kind == syscall.SOCK_STREAM {
				s.stack.Machine.Miss(machine.MissingAddress, path)
			}
		}()
		to, err = s.stack.findUnix(p, to)
		foreign := err == syscall.ECONNREFUSED && to.Path != ""
		if err != nil && !foreign {
			return err
		}
		_, err = o.Patiently(true, func() (int, error) { return 0, s.Socket.Connect(to) })
		if foreign && err == syscall.ENOENT {
			return syscall.ECONNREFUSED // the file is there
		}
		for _, l := range s.stack.unix.listeners {
			if err == nil && l.address == to.Path && l.kind == s.kind {
				s.peer, l.callers = l.peer, append(l.callers, credentialsOf(p))
			}
		}
		return err
	}
	if s.kind == syscall.SOCK_DGRAM {
		to = s.stack.divert(to)
	}
	s.stack.mayReach(to)
	if s.kind == syscall.SOCK_STREAM {
		if !to.Inet.IsValid() {
			s.stack.Machine.Refuse("connect with AF_UNSPEC on a TCP socket")
			return syscall.EOPNOTSUPP
		}
		s.stack.mayMean(to)
	}
	err = s.Socket.Connect(to)
	if err == syscall.EINPROGRESS || err == syscall.EALREADY {
		switch o.Wait(true) {
		case nil:
			return s.Socket.Connect(to)
		case syscall.EINTR:
			return syscall.EINTR
		}
	}
	return err
}

// credentialsOf returns what the other end of a Unix socket learns about a process.
func credentialsOf(p *process.Process) syscall.Ucred {
	return syscall.Ucred{Pid: int32(p.Pid), Uid: p.Is().User.Effective, Gid: p.Is().Group.Effective}
}

// mayReach says so, once for each address, when a program wants to talk to a real machine.
func (n *Stack) mayReach(to hooks.SocketAddr) {
	at := to.Inet.Addr()
	if n.Machine.Dials != nil && at.IsValid() && !at.IsLoopback() && !at.Unmap().IsUnspecified() {
		n.Machine.Dials()
	}
	if at.IsValid() && !hooks.OfHost(n.Machine.Network()).Reaches(at) && n.Machine.First(at.String()) {
		n.Machine.Refuse("reaching " + to.Inet.String() + ", an address that no node has,")
		n.Machine.Miss(machine.MissingAddress, to.Inet.String())
	}
}

// mayMean logs a hint, once for each address, when a program dials itself and the server that it
// means is elsewhere: on another node, or outside of the world. The URL of an httptest.Server leads
// there.
func (n *Stack) mayMean(to hooks.SocketAddr) {
	const chosen = 32768 // from here on, systems choose ports for servers that ask for any
	port, name := to.Inet.Port(), n.Machine.Name
	if port < chosen || !to.Inet.Addr().IsLoopback() {
		return
	}
	found, others := hooks.OfHost(n.Machine.Network()).Serves(to.Inet)
	if found || !n.Machine.First(to.Inet.String()) {
		return
	}
	hint := "and servers outside of the world can't be reached: start yours in the world's function"
	if len(others) > 0 {
		hint = fmt.Sprintf("but %s has one. %v is %s itself", others[0], to.Inet.Addr(), name)
	}
	n.Machine.Print(fmt.Sprintf("terrella: no server on %s has port %d, %s", name, port, hint))
}

func (s *Socket) Ioctl(request uint32) (int, error) {
	const (
		ioctlUntaken = 0x5411 // SIOCOUTQ
		ioctlUnread  = 0x541b // FIONREAD
		ioctlAtMark  = 0x8905 // SIOCATMARK
		ioctlUnsent  = 0x894b // SIOCOUTQNSD
	)
	unread, untaken, unsent := s.Queued()
	_, isTCP := s.Socket.(hooks.Stream)
	switch {
	case (request == ioctlUnread || isTCP && (request == ioctlUntaken || request == ioctlUnsent)) && s.listens():
		return 0, syscall.EINVAL
	case request == ioctlUnread:
		return unread, nil
	case request == ioctlUntaken:
		return untaken, nil
	case request == ioctlUnsent && isTCP:
		return unsent, nil
	case request == ioctlAtMark && s.kind == syscall.SOCK_STREAM:
		return 0, nil // there is no urgent data
	case request>>8&0xff == 0x89: // those of sockets and interfaces
		s.stack.Machine.Refuse(fmt.Sprintf("ioctl %#x on a socket", request))
	}
	return 0, syscall.ENOTTY
}
