//go:build linux

package socket

import (
	"encoding/binary"
	"net/netip"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/hooks"
)

func (s *Socket) parse(b []byte) (a hooks.SocketAddr, err error) {
	if len(b) < 2 {
		return a, syscall.EINVAL
	}
	family := int(binary.NativeEndian.Uint16(b))
	switch {
	case family == syscall.AF_UNSPEC:
		return a, nil
	case family == syscall.AF_INET && s.family == syscall.AF_INET6 && s.kind == syscall.SOCK_DGRAM && len(b) >= 16:
		a.Inet = netip.AddrPortFrom(netip.AddrFrom4([4]byte(b[4:8])), binary.BigEndian.Uint16(b[2:]))
		return a, nil
	case family != s.family && (s.family == syscall.AF_UNIX || s.family == syscall.AF_INET6 && len(b) < 24):
		return a, syscall.EINVAL
	case family != s.family:
		return a, syscall.EAFNOSUPPORT
	case family == syscall.AF_UNIX:
		name := string(b[2:])
		if strings.HasPrefix(name, "\x00") && len(name) > 1 {
			return hooks.SocketAddr{Path: "@" + name[1:]}, nil // an abstract name
		}
		name, _, _ = strings.Cut(name, "\x00")
		return hooks.SocketAddr{Path: name}, nil
	case family == syscall.AF_INET && len(b) >= 8:
		a.Inet = netip.AddrPortFrom(netip.AddrFrom4([4]byte(b[4:8])), binary.BigEndian.Uint16(b[2:]))
		return a, nil
	case family == syscall.AF_INET6 && len(b) >= 24:
		a.Inet = netip.AddrPortFrom(netip.AddrFrom16([16]byte(b[8:24])).Unmap(), binary.BigEndian.Uint16(b[2:]))
		return a, nil
	}
	return a, syscall.EINVAL
}

// Format returns a sockaddr. A socket of IPv6 sees IPv4 addresses as mapped ones.
func (s *Socket) Format(a hooks.SocketAddr) []byte {
	b := binary.NativeEndian.AppendUint16(nil, uint16(s.family))
	switch a.Inet = s.stack.shown(a.Inet); s.family {
	case syscall.AF_UNIX:
		a.Path = s.stack.unix.shown(a.Path)
		switch {
		case a.Path == "":
			return b
		case strings.HasPrefix(a.Path, "@"):
			return append(append(b, 0), a.Path[1:]...)
		}
		return append(append(b, a.Path...), 0)
	case syscall.AF_INET:
		four := [4]byte{}
		if a.Inet.Addr().Is4() {
			four = a.Inet.Addr().As4()
		}
		b = binary.BigEndian.AppendUint16(b, a.Inet.Port())
		return append(append(b, four[:]...), make([]byte, 8)...)
	}
	sixteen := [16]byte{}
	if a.Inet.Addr().IsValid() {
		sixteen = a.Inet.Addr().As16()
	}
	b = binary.BigEndian.AppendUint16(b, a.Inet.Port())
	b = append(b, 0, 0, 0, 0)
	return append(append(b, sixteen[:]...), 0, 0, 0, 0)
}
