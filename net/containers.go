package simnet

import (
	"fmt"
	"net/netip"
	"slices"
)

// This file has what Docker adds to a network: published ports, fixed addresses, and names that come and go.

// A container is what a host has if Docker runs it.
type container struct {
	contained bool
	hidden    bool   // its names
	avoided   bool   // by the names that it has in common with others
	sink      bool   // traces keep nothing of what its packets say
	sinkPort  uint16 // the same for the connections to one port
	fixed     netip.Addr
}

// A publication leads from a port of the loopback addresses to a host. Without ports, it stands for all that the host
// serves.
type publication struct {
	host            *Host
	published, port uint16
}

// locked calls f with the lock of the network held.
func (in hostInside) locked(f func(h *Host)) {
	in.h.net.lock()
	defer in.h.net.unlock()
	f(in.h)
}

func (in hostInside) Contain(sink bool) {
	in.locked(func(h *Host) { h.contained, h.sink = true, sink })
}

func (in hostInside) SinkPort(port uint16) { in.locked(func(h *Host) { h.sinkPort = port }) }

func (in hostInside) HideNames(hidden bool) { in.locked(func(h *Host) { h.hidden = hidden }) }

func (in hostInside) Avoid(avoided bool) { in.locked(func(h *Host) { h.avoided = avoided }) }

func (in hostInside) Publish(published, port uint16) {
	in.locked(func(h *Host) { h.net.published = append(h.net.published, publication{h, published, port}) })
}

func (in hostInside) Unpublish() {
	in.locked(func(h *Host) {
		h.net.published = slices.DeleteFunc(h.net.published, func(p publication) bool { return p.host == h })
	})
}

func (in hostInside) TakePublished(from string) {
	in.locked(func(h *Host) {
		for i, p := range h.net.published {
			if p.host.name == from {
				h.net.published[i].host = h
			}
		}
	})
}

func (in hostInside) IsHidden(name string) (hidden bool) {
	in.locked(func(h *Host) {
		hidden = slices.ContainsFunc(h.net.called(canonical(name)), func(o *Host) bool { return o.hidden })
	})
	return hidden
}

func (in hostInside) FixAddress(address netip.Addr) (err error) {
	in.locked(func(h *Host) { err = h.fixAddress(address) })
	return err
}

func (h *Host) fixAddress(address netip.Addr) error {
	if other := h.net.byAddr[address]; other != nil && other != h {
		return fmt.Errorf("its fixed address %v is that of %s", address, other.name)
	}
	delete(h.net.byAddr, h.ip4)
	h.ip4, h.fixed, h.net.byAddr[address] = address, address, h
	return nil
}

// dockerHost is the address at which containers reach the machine that runs them.
var dockerHost = netip.MustParseAddr("172.17.0.1")

// namesDockerHost reports whether a name that no node has leads there, as it does under Docker Desktop.
func (n *Network) namesDockerHost(key string) bool {
	contained := func(h *Host) bool { return h.contained }
	return key == canonical("host.docker.internal") && slices.ContainsFunc(n.hosts, contained)
}

// isDockerHost reports whether an address is that one, and no node has taken it.
func (h *Host) isDockerHost(a netip.Addr) bool {
	return a == dockerHost && h.net.byAddr[a] == nil && (h.contained || h.net.published != nil)
}

// forwarded returns where a connection to an address leads. If the host has no server at a loopback address, that
// may be the shared host, or a published port. A container reaches those at the address of Docker's host.
func (h *Host) forwarded(to netip.AddrPort) netip.AddrPort {
	n, outward := h.net, h.isDockerHost(to.Addr())
	if !outward && (n.shared == nil && n.published == nil || !to.Addr().IsLoopback() || h.serves(to)) {
		return to
	}
	local := to
	if outward {
		local = netip.AddrPortFrom(loopbackOf(to.Addr()), to.Port())
	}
	at := func(other *Host, port uint16) netip.AddrPort {
		if to.Addr().Is4() {
			return netip.AddrPortFrom(other.ip4, port)
		}
		return netip.AddrPortFrom(other.ip6, port)
	}
	if n.shared != nil && n.shared != h && n.shared.serves(local) {
		return at(n.shared, to.Port())
	}
	for _, p := range n.published {
		switch {
		case !outward && (h.contained || p.host == h):
		case p.published == to.Port() && !p.host.hidden:
			return at(p.host, p.port)
		case p.published == 0 && p.host.serves(local):
			return at(p.host, to.Port())
		}
	}
	return to
}

// sharesLoopback reports whether other hosts reach the servers at the host's loopback addresses.
func (h *Host) sharesLoopback() bool {
	return h == h.net.shared || slices.Contains(h.net.published, publication{host: h})
}
