//go:build linux

package socket

import (
	"bytes"
	"encoding/binary"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine"
)

// An InterfaceRequest is a struct ifreq; see netdevice(7).
type InterfaceRequest struct {
	Name  [syscall.IFNAMSIZ]byte
	Value [24]byte
}

// Interfaces answers SIOCGIFCONF.
func (n *Stack) Interfaces() (all []InterfaceRequest) {
	for _, l := range n.Machine.Links() {
		var r InterfaceRequest
		copy(r.Name[:], l.Name)
		_ = n.AskInterface(syscall.SIOCGIFADDR, &r) // it exists
		all = append(all, r)
	}
	return all
}

// InterfaceRequests are those of ioctl that AskInterface answers.
var InterfaceRequests = []uint32{
	syscall.SIOCGIFNAME, syscall.SIOCGIFINDEX, syscall.SIOCGIFFLAGS, syscall.SIOCGIFMTU, syscall.SIOCGIFHWADDR,
	syscall.SIOCGIFADDR, syscall.SIOCGIFNETMASK, syscall.SIOCGIFBRDADDR, syscall.SIOCGIFDSTADDR,
	syscall.SIOCGIFMETRIC, syscall.SIOCGIFMAP, syscall.SIOCGIFTXQLEN,
}

// InterfaceChanges are the requests of ioctl that need CAP_NET_ADMIN.
var InterfaceChanges = []uint32{
	syscall.SIOCSIFFLAGS, syscall.SIOCSIFMTU, syscall.SIOCSIFHWADDR, syscall.SIOCSIFADDR, syscall.SIOCSIFNETMASK,
	syscall.SIOCSIFBRDADDR, syscall.SIOCSIFTXQLEN, syscall.SIOCSIFNAME, syscall.SIOCADDRT, syscall.SIOCDELRT,
}

// AskInterface fills in what a request asks about one interface.
func (n *Stack) AskInterface(request uint32, r *InterfaceRequest) error {
	order := binary.NativeEndian
	name, _, _ := bytes.Cut(r.Name[:], []byte{0})
	address := func(family uint32, data ...byte) []byte {
		return append(order.AppendUint16(nil, uint16(family)), data...)
	}
	for _, l := range n.Machine.Links() {
		if request == syscall.SIOCGIFNAME && int(order.Uint32(r.Value[:])) == l.Index {
			copy(r.Name[:], l.Name+"\x00")
			return nil
		}
		if request == syscall.SIOCGIFNAME || string(name) != l.Name {
			continue
		}
		broadcast := append([]byte{0, 0}, l.Broadcast().AsSlice()...)
		if l.Flags&syscall.IFF_BROADCAST == 0 {
			broadcast = nil
		}
		clear(r.Value[:])
		copy(r.Value[:], map[uint32][]byte{
			syscall.SIOCGIFINDEX:   order.AppendUint32(nil, uint32(l.Index)),
			syscall.SIOCGIFFLAGS:   order.AppendUint16(nil, uint16(l.Flags)),
			syscall.SIOCGIFMTU:     order.AppendUint32(nil, l.MTU),
			syscall.SIOCGIFHWADDR:  address(l.Kind, l.Hardware...),
			syscall.SIOCGIFADDR:    append(address(syscall.AF_INET, 0, 0), l.Addresses[0].Addr().AsSlice()...),
			syscall.SIOCGIFDSTADDR: append(address(syscall.AF_INET, 0, 0), l.Addresses[0].Addr().AsSlice()...),
			syscall.SIOCGIFTXQLEN:  word(machine.QueueLength),
			syscall.SIOCGIFNETMASK: address(syscall.AF_INET, 0, 0, 255),
			syscall.SIOCGIFBRDADDR: address(syscall.AF_INET, broadcast...),
		}[request])
		return nil
	}
	return syscall.ENODEV
}
