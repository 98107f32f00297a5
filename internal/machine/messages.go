//go:build linux

package machine

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"syscall"
	"time"
	"unsafe"

	"github.com/terrella-go/terrella/internal/hooks"
)

func sendTo(p *Process, c *call, s *socket, o *open) (uintptr, error) {
	var name []byte
	if c.args[4] != 0 {
		name = c.bytes(4, c.args[5])
	}
	to, err := s.destination(name)
	if err != nil {
		return 0, err
	}
	return s.send(o, to, func() []byte { return c.bytes(1, c.args[2]) }, c.int(3))
}

// destination returns where a message is to go. Sockets with connections have no use for an address.
func (s *socket) destination(name []byte) (to hooks.SocketAddr, err error) {
	switch {
	case len(name) == 0:
	case s.kind == syscall.SOCK_DGRAM:
		if to, err = s.parse(name); err == nil && s.family == syscall.AF_UNIX {
			if to, err = s.p.findUnix(to); err == syscall.ECONNREFUSED {
				to.Path, err = "@", nil // no socket has this name, but other errors come first
			}
		}
		s.p.mayReach(to)
	case s.family == syscall.AF_UNIX && s.kind == syscall.SOCK_STREAM:
		if _, connected := s.Peer(); connected {
			return to, syscall.EISCONN
		}
		return to, syscall.EOPNOTSUPP
	}
	return to, err
}

// checkSendFlags returns why a socket can't send with these flags. The others change nothing that a
// program can see, or Linux ignores them too.
func (s *socket) checkSendFlags(flags int) error {
	internet := s.family != syscall.AF_UNIX
	switch {
	case flags&syscall.MSG_OOB != 0 && s.kind != syscall.SOCK_STREAM:
	case flags&syscall.MSG_OOB != 0:
		s.p.refuse("sending with MSG_OOB")
	case flags&syscall.MSG_FASTOPEN != 0 && internet && s.kind == syscall.SOCK_STREAM:
		s.p.refuse("sending with MSG_FASTOPEN")
	case flags&syscall.MSG_MORE != 0 && internet && s.kind == syscall.SOCK_DGRAM:
		s.p.refuse("sending a datagram with MSG_MORE")
	default:
		return nil
	}
	return syscall.EOPNOTSUPP
}

func (s *socket) send(o *open, to hooks.SocketAddr, data func() []byte, flags int) (uintptr, error) {
	defer func() { s.p.discard(to.Rights) }() // unless they were sent
	if err := s.checkSendFlags(flags); err != nil {
		return 0, err
	}
	s.sends()
	to.More = flags&syscall.MSG_MORE != 0
	try := func(b []byte) (int, error) {
		n, err := s.Socket.Write(b, to)
		if err == nil && (n > 0 || s.kind != syscall.SOCK_STREAM) {
			to.Rights = nil
		}
		if flags&syscall.MSG_NOSIGNAL == 0 {
			err = s.wrote(err)
		}
		return n, err
	}
	if flags&syscall.MSG_DONTWAIT != 0 {
		n, err := try(data())
		return uintptr(n), err
	}
	return o.completely(data, try)
}

func receiveFrom(p *Process, c *call, s *socket, o *open) (uintptr, error) {
	got, err := s.receive(o, func() []byte { return c.bytes(1, c.args[2]) }, c.int(3))
	if err != nil {
		return 0, err
	}
	p.discard(got.from.Rights)
	if c.args[4] != 0 && got.namesSender() {
		s.putAddress(c, 4, 5, got.from)
	} else if c.args[4] != 0 && c.args[5] != 0 {
		*as[uint32](c, 5) = 0
	}
	return uintptr(got.result), nil
}

// A reception is what a call that receives has got.
type reception struct {
	stored, result int // bytes in the program's buffer, and what the call returns
	cut            bool
	from           hooks.SocketAddr
}

// namesSender reports whether a program learns from whom data came.
func (r *reception) namesSender() bool { return r.from.Path != "" || r.from.Inet.IsValid() }

