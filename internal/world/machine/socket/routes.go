//go:build linux

package socket

// This file describes links, addresses and routes in the messages of rtnetlink(7).

import (
	"bytes"
	"encoding/binary"
	"net/netip"
	"slices"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/memory"
)

// find returns the messages that answer a request, whose body is not empty. A dump asks for all of a kind.
func (n *Stack) find(kind uint16, body []byte, dump bool, user uint32) (found [][]byte, errno syscall.Errno) {
	wanted := func(a netip.Addr) bool { return body[0] == syscall.AF_UNSPEC || body[0] == familyOf(a) }
	switch links := n.Machine.Links(); {
	case kind == syscall.RTM_GETLINK:
		var asked syscall.IfInfomsg
		_, _ = binary.Decode(body, binary.NativeEndian, &asked) // a dump may have only the family
		name, _, _ := bytes.Cut(attributeIn(body, syscall.SizeofIfInfomsg, syscall.IFLA_IFNAME), []byte{0})
		for _, l := range links {
			if dump || int(asked.Index) == l.Index || string(name) == l.Name {
				found = append(found, linkMessage(l))
			}
		}
		if found == nil {
			return nil, syscall.ENODEV
		}
	case kind == syscall.RTM_GETADDR && dump:
		for i := range links[0].Addresses {
			for _, l := range links {
				if wanted(l.Addresses[i].Addr()) {
					found = append(found, addressMessage(l, l.Addresses[i]))
				}
			}
		}
	case kind == syscall.RTM_GETROUTE && dump:
		for _, r := range n.Machine.Routes() {
			if wanted(r.To.Addr()) {
				found = append(found, routeMessage(r, 0))
			}
		}
	case kind == syscall.RTM_GETROUTE:
		to, _ := netip.AddrFromSlice(attributeIn(body, syscall.SizeofRtMsg, syscall.RTA_DST))
		return n.routeTo(to, user)
	case kind == syscall.RTM_GETNEIGH && dump: // the network needs no ARP
	default:
		return nil, syscall.EOPNOTSUPP
	}
	return found, 0
}

// routeTo answers `ip route get`.
func (n *Stack) routeTo(to netip.Addr, user uint32) ([][]byte, syscall.Errno) {
	const cloned, uid = 0x200, 25 // RTM_F_CLONED, RTA_UID
	for _, r := range slices.Backward(n.Machine.Routes()) {
		if !r.To.Contains(to) {
			continue
		}
		for _, own := range n.Machine.Links()[r.Link-1].Addresses {
			if own.Addr().Is4() == to.Is4() {
				r.Source = own.Addr()
			}
		}
		if r.To = netip.PrefixFrom(to, to.BitLen()); r.Local {
			r.Link = machine.Loopback
		}
		return [][]byte{attribute(routeMessage(r, cloned), uid, word(user))}, 0
	}
	return nil, syscall.ENETUNREACH
}

func familyOf(a netip.Addr) uint8 {
	if a.Is4() {
		return syscall.AF_INET
	}
	return syscall.AF_INET6
}

func linkMessage(l machine.Link) []byte {
	const lowerUp, group, counters, counters64, stateUp = 0x10000, 27, 24, 23, 6
	state, broadcast := byte(stateUp), bytes.Repeat([]byte{0xff}, len(l.Hardware))
	if l.Index == machine.Loopback {
		state, broadcast = 0, l.Hardware
	}
	b := memory.BytesOf(&syscall.IfInfomsg{Type: uint16(l.Kind), Index: int32(l.Index), Flags: l.Flags | lowerUp})
	b = attribute(b, syscall.IFLA_IFNAME, ended(l.Name))
	b = attribute(b, syscall.IFLA_TXQLEN, word(machine.QueueLength))
	b = attribute(b, syscall.IFLA_OPERSTATE, []byte{state})
	b = attribute(b, syscall.IFLA_LINKMODE, []byte{0})
	b = attribute(b, syscall.IFLA_MTU, word(l.MTU))
	b = attribute(b, group, word(0))
	b = attribute(b, syscall.IFLA_QDISC, ended("noqueue"))
	b = attribute(b, syscall.IFLA_ADDRESS, l.Hardware)
	b = attribute(b, syscall.IFLA_BROADCAST, broadcast)
	b = attribute(b, counters64, make([]byte, 8*counters))
	return attribute(b, syscall.IFLA_STATS, make([]byte, 4*counters))
}

func addressMessage(l machine.Link, p netip.Prefix) []byte {
	const forEver = ^uint32(0)
	a := p.Addr()
	m := syscall.IfAddrmsg{
		Family: familyOf(a), Prefixlen: uint8(p.Bits()), Flags: syscall.IFA_F_PERMANENT, Index: uint32(l.Index),
	}
	if a.IsLoopback() {
		m.Scope = syscall.RT_SCOPE_HOST
	}
	b := attribute(memory.BytesOf(&m), syscall.IFA_ADDRESS, a.AsSlice())
	if a.Is4() {
		if b = attribute(b, syscall.IFA_LOCAL, a.AsSlice()); !a.IsLoopback() {
			b = attribute(b, syscall.IFA_BROADCAST, l.Broadcast().AsSlice())
		}
		b = attribute(b, syscall.IFA_LABEL, ended(l.Name))
	}
	return attribute(b, syscall.IFA_CACHEINFO, slices.Concat(word(forEver), word(forEver), word(0), word(0)))
}

// routeMessage describes a route of a table or, with flags, the way to one address.
func routeMessage(r machine.Route, flags uint32) []byte {
	to := r.To.Addr()
	m := syscall.RtMsg{
		Family: familyOf(to), Dst_len: uint8(r.To.Bits()), Table: syscall.RT_TABLE_MAIN, Type: syscall.RTN_UNICAST,
		Protocol: syscall.RTPROT_KERNEL, Scope: syscall.RT_SCOPE_LINK, Flags: flags,
	}
	if r.Local {
		m.Table, m.Type, m.Scope = syscall.RT_TABLE_LOCAL, syscall.RTN_LOCAL, syscall.RT_SCOPE_HOST
	}
	if flags != 0 {
		m.Table = syscall.RT_TABLE_MAIN
	}
	if r.Gateway.IsValid() || flags != 0 {
		m.Protocol = syscall.RTPROT_BOOT
	}
	if r.Gateway.IsValid() || flags != 0 || to.Is6() {
		m.Scope = syscall.RT_SCOPE_UNIVERSE
	}
	b := attribute(memory.BytesOf(&m), syscall.RTA_TABLE, word(uint32(m.Table)))
	if r.To.Bits() > 0 {
		b = attribute(b, syscall.RTA_DST, to.AsSlice())
	}
	if r.Gateway.IsValid() {
		b = attribute(b, syscall.RTA_GATEWAY, r.Gateway.AsSlice())
	}
	if r.Source.IsValid() {
		b = attribute(b, syscall.RTA_PREFSRC, r.Source.AsSlice())
	}
	return attribute(b, syscall.RTA_OIF, word(uint32(r.Link)))
}
