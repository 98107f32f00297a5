//go:build linux

package syscalls

import (
	"syscall"

	"github.com/terrella-go/terrella/internal/machine/memory"
	"github.com/terrella-go/terrella/internal/machine/socket"
	"github.com/terrella-go/terrella/internal/machine/vfs"
)

// orNetlink returns the handler of a call for sockets, which netlink sockets answer otherwise.
func orNetlink(other func(*socket.Netlink, *Call) (uintptr, error), f handler) handler {
	return onFile(func(p *Task, c *Call, o *vfs.Open) (uintptr, error) {
		if n, ok := o.File.(*socket.Netlink); ok {
			return other(n, c)
		}
		return f(p, c)
	})
}

func bindNetlink(*socket.Netlink, *Call) (uintptr, error) { return 0, nil }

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
	answer := n.Take(c.int(3)&syscall.MSG_PEEK != 0)
	if answer == nil {
		return 0, syscall.EAGAIN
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
	answer := n.Take(c.int(2)&syscall.MSG_PEEK != 0)
	if answer == nil {
		return 0, syscall.EAGAIN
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