func (s *socket) receive(o *open, to func() []byte, flags int) (got reception, err error) {
	stream, internet := s.kind == syscall.SOCK_STREAM, s.family != syscall.AF_UNIX
	peek := flags&syscall.MSG_PEEK != 0
	all := stream && flags&syscall.MSG_WAITALL != 0 && flags&syscall.MSG_DONTWAIT == 0 && o.blocks()
	switch {
	case flags&syscall.MSG_ERRQUEUE != 0 && internet:
		return got, syscall.EAGAIN // the options that fill this queue are refused
	case flags&syscall.MSG_OOB != 0 && stream:
		return got, syscall.EINVAL // there is no urgent data
	case flags&syscall.MSG_OOB != 0 && !internet:
		return got, syscall.EOPNOTSUPP
	case all && peek:
		s.p.refuse("receiving with both MSG_PEEK and MSG_WAITALL")
		return got, syscall.EOPNOTSUPP
	}
	drops := stream && internet && flags&syscall.MSG_TRUNC != 0
	if drops {
		void := make([]byte, len(to()))
		to = func() []byte { return void }
	}
	size := 0
	try := func() (n int, err error) {
		var from hooks.SocketAddr
		if got.stored > 0 {
			if unread, _, _ := s.Queued(); unread == 0 && s.Events()&hooks.Failed != 0 {
				return 0, nil // the error stays for the next call
			}
		}
		if n, size, from, err = s.Socket.Read(to()[got.stored:], peek); err == nil && (n > 0 || got.stored == 0) {
			got.stored, got.from = got.stored+n, from
		}
		return n, err
	}
	if flags&syscall.MSG_DONTWAIT != 0 {
		_, err = try()
	} else {
		var n uintptr
		n, err = o.patiently(false, try)
		for all && n > 0 && got.stored < len(to()) && got.from.Rights == nil {
			n, _ = o.patiently(false, try)
		}
	}
	if stream && !internet && flags&syscall.MSG_WAITALL != 0 && got.stored < len(to()) && got.from.Rights == nil {
		s.TakeError() // a Unix socket loses the error that ends such a read
	}
	if peek {
		s.p.share(got.from.Rights) // the message keeps its own
	}
	got.result, got.cut = got.stored, !stream && size > got.stored
	switch {
	case drops:
		got.stored = 0
	case got.cut && flags&syscall.MSG_TRUNC != 0:
		got.result = size
	}
	return got, err
}

func sendMessage(p *Process, c *call, s *socket, o *open) (uintptr, error) {
	return s.sendMessage(o, as[syscall.Msghdr](c, 1), c.int(2))
}

func (s *socket) sendMessage(o *open, m *syscall.Msghdr, flags int) (uintptr, error) {
	var name []byte
	if m.Name != nil {
		name = rawBytes(m.Name, uintptr(m.Namelen))
	}
	to, err := s.destination(name)
	if err != nil {
		return 0, err
	}
	if m.Controllen > 0 {
		messages, err := syscall.ParseSocketControlMessage(rawBytes(m.Control, uintptr(m.Controllen)))
		switch {
		case err != nil:
		case s.family == syscall.AF_UNIX:
			to.Rights, err = s.p.attach(messages)
		default:
			err = s.direct(&to, messages)
		}
		if err != nil {
			return 0, err
		}
	}
	data := iovecs(m).join()
	return s.send(o, to, func() []byte { return data }, flags)
}

// direct notes what control messages say about a datagram of the Internet.
func (s *socket) direct(to *hooks.SocketAddr, messages []syscall.SocketControlMessage) error {
	for _, m := range messages {
		kind := optionKey{int(m.Header.Level), int(m.Header.Type)}
		number := numberIn(m.Data)
		switch kind {
		case optionKey{ip, syscall.IP_PKTINFO}, optionKey{ip6, syscall.IPV6_PKTINFO}:
			switch {
			case kind.level == ip && len(m.Data) == syscall.SizeofInet4Pktinfo:
				to.At = netip.AddrFrom4([4]byte(m.Data[4:]))
			case kind.level == ip6 && len(m.Data) >= syscall.SizeofInet6Pktinfo:
				to.At = netip.AddrFrom16([16]byte(m.Data)).Unmap()
			default:
				return syscall.EINVAL
			}
			if to.At.IsUnspecified() {
				to.At = netip.Addr{}
			}
		case optionKey{ip, syscall.IP_TOS}, optionKey{ip6, syscall.IPV6_TCLASS}:
			if number < -1 || number > 255 {
				return syscall.EINVAL
			}
			to.Class = uint8(max(number, 0))
		case optionKey{ip, syscall.IP_TTL}, optionKey{ip6, syscall.IPV6_HOPLIMIT}:
			if number < -1 || number > 255 || kind.level == ip && number < 1 {
				return syscall.EINVAL
			}
			to.Hops = uint8(max(number, 0))
		case optionKey{syscall.SOL_SOCKET, syscall.SCM_RIGHTS}, optionKey{syscall.SOL_SOCKET, syscall.SCM_CREDENTIALS}:
			// Linux ignores them on such sockets.
		default:
			s.p.refuse(fmt.Sprintf("a control message of level %d and type %d", kind.level, kind.name))
			return syscall.EINVAL
		}
	}
	return nil
}

func receiveMessage(p *Process, c *call, s *socket, o *open) (uintptr, error) {
	return s.receiveMessage(o, as[syscall.Msghdr](c, 1), c.int(2))
}

