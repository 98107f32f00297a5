package simnet

import (
	"fmt"
	"net/netip"
	"slices"

	"github.com/terrella-go/terrella/internal/hooks"
)

// This file has what Docker adds to a network: published ports, fixed addresses, and names that come and go.

// A container is what a host has if Docker runs it.
type container struct {
	contained bool
	hidden    bool   // its names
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

func init() {
	locked := func(host any, f func(h *Host)) {
		h := host.(*Host)
		h.net.lock()
		defer h.net.unlock()
		f(h)
	}
	hooks.Contain = func(host any, sink bool) { locked(host, func(h *Host) { h.contained, h.sink = true, sink }) }
	hooks.SinkPort = func(host any, port uint16) { locked(host, func(h *Host) { h.sinkPort = port }) }
	hooks.HideNames = func(host any, hidden bool) { locked(host, func(h *Host) { h.hidden = hidden }) }
	hooks.Publish = func(host any, published, port uint16) {
		locked(host, func(h *Host) { h.net.published = append(h.net.published, publication{h, published, port}) })
	}
	hooks.Unpublish = func(host any) {
		locked(host, func(h *Host) {
			h.net.published = slices.DeleteFunc(h.net.published, func(p publication) bool { return p.host == h })
		})
	}
	hooks.IsHidden = func(host any, name string) (hidden bool) {
		locked(host, func(h *Host) {
			hidden = slices.ContainsFunc(h.net.called(canonical(name)), func(o *Host) bool { return o.hidden })
		})
		return hidden
	}
	hooks.FixAddress = func(host any, address netip.Addr) (err error) {
		locked(host, func(h *Host) { err = h.fixAddress(address) })
		return err
	}
}

func (h *Host) fixAddress(address netip.Addr) error {
	if other := h.net.byAddr[address]; other != nil && other != h {
		return fmt.Errorf("its fixed address %v is that of %s", address, other.name)
	}
	delete(h.net.byAddr, h.ip4)
	h.ip4, h.fixed, h.net.byAddr[address] = address, address, h
	return nil
}

// forwarded returns where a connection to an address leads. If the host has no server at a loopback address, that
// may be the shared host, or a published port.
func (h *Host) forwarded(to netip.AddrPort) netip.AddrPort {
	n := h.net
	if n.shared == nil && n.published == nil || !to.Addr().IsLoopback() || h.serves(to) {
		return to
	}
	at := func(other *Host, port uint16) netip.AddrPort {
		if to.Addr().Is4() {
			return netip.AddrPortFrom(other.ip4, port)
		}
		return netip.AddrPortFrom(other.ip6, port)
	}
	if n.shared != nil && n.shared != h && n.shared.serves(to) {
		return at(n.shared, to.Port())
	}
	for _, p := range n.published {
		switch {
		case h.contained || p.host == h:
		case p.published == to.Port() && !p.host.hidden:
			return at(p.host, p.port)
		case p.published == 0 && p.host.serves(to):
			return at(p.host, to.Port())
		}
	}
	return to
}

// sharesLoopback reports whether other hosts reach the servers at the host's loopback addresses.
func (h *Host) sharesLoopback() bool {
	return h == h.net.shared || slices.Contains(h.net.published, publication{host: h})
}
