package simnet

import (
	"bytes"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// The random decisions about one packet. Each has a key of its own, so duplicating packets, say,
// does not change which ones are lost.
const (
	drawLoss uint64 = iota
	drawRun
	drawLatency
	drawDuplicate
	drawSecondLatency
	drawReorder
	drawLate
	drawCorrupt
	drawUncaught
	drawBit
	drawReset
	drawFail
	drawFragment // and those after it, one for each fragment
)

// chance draws whether something of the given ratio happens. Ratios of 0 and 1 need no draw.
func chance(k prng.Key, what uint64, ratio float64) bool {
	switch {
	case ratio <= 0:
		return false
	case ratio >= 1:
		return true
	}
	return fraction(k, what) < ratio
}

// fraction draws a number from [0, 1).
func fraction(k prng.Key, what uint64) float64 {
	return float64(k.Num(what).Uint64()>>11) / (1 << 53)
}

// redrawn returns the key for what is sent now; see hooks.Network.
func (n *Network) redrawn(key prng.Key) prng.Key {
	if n.redraw == nil {
		return key
	}
	if luck := n.redraw(); luck != 0 {
		return key.Num(luck)
	}
	return key
}

// send sends a packet, or loses it at once.
func (n *Network) send(p *packet) {
	f := p.flow
	l := f.link
	if n.closed || !l.from.up {
		n.freePacket(p)
		return
	}
	f.count++
	p.number = f.count
	p.key = n.redrawn(p.key)
	n.stats.Sent.add(p.size)
	if l.from != l.to {
		l.from.packetsSent++
	}
	n.recordSend(p)
	if why, fault := n.obstacle(p); why != passes {
		n.lose(p, l.from, why, fault)
		return
	}
	if l.perfect && (f.last == 0 || f.last < n.now()) {
		f.last = 0
		n.ready = append(n.ready, p)
		return
	}
	n.sendOver(l, p)
}

// passes is the reason of a packet that is not lost.
const passes = reasons

// obstacle returns why a packet is lost when it is sent, and the event of the fault to blame.
func (n *Network) obstacle(p *packet) (Reason, uint64) {
	l := p.flow.link
	if why, fault := n.cutOff(l); why != passes {
		return why, fault
	}
	if l.down(n.nowIf(l.FlapDown > 0)) {
		return LostToFlap, trace.None
	}
	if l.LoseOver > 0 && int(p.size) > l.LoseOver {
		return LostToSize, trace.None
	}
	for _, c := range [...]*tcpConn{p.from, p.to} {
		if c != nil && c.forgotten {
			return LostToMemory, c.forgottenBy
		}
	}
	if int(p.size) > l.mtu() && p.kind == datagram && l.from != l.to && !n.fit(p) {
		return LostToSize, trace.None
	}
	if n.lossy(l, p) {
		return LostOnLink, trace.None
	}
	if chance(p.key, drawReset, l.Reset) && p.from != nil && p.kind != segmentReset {
		n.resetOnTheWay(p)
		return LostToReset, trace.None
	}
	return passes, trace.None
}

// nowIf returns the time if it is needed. Reading the clock costs time.
func (n *Network) nowIf(needed bool) time.Duration {
	if !needed {
		return 0
	}
	return n.now()
}

// fit handles a datagram that is larger than the MTU. It reports false if the datagram is lost.
func (n *Network) fit(p *packet) bool {
	l := p.flow.link
	switch l.Oversize {
	case Discard:
		return false
	case Truncate:
		cut := int(p.size) - l.mtu()
		p.payload = p.payload[:max(0, len(p.payload)-cut)]
	}
	return true
}

// lossy draws whether the link loses a packet. Each fragment can be lost.
func (n *Network) lossy(l *link, p *packet) bool {
	if l.Loss == 0 {
		return false
	}
	if l.LossRun > 1 {
		return l.inRun(p.key)
	}
	if chance(p.key, drawLoss, l.Loss) {
		return true
	}
	if p.kind == datagram && int(p.size) > l.mtu() && l.Oversize == Fragment {
		for i := range uint64((int(p.size) - 1) / l.mtu()) {
			if chance(p.key, drawFragment+i, l.Loss) {
				return true
			}
		}
	}
	return false
}

// inRun draws the next state of Gilbert's model. In its bad state, which lasts LossRun packets on
// average, all packets are lost. It is entered as often as Loss requires.
func (l *link) inRun(k prng.Key) bool {
	if l.Loss >= 1 {
		return true
	}
	if l.burst {
		l.burst = !chance(k, drawRun, 1/l.LossRun)
	} else {
		l.burst = chance(k, drawLoss, l.Loss/(l.LossRun*(1-l.Loss)))
	}
	return l.burst
}

func (n *Network) sendOver(l *link, p *packet) {
	now := n.now()
	leaves := now
	if l.Bandwidth > 0 {
		if l.busy > now && l.queued(now)+int64(p.size) > l.queue() {
			n.lose(p, l.from, LostToQueue, trace.None)
			return
		}
		leaves = max(now, l.busy) + spell(int64(p.size), l.Bandwidth)
		l.busy = leaves
	}
	p.leaves = leaves
	if chance(p.key, drawCorrupt, l.Corrupt) {
		p.flip = flippedBit(p)
	}
	if chance(p.key, drawDuplicate, l.Duplicate) {
		n.duplicate(p, leaves+l.latency(p.key, drawSecondLatency))
	}
	n.depart(p, leaves+l.latency(p.key, drawLatency), l)
}

// caught is the flipped bit of a packet whose checksum detects the damage.
const caught = -1

// flippedBit draws which bit of the data flips, counted from 1. Damage to headers is always
// detected.
func flippedBit(p *packet) int32 {
	bits := 8 * uint64(int(p.length)+len(p.payload))
	if bits == 0 || !chance(p.key, drawUncaught, p.flow.link.Uncaught) {
		return caught
	}
	return 1 + int32(p.key.Num(drawBit).Stream().Uint64N(bits))
}

// damage flips the drawn bit of a datagram.
func (p *packet) damage() {
	if bit := p.flip - 1; p.flip > 0 && int(bit/8) < len(p.payload) {
		p.payload[bit/8] ^= 1 << (bit % 8)
	}
}

// depart lets a packet arrive at the given time, after those before it unless it is reordered.
func (n *Network) depart(p *packet, arrives time.Duration, l *link) {
	f := p.flow
	if p.overtaken = chance(p.key, drawReorder, l.Reorder); p.overtaken {
		arrives += l.detour(p.key)
	} else {
		arrives = max(arrives, f.last)
		f.last = arrives
	}
	n.launch(p, arrives)
}

// duplicate sends a packet once more. The copy may overtake others.
func (n *Network) duplicate(p *packet, arrives time.Duration) {
	q := n.newPacket(p.flow, p.kind)
	*q = *p
	q.payload, q.extra, q.overtaken = bytes.Clone(p.payload), true, true
	n.stats.Duplicated.add(q.size)
	if n.log != nil && p.recorded() {
		n.log.AddCaused(p.sent, trace.Duplicate, p.flow.link.from.name, p.subject(), packetDetails[p.kind]...)
	}
	n.launch(q, arrives)
}

// detour returns how much longer a reordered packet takes.
func (l *link) detour(k prng.Key) time.Duration { return scale(l.reorderBy(), fraction(k, drawLate)) }

func (l *link) reorderBy() time.Duration {
	if l.ReorderBy == 0 {
		return defaultReorderBy
	}
	return l.ReorderBy
}

func (l *link) queue() int64 {
	if l.Queue == 0 {
		return defaultQueue
	}
	return l.Queue
}

// queued returns how many bytes wait for bandwidth.
func (l *link) queued(now time.Duration) int64 {
	wait := l.busy - now
	return int64(wait/time.Second)*l.Bandwidth + int64(wait%time.Second)*l.Bandwidth/int64(time.Second)
}

// spell returns how long size bytes take at a bandwidth.
func spell(size, bandwidth int64) time.Duration {
	return time.Duration(size/bandwidth)*time.Second +
		time.Duration((size%bandwidth)*int64(time.Second)/bandwidth)
}

func (l *link) latency(k prng.Key, what uint64) time.Duration {
	if l.Latency == nil {
		return 0
	}
	d := max(0, l.Latency.Quantile(fraction(k, what)))
	if l.slow.on {
		d = scale(d, l.factor)
	}
	return d
}

// arrive delivers a packet to its receiver, or loses it there.
func (n *Network) arrive(p *packet) {
	l := p.flow.link
	if l.clog.on || l.to.paused {
		l.held = append(l.held, p)
		return
	}
	if why, fault := n.cutOff(l); why != passes {
		n.lose(p, l.to, why, fault)
		return
	}
	switch {
	case !l.to.up:
		n.lose(p, l.to, LostToDown, trace.None)
	case p.flip == caught:
		n.lose(p, l.to, LostToCorrupt, trace.None)
	case p.kind == datagram:
		n.arriveDatagram(p)
	case p.kind == unreachable:
		n.arriveUnreachable(p)
	default:
		n.arriveSegment(p)
	}
}
