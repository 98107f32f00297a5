package simnet

import (
	"net/netip"
	"strconv"

	"github.com/terrella-go/terrella/internal/world/trace"
)

func (in hostInside) Flow(local, remote netip.AddrPort) string {
	h := in.h
	h.net.mu.Lock() // not lock, since to look must deliver no packet
	defer h.net.mu.Unlock()
	if c := h.conns[connID{local, remote}]; c != nil {
		return c.out.name
	}
	return ""
}

// noteSent tells the world of data that a program writes to a link, if the world has asked for that.
func (n *Network) noteSent(l *link, data []byte) {
	if n.sent != nil && l != nil {
		n.sent(l.from.name, l.to.name, data)
	}
}

// attachPayload attaches the data of a packet to the event of its sending, if the whole run is
// recorded.
func (n *Network) attachPayload(p *packet) {
	if !n.log.KeepsAll() || p.sent == trace.None || p.flow.link.from.sink || p.flow.link.to.sink {
		return
	}
	var data []byte
	switch link := p.flow.link; {
	case p.kind == segmentData && (p.from.local.Port() == link.from.sinkPort || p.from.remote.Port() == link.to.sinkPort):
		return
	case p.kind == segmentData && p.length > 0 && p.seq >= p.from.unacked:
		a, b := p.from.snd.span(int(p.seq-p.from.unacked), int(p.length))
		data = append(append(data, a...), b...)
		n.log.Attach(p.sent, trace.AttachedOffset, strconv.AppendUint(nil, p.seq, 10))
	case len(p.payload) > 0:
		data = append(data, p.payload...)
	default:
		return
	}
	n.log.Attach(p.sent, trace.AttachedPayload, data)
}
