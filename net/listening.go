package simnet

import (
	"cmp"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// listening is what a host remembers of the ports at which its programs have waited for others.
type listening struct {
	ever  []hooks.Port
	opens int
	shut  time.Time // see hooks.Ports.Shut
	local []int     // the first ports of its own loopback that it has dialled
	sent  []int     // the same for ports at which its datagrams have found nobody
	asked []int     // the first ports that other hosts have dialled

	early []peerPort // the first ports that it has dialled before they were ever open
}

// A peerPort is a TCP port of a host.
type peerPort struct {
	host   *Host
	number int
	// fromAfar says that another host has dialled it by its address, and so can't reach a listener on its loopback.
	fromAfar bool
}

// wasOpen reports whether a program has ever listened at the port.
func (p peerPort) wasOpen() bool {
	return slices.ContainsFunc(p.host.listening.ever, func(o hooks.Port) bool {
		return o.Number == p.number && !o.UDP && !(o.Loopback && p.fromAfar)
	})
}

// notePeerPort is called when the host dials a port, which may be its own.
func (h *Host) notePeerPort(p peerPort) {
	const most = 32
	if p.wasOpen() {
		h.heard.FoundServer = true
	} else if early := h.listening.early; len(early) < most && !slices.Contains(early, p) {
		h.listening.early = append(early, p)
	}
}

func (in hostInside) Unanswered() (addresses []string) {
	h := in.h
	h.net.lock()
	defer h.net.unlock()
	for _, p := range h.listening.early {
		if !p.wasOpen() {
			addresses = append(addresses, h.addressOf(p))
		}
	}
	return addresses
}

// addressOf returns a port as this host would write it.
func (h *Host) addressOf(p peerPort) string {
	name := p.host.name
	if p.host == h {
		name = "localhost"
	}
	return name + ":" + strconv.Itoa(p.number)
}

func (in hostInside) Ports() hooks.Ports { return in.h.listeningPorts() }

// asPort describes a socket on a port.
func (b *binding) asPort(port uint16) hooks.Port {
	return hooks.Port{Number: int(port), UDP: b.udp != nil, Loopback: b.addr.IsLoopback()}
}

// noteListening is called when a socket begins to wait for others.
func (h *Host) noteListening(b *binding, port uint16) {
	if p := b.asPort(port); !slices.Contains(h.listening.ever, p) {
		h.listening.ever = append(h.listening.ever, p)
		h.noteOpened(p)
	}
	h.listening.opens++
	h.listening.shut = time.Time{}
}

// noteShut is called when a program closes a TCP listener.
func (h *Host) noteShut() { h.listening.shut = cmp.Or(h.listening.shut, kernel.WorldTime()) }

// noteLocalDial is called when the host dials an address that no published port leads away from.
func (h *Host) noteLocalDial(to netip.AddrPort) {
	if to.Addr().IsLoopback() {
		h.listening.local = withPort(h.listening.local, to)
	}
}

// noteLocalDatagram is called when a datagram arrives at a port that has no socket.
func (h *Host) noteLocalDatagram(to netip.AddrPort) {
	if to.Addr().IsLoopback() && h.opened[to.Port()] == 0 {
		h.listening.sent = withPort(h.listening.sent, to)
	}
}

// withPort adds the port of an address to a list, unless that has it, or is long.
func withPort(ports []int, of netip.AddrPort) []int {
	const most = 256
	if port := int(of.Port()); len(ports) < most && !slices.Contains(ports, port) {
		return append(ports, port)
	}
	return ports
}

func (h *Host) listeningPorts() hooks.Ports {
	h.net.lock()
	defer h.net.unlock()
	ports := hooks.Ports{Ever: slices.Clone(h.listening.ever), Opens: h.listening.opens, Shut: h.listening.shut}
	for key, bindings := range h.ports {
		for _, b := range bindings {
			if p := b.asPort(key.port); slices.Contains(ports.Ever, p) && (b.tcp == nil || !b.tcp.idle) {
				ports.Open = append(ports.Open, p)
			}
		}
	}
	opened := func(port int) bool { return peerPort{host: h, number: port}.wasOpen() }
	ports.Missed = slices.DeleteFunc(slices.Clone(h.listening.local), opened)
	for _, port := range h.listening.sent {
		if h.opened[uint16(port)] == 0 && !slices.Contains(ports.Missed, port) {
			ports.Missed = append(ports.Missed, port)
		}
	}
	ports.Lacking = slices.DeleteFunc(slices.Clone(h.listening.asked), opened)
	ports.Used = len(ports.Lacking) < len(h.listening.asked)
	byNumber := func(a, b hooks.Port) int { return cmp.Compare(a.Number, b.Number) }
	slices.SortFunc(ports.Open, byNumber)
	slices.SortFunc(ports.Ever, byNumber)
	return ports
}
