//go:build linux

package socket

import (
	"cmp"
	"encoding/binary"
	"net/netip"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/machine/memory"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// HasLevel returns why a socket has no options of a level.
func (s *Socket) HasLevel(level int, get bool) error {
	switch {
	case level == sol:
	case s.family == syscall.AF_UNIX:
		return syscall.EOPNOTSUPP
	case level == ip, level == protocolOf(s.family, s.kind), level == ip6 && s.family == syscall.AF_INET6:
	case get && s.family == syscall.AF_INET:
		return syscall.EOPNOTSUPP
	default:
		return syscall.ENOPROTOOPT
	}
	return nil
}

// numberIn returns the int, or else the byte, at the front of an option's value.
func numberIn(data []byte) int {
	switch {
	case len(data) >= 4:
		return int(int32(binary.NativeEndian.Uint32(data)))
	case len(data) > 0:
		return int(data[0])
	}
	return 0
}

// Setsockopt sets an option of a level that the socket has.
func (s *Socket) Setsockopt(level, name int, data []byte) error {
	key := optionKey{level, name}
	if o, ok := plainOptions[key]; ok {
		if len(data) < 4 && key.level != ip {
			return syscall.EINVAL
		}
		return s.setPlain(key, o, numberIn(data))
	}
	return s.setSpecial(key, data)
}

func (s *Socket) setPlain(key optionKey, o plainOption, value int) error {
	stream := s.kind == syscall.SOCK_STREAM
	switch o.setting {
	case hooks.Class:
		if value &= 0xff; stream {
			value &^= 3 // TCP keeps the bits of ECN to itself
		}
	case hooks.Hops:
		if value == 0 {
			return syscall.EINVAL
		}
	case hooks.MulticastHops, hooks.MulticastHops6:
		if stream {
			return map[int]error{ip: syscall.EINVAL, ip6: syscall.ENOPROTOOPT}[key.level]
		}
	case hooks.MaxSegment:
		if least := 88; value > 0 && value < least {
			return syscall.EINVAL
		}
	case hooks.DeferAccept: // it ends with a retransmission, after 1 s, 3 s, 7 s and so on
		rounded := 0
		for rounded < min(value, 127) {
			rounded = 2*rounded + 1
		}
		value = rounded
	case priority:
		if value < o.least || value > o.most {
			return syscall.EPERM
		}
	}
	switch {
	case o.least == 0 && o.most == 0:
		value = vfs.Bit(value != 0)
	case value < o.least || value > o.most:
		return syscall.EINVAL
	case value == -1 && o.least == -1:
		value = o.usual
	}
	return s.Set(o.setting, int64(value)*int64(cmp.Or(o.unit, 1)))
}

// Linux doubles the sizes of buffers that programs ask for, within these limits.
const (
	leastReadBuffer  = 2304
	leastWriteBuffer = 4608
	mostBuffer       = 4 << 20 // net.core.rmem_max and wmem_max
)

// The modes of IP_MTU_DISCOVER.
const usualDiscovery, lastDiscovery = syscall.IP_PMTUDISC_WANT, 5

func (s *Socket) setSpecial(key optionKey, data []byte) error {
	value := numberIn(data)
	six := hooks.SocketOption(vfs.Bit(key.level == ip6))
	switch key {
	case optionKey{sol, syscall.SO_RCVBUF}, optionKey{sol, syscall.SO_SNDBUF}:
		if len(data) < 4 {
			return syscall.EINVAL
		}
		size := 2 * int64(min(uint32(value), mostBuffer))
		if key.name == syscall.SO_RCVBUF {
			return s.Set(hooks.ReadBuffer, max(size, leastReadBuffer))
		}
		return s.Set(hooks.WriteBuffer, max(size, leastWriteBuffer))
	case optionKey{sol, syscall.SO_LINGER}:
		if len(data) < syscall.SizeofLinger {
			return syscall.EINVAL
		}
		if value != 0 {
			s.Set(hooks.LingerTime, int64(uint32(numberIn(data[4:])))*int64(time.Second))
		}
		return s.Set(hooks.Lingers, int64(vfs.Bit(value != 0)))
	case optionKey{sol, syscall.SO_RCVTIMEO}, optionKey{sol, syscall.SO_SNDTIMEO}:
		if len(data) < 16 {
			return syscall.EINVAL
		}
		t := memory.Slice[syscall.Timeval](data)[0]
		if t.Usec < 0 || t.Usec >= 1e6 {
			return syscall.EDOM
		}
		limit, valid := vfs.Span(syscall.Timespec{Sec: t.Sec, Nsec: t.Usec * 1000})
		if !valid {
			limit = -1 // calls don't wait at all
		}
		return s.Set(receiveTimeout+hooks.SocketOption(key.name-syscall.SO_RCVTIMEO), int64(limit))
	case optionKey{sol, syscall.SO_RCVBUFFORCE}, optionKey{sol, syscall.SO_SNDBUFFORCE}, optionKey{sol, syscall.SO_MARK}:
		return syscall.EPERM // programs don't run as root
	case optionKey{sol, syscall.SO_TYPE}, optionKey{sol, syscall.SO_ERROR}, optionKey{sol, syscall.SO_PEERCRED},
		optionKey{sol, syscall.SO_ACCEPTCONN}, optionKey{sol, soProtocol}, optionKey{sol, soDomain},
		optionKey{sol, syscall.SO_SNDLOWAT}, optionKey{tcp, syscall.TCP_INFO}:
		return syscall.ENOPROTOOPT // they can only be read
	case optionKey{ip, syscall.IP_MTU_DISCOVER}, optionKey{ip6, syscall.IPV6_MTU_DISCOVER}:
		if value < 0 || value > lastDiscovery {
			return syscall.EINVAL
		}
		s.Set(discovery+six, int64(value-usualDiscovery))
		return s.Set(hooks.DontFragment+six, int64(vfs.Bit(value > usualDiscovery && value < lastDiscovery)))
	case optionKey{ip, syscall.IP_MULTICAST_IF}, optionKey{ip6, syscall.IPV6_MULTICAST_IF}:
		return s.setMulticastLink(six, data)
	case optionKey{ip, syscall.IP_ADD_MEMBERSHIP}, optionKey{ip, syscall.IP_DROP_MEMBERSHIP}:
		if len(data) < syscall.SizeofIPMreq {
			return syscall.EINVAL
		}
		return s.Join(netip.AddrFrom4([4]byte(data)), key.name == syscall.IP_ADD_MEMBERSHIP)
	case optionKey{ip6, syscall.IPV6_JOIN_GROUP}, optionKey{ip6, syscall.IPV6_LEAVE_GROUP}:
		if len(data) < syscall.SizeofIPv6Mreq {
			return syscall.EINVAL
		}
		return s.Join(netip.AddrFrom16([16]byte(data)), key.name == syscall.IPV6_JOIN_GROUP)
	case optionKey{ip, joinGroup}, optionKey{ip, leaveGroup}, optionKey{ip6, joinGroup}, optionKey{ip6, leaveGroup}:
		const size, address = 136, 8 // of struct group_req
		if len(data) < size {
			return syscall.EINVAL
		}
		group, err := s.parse(data[address:])
		if err != nil {
			return err
		}
		return s.Join(group.Inet.Addr(), key.name == joinGroup)
	}
	if o, ok := refusedOptions[key]; ok && o.value == value {
		return nil
	}
	return s.refuseOption(key)
}

// setMulticastLink takes the index of an interface, or for IPv4 an in_addr, ip_mreq or ip_mreqn.
func (s *Socket) setMulticastLink(six hooks.SocketOption, data []byte) error {
	if len(data) < 4 {
		return syscall.EINVAL
	}
	link := 0
	switch {
	case six != 0:
		link = numberIn(data)
	case len(data) >= syscall.SizeofIPMreqn && numberIn(data[8:]) != 0:
		link = numberIn(data[8:])
	case len(data) >= syscall.SizeofIPMreq && data[4] == 127, len(data) < syscall.SizeofIPMreq && data[0] == 127:
		link = loopbackLink
	}
	if link < 0 || link > ethernetLink {
		return syscall.ENODEV
	}
	return s.Set(hooks.MulticastLocal+six, int64(vfs.Bit(link == loopbackLink)))
}

// Getsockopt returns the value of an option of a level that the socket has.
func (s *Socket) Getsockopt(level, name int) ([]byte, error) {
	key := optionKey{level, name}
	if value := s.structure(key); value != nil {
		return value, nil
	}
	n, err := s.number(key)
	return binary.NativeEndian.AppendUint32(nil, uint32(n)), err
}

// number returns the value of an option that is an int.
func (s *Socket) number(key optionKey) (int64, error) {
	const usualBuffer, tcpReadBuffer, tcpWriteBuffer = 212992, 131072, 16384
	stream, isTCP := s.Socket.(hooks.Stream)
	six := hooks.SocketOption(vfs.Bit(key.level == ip6))
	switch key {
	case optionKey{sol, syscall.SO_ERROR}:
		errno := s.TakeError()
		s.stack.Machine.NoteError("connect", "", errno)
		return int64(errno), nil
	case optionKey{sol, syscall.SO_TYPE}:
		return int64(s.kind), nil
	case optionKey{sol, soDomain}:
		return int64(s.family), nil
	case optionKey{sol, soProtocol}:
		return int64(protocolOf(s.family, s.kind)), nil
	case optionKey{sol, syscall.SO_ACCEPTCONN}:
		return int64(vfs.Bit(s.listens())), nil
	case optionKey{sol, syscall.SO_SNDLOWAT}:
		return 1, nil
	case optionKey{sol, syscall.SO_MARK}:
		return 0, nil
	case optionKey{sol, syscall.SO_RCVBUF}:
		return cmp.Or(s.Option(hooks.ReadBuffer), int64(vfs.Bit(isTCP))*tcpReadBuffer, usualBuffer), nil
	case optionKey{sol, syscall.SO_SNDBUF}:
		return cmp.Or(s.Option(hooks.WriteBuffer), int64(vfs.Bit(isTCP))*tcpWriteBuffer, usualBuffer), nil
	case optionKey{tcp, syscall.TCP_MAXSEG}:
		return int64(stream.Info().Segment), nil
	case optionKey{ip, syscall.IP_MTU_DISCOVER}, optionKey{ip6, syscall.IPV6_MTU_DISCOVER}:
		return s.Option(discovery+six) + usualDiscovery, nil
	case optionKey{ip, syscall.IP_MULTICAST_IF}:
		return s.Option(hooks.MulticastLocal) * int64(numberIn([]byte{127, 0, 0, 1})), nil
	case optionKey{ip6, syscall.IPV6_MULTICAST_IF}:
		return s.Option(hooks.MulticastLocal6) * loopbackLink, nil
	}
	if o, ok := plainOptions[key]; ok {
		return s.Option(o.setting) / int64(cmp.Or(o.unit, 1)), nil
	}
	if o, ok := refusedOptions[key]; ok && o.value != unset {
		return int64(o.value), nil
	}
	return 0, s.refuseOption(key)
}

// structure returns the value of an option that is no int, and nil for all others.
func (s *Socket) structure(key optionKey) []byte {
	switch key {
	case optionKey{sol, syscall.SO_LINGER}:
		seconds := s.Option(hooks.LingerTime) / int64(time.Second)
		return memory.BytesOf(&syscall.Linger{Onoff: int32(s.Option(hooks.Lingers)), Linger: int32(seconds)})
	case optionKey{sol, syscall.SO_RCVTIMEO}, optionKey{sol, syscall.SO_SNDTIMEO}:
		t := syscall.NsecToTimeval(max(0, s.Option(receiveTimeout+hooks.SocketOption(key.name-syscall.SO_RCVTIMEO))))
		return memory.BytesOf(&t)
	case optionKey{sol, syscall.SO_PEERCRED}:
		if _, connected := s.Peer(); s.family != syscall.AF_UNIX || !connected && !s.listens() {
			return memory.BytesOf(&syscall.Ucred{Uid: ^uint32(0), Gid: ^uint32(0)})
		}
		return memory.BytesOf(&s.peer)
	case optionKey{tcp, syscall.TCP_INFO}:
		i := s.Socket.(hooks.Stream).Info()
		return memory.BytesOf(&syscall.TCPInfo{
			State: i.State, Retransmits: uint8(i.Retries), Total_retrans: uint32(i.Retransmitted),
			Snd_mss: uint32(i.Segment), Rcv_mss: uint32(i.Segment), Advmss: uint32(i.Segment), Snd_cwnd: uint32(i.Window),
			Rto: uint32(i.RTO.Microseconds()), Rtt: uint32(i.RTT.Microseconds()), Rttvar: uint32(i.RTTVariance.Microseconds()),
		})
	}
	return nil
}
