//go:build linux

package syscalls

import (
	"syscall"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/machine/socket"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// socketFlags can be added to the type of a socket, and given to accept4.
const socketFlags = syscall.SOCK_NONBLOCK | syscall.SOCK_CLOEXEC

func makeSocket(p *Task, c *Call) (uintptr, error) {
	family, kind, flags := c.int(0), c.int(1)&^socketFlags, c.int(1)&socketFlags|syscall.O_RDWR
	s, err := p.net.Open(p.Process, family, kind, c.int(2))
	if err != nil {
		return 0, err
	}
	return p.Files.Open(s, flags, "")
}

func socketPair(p *Task, c *Call) (uintptr, error) {
	flags := c.int(1)&socketFlags | syscall.O_RDWR
	a, b, err := p.net.Pair(p.Process, c.int(0), c.int(1)&^socketFlags, c.int(2))
	if err != nil {
		return 0, err
	}
	return p.openTwo(c, 3, a, b, flags, flags)
}

func bind(p *Task, c *Call, s *socket.Socket, _ *vfs.Open) (uintptr, error) {
	return 0, s.BindTo(p.Process, c.bytes(1, c.Args[2]))
}

func listen(p *Task, c *Call, s *socket.Socket, _ *vfs.Open) (uintptr, error) {
	return 0, s.ListenFor(c.int(1))
}

// accept leaves the connection in the queue if the process has no descriptor for it, as Linux does.
func accept(p *Task, c *Call, s *socket.Socket, o *vfs.Open) (uintptr, error) {
	flags := 0
	if c.Trap == syscall.SYS_ACCEPT4 {
		flags = c.int(3)
	}
	if flags&^socketFlags != 0 {
		return 0, syscall.EINVAL
	}
	var got hooks.Socket
	if _, err := o.Patiently(false, func() (int, error) {
		spare, err := p.Files.Open(vfs.Null{}, 0, "")
		if err == nil {
			p.Files.Close(int(spare))
			got, err = s.Socket.Accept()
		}
		return 0, err
	}); err != nil {
		return 0, err
	}
	conn := s.Accepted(p.Process, got)
	fd, err := p.Files.Open(conn, flags|syscall.O_RDWR, "")
	if err != nil {
		conn.Release()
		return 0, err
	}
	peer, _ := conn.Peer()
	c.putAddress(1, 2, conn.Format(peer))
	return fd, nil
}

func connect(p *Task, c *Call, s *socket.Socket, o *vfs.Open) (uintptr, error) {
	return 0, s.ConnectTo(p.Process, o, c.bytes(1, c.Args[2]))
}

func shutdown(p *Task, c *Call, s *socket.Socket, _ *vfs.Open) (uintptr, error) {
	how := c.int(1)
	if how < syscall.SHUT_RD || how > syscall.SHUT_RDWR {
		return 0, syscall.EINVAL
	}
	return 0, s.Socket.Shutdown(how != syscall.SHUT_WR, how != syscall.SHUT_RD)
}

func localName(p *Task, c *Call, s *socket.Socket, _ *vfs.Open) (uintptr, error) {
	c.putAddress(1, 2, s.Format(s.Socket.Local()))
	return 0, nil
}

func peerName(p *Task, c *Call, s *socket.Socket, _ *vfs.Open) (uintptr, error) {
	at, ok := s.Socket.Peer()
	if !ok {
		return 0, syscall.ENOTCONN
	}
	c.putAddress(1, 2, s.Format(at))
	return 0, nil
}

// putAddress stores a sockaddr where argument i points to, and its size where argument size does.
func (c *Call) putAddress(i, size int, name []byte) {
	if c.Args[i] != 0 {
		c.put(i, name[:min(len(name), int(load[uint32](c, size)))])
		store(c, size, uint32(len(name)))
	}
}

func setOption(p *Task, c *Call, s *socket.Socket, _ *vfs.Open) (uintptr, error) {
	if err := s.HasLevel(c.int(1), false); err != nil {
		return 0, err
	}
	if c.int(4) < 0 {
		return 0, syscall.EINVAL
	}
	return 0, s.Setsockopt(c.int(1), c.int(2), c.bytes(3, uintptr(c.int(4))))
}

func getOption(p *Task, c *Call, s *socket.Socket, _ *vfs.Open) (uintptr, error) {
	if err := s.HasLevel(c.int(1), true); err != nil {
		return 0, err
	}
	size := int(load[int32](c, 4))
	switch {
	case size > 0 && c.Args[3] == 0:
		return 0, syscall.EFAULT
	case size < 0:
		return 0, syscall.EINVAL
	}
	value, err := s.Getsockopt(c.int(1), c.int(2))
	if err == nil {
		store(c, 4, int32(c.put(3, value[:min(len(value), size)])))
	}
	return 0, err
}
