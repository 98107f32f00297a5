//go:build linux

package syscalls

import (
	"fmt"
	"slices"
	"syscall"
	"unsafe"

	"github.com/terrella-go/terrella/internal/world/machine/memory"
	"github.com/terrella-go/terrella/internal/world/machine/socket"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// The requests of ioctl that any file may answer.
const (
	ioctlUnread      = 0x541b // FIONREAD
	ioctlNonblocking = 0x5421 // FIONBIO
	ioctlKeepOnExec  = 0x5450 // FIONCLEX
	ioctlCloseOnExec = 0x5451 // FIOCLEX
	ioctlAsync       = 0x5452 // FIOASYNC

	ioctlClone = 0x40049409 // FICLONE
)

func ioctl(p *Task, c *Call, o *vfs.Open) (uintptr, error) {
	request := uint32(c.Args[1])
	switch request {
	case ioctlNonblocking, ioctlAsync:
		switch on := load[int32](c, 2) != 0; {
		case request == ioctlNonblocking:
			o.Flags = o.Flags&^syscall.O_NONBLOCK | syscall.O_NONBLOCK*vfs.Bit(on)
		default:
			p.signalReadiness(o, on)
		}
		return 0, nil
	}
	switch o.File.(type) {
	case *socket.Socket, *socket.Netlink:
		if request == syscall.SIOCGIFCONF {
			return 0, p.listInterfaces(c)
		} else if slices.Contains(socket.InterfaceRequests, request) {
			r := load[socket.InterfaceRequest](c, 2)
			err := p.net.AskInterface(request, &r)
			store(c, 2, r)
			return 0, err
		} else if slices.Contains(socket.InterfaceChanges, request) {
			return 0, p.refuseWith(syscall.EPERM, "changing the network's settings")
		}
	}
	n, err := 0, error(syscall.ENOTTY)
	if s, ok := o.File.(*socket.Socket); ok {
		n, err = s.Ioctl(request)
	} else if f, ok := o.File.(interface{ Unread() int }); ok && request == ioctlUnread {
		n, err = f.Unread(), nil
	}
	if err == nil {
		store(c, 2, int32(n))
	}
	return 0, err
}

// listInterfaces answers SIOCGIFCONF. Without room for the list, it tells its size.
func (p *Task) listInterfaces(c *Call) error {
	const listOffset, each = 8, int(unsafe.Sizeof(socket.InterfaceRequest{})) // in struct ifconf
	list, err := c.Memory.Pointer(c.addr(2).Add(listOffset))
	if err != nil {
		return err
	}
	all := p.net.Interfaces()
	if !list.Null() {
		all = all[:min(len(all), max(int(load[int32](c, 2)), 0)/each)]
		for i, r := range all {
			c.must(memory.Store(c.Memory, list.Add(i*each), r))
		}
	}
	store(c, 2, int32(len(all)*each))
	return nil
}

// controlDevice answers ioctl.
func controlDevice(p *Task, c *Call, o *vfs.Open) (uintptr, error) {
	const terminal = 'T' // requests of this type are how programs find out that a file is no terminal
	request := uint32(c.Args[1])
	switch f, onDisk := o.File.(*vfs.DiskFile); {
	case request == ioctlKeepOnExec || request == ioctlCloseOnExec:
		p.Files.SetCloseOnExec(c.int(0), request == ioctlCloseOnExec)
		return 0, nil
	case !onDisk || request == ioctlNonblocking:
		return ioctl(p, c, o)
	case request == ioctlUnread && !f.Info().IsDir():
		store(c, 2, int32(f.Size()-f.Position(vfs.Here, false)))
		return 0, nil
	case request == ioctlClone:
		return 0, syscall.EOPNOTSUPP // as on ext4
	case request>>8&0xff != terminal:
		return 0, p.refuseWith(syscall.ENOTTY, fmt.Sprintf("ioctl %#x on a file", request))
	}
	return 0, syscall.ENOTTY
}
