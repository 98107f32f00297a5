//go:build linux

package socket

import (
	"bytes"
	"encoding/binary"
	"syscall"
)

// An InterfaceRequest is a struct ifreq; see netdevice(7).
type InterfaceRequest struct {
	Name  [syscall.IFNAMSIZ]byte
	Value [24]byte
}

// A link is a network interface, with its IPv4 address in a network of 8 bits.
type link struct {
	name              string
	kind, flags, mtu  uint32
	hardware, address []byte
}

// links returns the interfaces of the machine, by their indices from 1.
func (n *Stack) links() []link {
	const up = syscall.IFF_UP | syscall.IFF_RUNNING
	own := n.Machine.Network().Addrs()[0].AsSlice()
	return []link{
		{"lo", syscall.ARPHRD_LOOPBACK, up | syscall.IFF_LOOPBACK, 65536, make([]byte, 6), []byte{127, 0, 0, 1}},
		{"eth0", syscall.ARPHRD_ETHER, up | syscall.IFF_BROADCAST | syscall.IFF_MULTICAST, 1500,
			append([]byte{2, 0}, own...), own}, // 02: locally administered
	}
}

// Interfaces answers SIOCGIFCONF.
func (n *Stack) Interfaces() (all []InterfaceRequest) {
	for _, l := range n.links() {
		var r InterfaceRequest
		copy(r.Name[:], l.name)
		_ = n.AskInterface(syscall.SIOCGIFADDR, &r) // it exists
		all = append(all, r)
	}
	return all
}

// InterfaceRequests are those of ioctl that AskInterface answers.
var InterfaceRequests = []uint32{
	syscall.SIOCGIFNAME, syscall.SIOCGIFINDEX, syscall.SIOCGIFFLAGS, syscall.SIOCGIFMTU, syscall.SIOCGIFHWADDR,
	syscall.SIOCGIFADDR, syscall.SIOCGIFNETMASK, syscall.SIOCGIFBRDADDR,
}

// AskInterface fills in what a request asks about one interface.
func (n *Stack) AskInterface(request uint32, r *InterfaceRequest) error {
	order := binary.NativeEndian
	name, _, _ := bytes.Cut(r.Name[:], []byte{0})
	address := func(family uint32, data ...byte) []byte {
		return append(order.AppendUint16(nil, uint16(family)), data...)
	}
	for i, l := range n.links() {
		if request == syscall.SIOCGIFNAME && int(order.Uint32(r.Value[:])) == i+1 {
			copy(r.Name[:], l.name+"\x00")
			return nil
		}
		if request == syscall.SIOCGIFNAME || string(name) != l.name {
			continue
		}
		broadcast := []byte{0, 0, l.address[0], 255, 255, 255}
		if l.flags&syscall.IFF_BROADCAST == 0 {
			broadcast = nil
		}
		clear(r.Value[:])
		copy(r.Value[:], map[uint32][]byte{
			syscall.SIOCGIFINDEX:   order.AppendUint32(nil, uint32(i+1)),
			syscall.SIOCGIFFLAGS:   order.AppendUint16(nil, uint16(l.flags)),
			syscall.SIOCGIFMTU:     order.AppendUint32(nil, l.mtu),
			syscall.SIOCGIFHWADDR:  address(l.kind, l.hardware...),
			syscall.SIOCGIFADDR:    append(address(syscall.AF_INET, 0, 0), l.address...),
			syscall.SIOCGIFNETMASK: address(syscall.AF_INET, 0, 0, 255),
			syscall.SIOCGIFBRDADDR: address(syscall.AF_INET, broadcast...),
		}[request])
		return nil
	}
	return syscall.ENODEV
}
