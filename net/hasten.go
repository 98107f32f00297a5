package simnet

import (
	"cmp"
	"container/heap"
	"slices"
	"time"
)

// hasten is called when a fault of a link has ended. Before is the bandwidth that the link had.
//
// The time of a packet's arrival is fixed when it is sent, and later packets of its flow stay behind
// it. So a narrow or slow link would stay so long after the fault. Here each packet under way gets
// the time that the link now takes, if that is less.
func (n *Network) hasten(l *link, before int64) {
	now := n.now()
	sooner := func(leaves time.Duration) time.Duration {
		switch {
		case leaves <= now || l.Bandwidth > 0 && (before == 0 || l.Bandwidth <= before):
			return leaves
		case l.Bandwidth == 0:
			return now
		}
		return now + scale(leaves-now, float64(before)/float64(l.Bandwidth))
	}
	l.busy = sooner(l.busy)
	if l.latest <= now {
		return
	}
	var underWay []*packet
	for _, t := range n.agenda.packets {
		if p := t.run.(*packet); p.flow.link == l {
			underWay = append(underWay, p)
			p.flow.last = 0
		}
	}
	slices.SortFunc(underWay, func(a, b *packet) int {
		const sent = 1<<orderBits - 1
		return cmp.Compare(a.arrival.order&sent, b.arrival.order&sent)
	})
	l.latest = 0
	for _, p := range underWay {
		p.leaves = sooner(p.leaves)
		at := p.leaves + l.latency(p.key, drawLatency)
		switch {
		case p.extra:
			at = p.leaves + l.latency(p.key, drawSecondLatency)
		case p.overtaken && chance(p.key, drawReorder, l.Reorder):
			at += l.detour(p.key)
		}
		at = min(p.arrival.at, max(now, at))
		if !p.overtaken {
			at = max(at, p.flow.last)
			p.flow.last = at
		}
		p.arrival.at, l.latest = at, max(l.latest, at)
	}
	heap.Init(&n.agenda.packets)
	n.forPackets.by(n, n.agenda.packets.next())
}
