//go:build linux

package socket

import (
	"encoding/binary"
	"io/fs"
	"net/netip"
	"strconv"
	"syscall"
	"unsafe"

	"github.com/terrella-go/terrella/internal/machine/memory"
	"github.com/terrella-go/terrella/internal/machine/vfs"
)

// A Netlink socket tells programs about the interfaces of their machine: lo and eth0.
type Netlink struct {
	stack  *Stack
	Pid    int // of the process that has made it
	answer []byte
}

func (n *Netlink) TryRead(b []byte) (int, error) {
	if n.answer == nil {
		return 0, syscall.EAGAIN
	}
	k := copy(b, n.answer)
	n.answer = nil
	return k, nil
}

func (n *Netlink) TryWrite(b []byte) (int, error) { return len(b), n.ask(b) }
func (n *Netlink) Release()                       {}
func (n *Netlink) Fstat(to *syscall.Stat_t) error {
	vfs.DescribeSpecial(to, "socket", fs.ModeSocket|0o777)
	return nil
}

// Take returns the answer that waits, if any. It stays for who only peeks.
func (n *Netlink) Take(peek bool) []byte {
	answer := n.answer
	if !peek {
		n.answer = nil
	}
	return answer
}

// ask answers a request for all links or all addresses.
func (n *Netlink) ask(request []byte) error {
	if len(request) < syscall.NLMSG_HDRLEN {
		return syscall.EINVAL
	}
	header := (*syscall.NlMsghdr)(unsafe.Pointer(&request[0]))
	var out []byte
	switch header.Type {
	case syscall.RTM_GETLINK:
		for _, l := range n.links() {
			out = n.message(out, header.Seq, syscall.RTM_NEWLINK, l)
		}
	case syscall.RTM_GETADDR:
		for _, a := range n.addresses() {
			out = n.message(out, header.Seq, syscall.RTM_NEWADDR, a)
		}
	case syscall.RTM_GETROUTE:
	default:
		n.stack.Machine.Refuse("a netlink request of type " + strconv.Itoa(int(header.Type)))
		return syscall.EOPNOTSUPP
	}
	n.answer = n.message(out, header.Seq, syscall.NLMSG_DONE, make([]byte, 4))
	return nil
}

func (n *Netlink) message(out []byte, seq uint32, kind uint16, body []byte) []byte {
	size := syscall.NLMSG_HDRLEN + len(body)
	out = binary.NativeEndian.AppendUint32(out, uint32(size))
	out = binary.NativeEndian.AppendUint16(out, kind)
	out = binary.NativeEndian.AppendUint16(out, syscall.NLM_F_MULTI)
	out = binary.NativeEndian.AppendUint32(out, seq)
	out = binary.NativeEndian.AppendUint32(out, uint32(n.Pid))
	return padded(append(out, body...))
}

func padded(b []byte) []byte { return append(b, make([]byte, -len(b)&3)...) }

func attribute(out []byte, kind uint16, value []byte) []byte {
	out = binary.NativeEndian.AppendUint16(out, uint16(4+len(value)))
	out = binary.NativeEndian.AppendUint16(out, kind)
	return padded(append(out, value...))
}

func (n *Netlink) links() (all [][]byte) {
	for i, l := range n.stack.links() {
		m := syscall.IfInfomsg{Type: uint16(l.kind), Index: int32(i + 1), Flags: l.flags}
		b := attribute(memory.BytesOf(&m), syscall.IFLA_IFNAME, append([]byte(l.name), 0))
		b = attribute(b, syscall.IFLA_MTU, binary.NativeEndian.AppendUint32(nil, l.mtu))
		all = append(all, attribute(b, syscall.IFLA_ADDRESS, l.hardware))
	}
	return all
}

func (n *Netlink) addresses() [][]byte {
	own := n.stack.Machine.Network().Addrs()
	var out [][]byte
	for _, a := range []struct {
		at    netip.Prefix
		index uint32
	}{
		{netip.MustParsePrefix("127.0.0.1/8"), 1}, {netip.PrefixFrom(own[0], 8), 2},
		{netip.MustParsePrefix("::1/128"), 1}, {netip.PrefixFrom(own[1], 64), 2},
	} {
		m := syscall.IfAddrmsg{Family: syscall.AF_INET, Prefixlen: uint8(a.at.Bits()), Index: a.index}
		if a.at.Addr().Is6() {
			m.Family = syscall.AF_INET6
		}
		b := attribute(memory.BytesOf(&m), syscall.IFA_ADDRESS, a.at.Addr().AsSlice())
		if a.at.Addr().Is4() {
			b = attribute(b, syscall.IFA_LOCAL, a.at.Addr().AsSlice())
		}
		out = append(out, b)
	}
	return out
}
