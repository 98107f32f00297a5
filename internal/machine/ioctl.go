//go:build linux

package machine

import (
	"fmt"
	"syscall"

	"github.com/terrella-go/terrella/internal/hooks"
)

// The requests of ioctl that are answered.
const (
	ioctlUntaken     = 0x5411 // SIOCOUTQ
	ioctlUnread      = 0x541b // FIONREAD
	ioctlNonblocking = 0x5421 // FIONBIO
	ioctlKeepOnExec  = 0x5450 // FIONCLEX
	ioctlCloseOnExec = 0x5451 // FIOCLEX
	ioctlAsync       = 0x5452 // FIOASYNC
	ioctlAtMark      = 0x8905 // SIOCATMARK
	ioctlUnsent      = 0x894b // SIOCOUTQNSD
)

func ioctl(p *Process, c *call, o *open) (uintptr, error) {
	request, arg := uint32(c.args[1]), as[int32](c, 2)
	switch request {
	case ioctlKeepOnExec, ioctlCloseOnExec:
		d, err := p.descriptor(c.int(0))
		if err == nil {
			p.mu.Lock()
			defer p.mu.Unlock()
			d.closeOnExec = request == ioctlCloseOnExec
		}
		return 0, err
	case ioctlNonblocking, ioctlAsync:
		switch {
		case arg == nil:
			return 0, syscall.EFAULT
		case request == ioctlNonblocking:
			o.flags = o.flags&^syscall.O_NONBLOCK | syscall.O_NONBLOCK*boolean(*arg != 0)
		case *arg != 0:
			p.refuse("ioctl FIOASYNC")
			return 0, syscall.ENOTTY
		}
		return 0, nil
	}
	n, err := 0, error(syscall.ENOTTY)
	if s, ok := o.file.(*socket); ok {
		n, err = s.ioctl(request)
	} else if f, ok := o.file.(interface{ unread() int }); ok && request == ioctlUnread {
		n, err = f.unread(), nil
	}
	switch {
	case err != nil:
		return 0, err
	case arg == nil:
		return 0, syscall.EFAULT
	}
	*arg = int32(n)
	return 0, nil
}

func (s *socket) ioctl(request uint32) (int, error) {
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
		s.p.refuse(fmt.Sprintf("ioctl %#x on a socket", request))
	}
	return 0, syscall.ENOTTY
}
