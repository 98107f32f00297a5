//go:build linux

package socket

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/machine/memory"
	"github.com/terrella-go/terrella/internal/world/machine/process"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// destination returns where a message is to go. Sockets with connections have no use for an address.
func (s *Socket) destination(p *process.Process, name []byte) (to hooks.SocketAddr, err error) {
	switch {
	case len(name) == 0:
	case s.kind == syscall.SOCK_DGRAM:
		if to, err = s.parse(name); err == nil && s.family == syscall.AF_UNIX {
			if to, err = s.stack.findUnix(p, to); err == syscall.ECONNREFUSED {
				to.Path, err = "@", nil // no socket has this name, but other errors come first
			}
		}
		to = s.stack.divert(to)
		s.stack.mayReach(to)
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
func (s *Socket) checkSendFlags(flags int) error {
	internet := s.family != syscall.AF_UNIX
	switch {
	case flags&syscall.MSG_OOB != 0 && s.kind != syscall.SOCK_STREAM:
	case flags&syscall.MSG_OOB != 0:
		s.stack.Machine.Refuse("sending with MSG_OOB")
	case flags&syscall.MSG_FASTOPEN != 0 && internet && s.kind == syscall.SOCK_STREAM:
		s.stack.Machine.Refuse("sending with MSG_FASTOPEN")
	case flags&syscall.MSG_MORE != 0 && internet && s.kind == syscall.SOCK_DGRAM:
		s.stack.Machine.Refuse("sending a datagram with MSG_MORE")
	default:
		return nil
	}
	return syscall.EOPNOTSUPP
}

func (s *Socket) send(o *vfs.Open, to hooks.SocketAddr, data []byte, flags int) (uintptr, error) {
	defer func() { Discard(to.Rights) }() // unless they were sent
	if err := s.checkSendFlags(flags); err != nil {
		return 0, err
	}
	if end := s.Sends(data); end != nil {
		defer end()
	}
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
		n, err := try(data)
		return uintptr(n), err
	}
	return o.Completely(data, try)
}

// A reception is what a call that receives has got.
type reception struct {
	Stored, Result int // bytes in the program's buffer, and what the call returns
	Cut            bool
	From           hooks.SocketAddr
}

// NamesSender reports whether a program learns from whom data came.
func (r *reception) NamesSender() bool { return r.From.Path != "" || r.From.Inet.IsValid() }

func (s *Socket) Receive(o *vfs.Open, to []byte, flags int) (got reception, err error) {
	stream, internet := s.kind == syscall.SOCK_STREAM, s.family != syscall.AF_UNIX
	peek := flags&syscall.MSG_PEEK != 0
	all := stream && flags&syscall.MSG_WAITALL != 0 && flags&syscall.MSG_DONTWAIT == 0 && o.Blocks()
	switch {
	case flags&syscall.MSG_ERRQUEUE != 0 && internet:
		if s.Option(queueErrors)|s.Option(queueErrors6) != 0 {
			s.stack.Machine.Refuse("receiving with MSG_ERRQUEUE")
		}
		return got, syscall.EAGAIN
	case flags&syscall.MSG_OOB != 0 && stream:
		return got, syscall.EINVAL // there is no urgent data
	case flags&syscall.MSG_OOB != 0 && !internet:
		return got, syscall.EOPNOTSUPP
	case all && peek:
		s.stack.Machine.Refuse("receiving with both MSG_PEEK and MSG_WAITALL")
		return got, syscall.EOPNOTSUPP
	}
	drops := stream && internet && flags&syscall.MSG_TRUNC != 0
	if drops {
		to = make([]byte, len(to))
	}
	size := 0
	try := func() (n int, err error) {
		var from hooks.SocketAddr
		if got.Stored > 0 {
			if unread, _, _ := s.Queued(); unread == 0 && s.Events()&hooks.Failed != 0 {
				return 0, nil // the error stays for the next call
			}
		}
		if n, size, from, err = s.Socket.Read(to[got.Stored:], peek); err == nil && (n > 0 || got.Stored == 0) {
			got.Stored, got.From = got.Stored+n, from
		}
		return n, err
	}
	if flags&syscall.MSG_DONTWAIT != 0 {
		_, err = try()
	} else {
		var n uintptr
		n, err = o.Patiently(false, try)
		for all && n > 0 && got.Stored < len(to) && got.From.Rights == nil {
			n, _ = o.Patiently(false, try)
		}
	}
	if stream && !internet && flags&syscall.MSG_WAITALL != 0 && got.Stored < len(to) && got.From.Rights == nil {
		s.TakeError() // a Unix socket loses the error that ends such a read
	}
	if peek {
		share(got.From.Rights) // the message keeps its own
	} else {
		s.Received(to[:got.Stored])
	}
	got.Result, got.Cut = got.Stored, !stream && size > got.Stored
	switch {
	case drops:
		got.Stored = 0
	case got.Cut && flags&syscall.MSG_TRUNC != 0:
		got.Result = size
	}
	return got, err
}

// SendMessage sends data with control messages, to the address in a sockaddr if there is one.
func (s *Socket) SendMessage(p *process.Process, o *vfs.Open, name, control, data []byte, flags int) (uintptr, error) {
	to, err := s.destination(p, name)
	if err != nil {
		return 0, err
	}
	if len(control) > 0 {
		messages, err := syscall.ParseSocketControlMessage(control)
		switch {
		case err != nil:
		case s.family == syscall.AF_UNIX:
			to.Rights, err = attach(p, messages)
		default:
			err = s.direct(&to, messages)
		}
		if err != nil {
			return 0, err
		}
	}
	return s.send(o, to, data, flags)
}

// direct notes what control messages say about a datagram of the Internet.
func (s *Socket) direct(to *hooks.SocketAddr, messages []syscall.SocketControlMessage) error {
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
			s.stack.Machine.Refuse(fmt.Sprintf("a control message of level %d and type %d", kind.level, kind.name))
			return syscall.EINVAL
		}
	}
	return nil
}

// Control returns the control messages of what has arrived, as far as they fit into some room.
func (s *Socket) Control(p *process.Process, from hooks.SocketAddr, room int, closeOnExec bool) (control []byte, cut bool) {
	control, cut = detach(p, from.Rights, room, closeOnExec)
	for _, message := range s.arrival(from) {
		left := room - len(control)
		if left < len(message) {
			cut = true
			if left < syscall.SizeofCmsghdr {
				break
			}
			message = message[:left]
		}
		memory.Slice[syscall.Cmsghdr](message)[0].SetLen(len(message))
		control = append(append(control, message...), make([]byte, -len(message)&7)...)
	}
	return control, cut
}

// arrival returns the control messages about a datagram that the program has asked for, without their
// lengths and padding.
func (s *Socket) arrival(from hooks.SocketAddr) (messages [][]byte) {
	at := from.At
	if !at.IsValid() {
		return nil
	}
	add := func(asked hooks.SocketOption, level, kind int, data []byte) {
		if s.Option(asked) != 0 {
			messages = append(messages, append(memory.BytesOf(&syscall.Cmsghdr{Level: int32(level), Type: int32(kind)}), data...))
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