func (s *socket) receiveMessage(o *open, m *syscall.Msghdr, flags int) (uintptr, error) {
	v := iovecs(m)
	data := make([]byte, v.size())
	got, err := s.receive(o, func() []byte { return data }, flags)
	if err != nil {
		return 0, err
	}
	v.spread(data[:got.stored])
	room := int(m.Controllen)
	control, cut := s.p.detach(got.from.Rights, room, flags&syscall.MSG_CMSG_CLOEXEC != 0)
	for _, message := range s.arrival(got.from) {
		left := room - len(control)
		if left < len(message) {
			cut = true
			if left < syscall.SizeofCmsghdr {
				break
			}
			message = message[:left]
		}
		(*syscall.Cmsghdr)(pointerTo(message)).SetLen(len(message))
		control = append(append(control, message...), make([]byte, -len(message)&7)...)
	}
	m.Flags = int32(flags&syscall.MSG_CMSG_CLOEXEC | syscall.MSG_TRUNC*boolean(got.cut) | syscall.MSG_CTRUNC*boolean(cut))
	set(&m.Controllen, int64(copy(rawBytes(m.Control, uintptr(room)), control)))
	if !got.namesSender() {
		m.Namelen = 0
	} else if m.Name != nil {
		name := s.format(got.from)
		copy(rawBytes(m.Name, uintptr(m.Namelen)), name)
		m.Namelen = uint32(len(name))
	}
	return uintptr(got.result), nil
}

// arrival returns the control messages about a datagram that the program has asked for, without their
// lengths and padding.
func (s *socket) arrival(from hooks.SocketAddr) (messages [][]byte) {
	at := from.At
	if !at.IsValid() {
		return nil
	}
	add := func(asked hooks.SocketOption, level, kind int, data []byte) {
		if s.Option(asked) != 0 {
			messages = append(messages, append(bytesOf(&syscall.Cmsghdr{Level: int32(level), Type: int32(kind)}), data...))
		}
	}
	number := func(n uint8) []byte { return binary.NativeEndian.AppendUint32(nil, uint32(n)) }
	link := number(ethernetLink)
	if at.IsLoopback() {
		link = number(loopbackLink)
	}
	sixteen := at.As16()
	add(tellAddress6, ip6, syscall.IPV6_PKTINFO, append(sixteen[:], link...))
	if at.Is6() {
		add(tellHops6, ip6, syscall.IPV6_HOPLIMIT, number(from.Hops))
		add(tellClass6, ip6, syscall.IPV6_TCLASS, number(from.Class))
		return messages
	}
	add(tellAddress, ip, syscall.IP_PKTINFO, append(append(link, at.AsSlice()...), at.AsSlice()...))
	add(tellHops, ip, syscall.IP_TTL, number(from.Hops))
	add(tellClass, ip, syscall.IP_TOS, []byte{from.Class})
	return messages
}

// A messageOfMany is struct mmsghdr of sys/socket.h.
type messageOfMany struct {
	syscall.Msghdr
	size uint32
}

// sendMessages answers sendmmsg.
func sendMessages(_ *Process, c *call, s *socket, o *open) (uintptr, error) {
	return c.eachMessage(func(m *syscall.Msghdr, _ int) (uintptr, error) { return s.sendMessage(o, m, c.int(3)) })
}

// receiveMessages answers recvmmsg.
func receiveMessages(_ *Process, c *call, s *socket, o *open) (uintptr, error) {
	const waitForOne = 0x10000 // MSG_WAITFORONE
	until, err := deadlineOf(as[syscall.Timespec](c, 4))
	if err != nil {
		return 0, err
	}
	return c.eachMessage(func(m *syscall.Msghdr, i int) (uintptr, error) {
		if i > 0 && !until.IsZero() && !time.Now().Before(until) { // Linux looks only between messages
			return 0, syscall.EAGAIN
		}
		flags := c.int(3)
		if i > 0 && flags&waitForOne != 0 {
			flags |= syscall.MSG_DONTWAIT
		}
		return s.receiveMessage(o, m, flags)
	})
}

// eachMessage calls f for the messages of a call until one fails. It returns how many did not, and
// the error only if it was the first that failed.
func (c *call) eachMessage(f func(m *syscall.Msghdr, i int) (uintptr, error)) (uintptr, error) {
	const most = 1024 // UIO_MAXIOV
	all := unsafe.Slice(as[messageOfMany](c, 1), min(int(uint32(c.args[2])), most))
	for i := range all {
		n, err := f(&all[i].Msghdr, i)
		if err != nil {
			if i > 0 {
				err = nil
			}
			return uintptr(i), err
		}
		all[i].size = uint32(n)
	}
	return uintptr(len(all)), nil
}
