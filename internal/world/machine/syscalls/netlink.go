//go:build linux

package syscalls

import (
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine/memory"
	"github.com/terrella-go/terrella/internal/world/machine/socket"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// orNetlink returns the handler of a call for sockets, which netlink sockets answer otherwise.
func orNetlink(other func(*socket.Netlink, *Call) (uintptr, error), f handler) handler {
	return onFile(func(p *Task, c *Call, o *vfs.Open) (uintptr, error) {
		n, ok := o.File.(*socket.Netlink)
		if !ok {
			return f(p, c)
		}
		flags := 0
		if c.Trap == syscall.SYS_RECVFROM {
			flags = c.int(3)
		} else if c.Trap == syscall.SYS_RECVMSG {
			flags = c.int(2)
		}
		if flags&syscall.MSG_DONTWAIT != 0 {
			return other(n, c)
		}
		return o.Patiently(false, func() (int, error) {
			r, err := other(n, c)
			return int(r), err
		})
	})
}

func bindNetlink(n *socket.Netlink, c *Call) (uintptr, error) {
	if c.Args[2] < syscall.SizeofSockaddrNetlink {
		return 0, syscall.EINVAL
	}
	if load[syscall.RawSockaddrNetlink](c, 1).Groups != 0 {
		n.Subscribe()
	}
	return 0, nil
}

func setNetlinkOption(n *socket.Netlink, c *Call) (uintptr, error) {
	return 0, n.Setsockopt(c.int(1), c.int(2), c.bytes(3, uintptr(c.id(4))))
}

func getNetlinkOption(n *socket.Netlink, c *Call) (uintptr, error) {
	value := n.Getsockopt(c.int(1), c.int(2))
	b := memory.BytesOf(&value)
	store(c, 4, uint32(c.put(3, b[:min(uint32(len(b)), load[uint32](c, 4))])))
	return 0, nil
}

func sendNetlink(n *socket.Netlink, c *Call) (uintptr, error) {
	sent, err := n.TryWrite(c.bytes(1, c.Args[2]))
	return uintptr(sent), err
}

func nameNetlink(n *socket.Netlink, c *Call) (uintptr, error) {
	c.putAddress(1, 2, memory.BytesOf(&syscall.RawSockaddrNetlink{Family: syscall.AF_NETLINK, Pid: uint32(n.Pid)}))
	return 0, nil
}

func receiveNetlink(n *socket.Netlink, c *Call) (uintptr, error) {
	c.putAddress(4, 5, memory.BytesOf(&syscall.RawSockaddrNetlink{Family: syscall.AF_NETLINK}))
	answer, err := n.Take(c.int(3)&syscall.MSG_PEEK != 0)
	if err != nil {
		return 0, err
	}
	stored := c.put(1, answer[:min(uintptr(len(answer)), c.Args[2])])
	if c.int(3)&syscall.MSG_TRUNC != 0 {
		return uintptr(len(answer)), nil
	}
	return stored, nil
}

func sendNetlinkMessage(n *socket.Netlink, c *Call) (uintptr, error) {
	sent, err := n.TryWrite(c.join(c.message(c.addr(1)).data))
	return uintptr(sent), err
}

func receiveNetlinkMessage(n *socket.Netlink, c *Call) (uintptr, error) {
	m := c.message(c.addr(1))
	answer, err := n.Take(c.int(2)&syscall.MSG_PEEK != 0)
	if err != nil {
		return 0, err
	}
	stored := min(len(answer), len(c.room(m.data)))
	c.must(m.data.Spread(c.Memory, answer))
	kernel := memory.BytesOf(&syscall.RawSockaddrNetlink{Family: syscall.AF_NETLINK})
	c.endMessage(c.addr(1), m, kernel, nil, syscall.MSG_TRUNC*vfs.Bit(stored < len(answer)))
	if c.int(2)&syscall.MSG_TRUNC != 0 {
		return uintptr(len(answer)), nil
	}
	return uintptr(stored), nil
}
