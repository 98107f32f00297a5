package simnet

import (
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
)

// headers returns the bytes of a segment that are not data.
func (c *tcpConn) headers() int {
	if c.remote.Addr().Is4() {
		return tcpHeader4
	}
	return tcpHeader6
}

// segmentSize returns how much data a segment may hold.
func (c *tcpConn) segmentSize() int {
	l := c.out.link
	if l.uniform && !c.opts.on(hooks.MaxSegment) {
		return largeSegment - c.headers()
	}
	return max(1, c.packetData())
}

// unsent returns how many bytes were written and not yet sent.
func (c *tcpConn) unsent() int { return int(c.written - min(c.written, c.most)) }

// outstanding reports whether sent data is not acknowledged yet.
func (c *tcpConn) outstanding() bool { return c.next > c.unacked }

// packet makes a segment, which also acknowledges everything received.
func (c *tcpConn) packet(kind packetKind, seq uint64, length int) *packet {
	p := c.net.newPacket(&c.out, kind)
	p.from, p.to = c, c.peer
	p.seq, p.length = seq, int32(length)
	p.size = int32(c.headers() + length)
	p.ack = c.expected
	c.ackOwed, c.unanswered = false, 0
	c.granted = max(c.granted, c.expected+uint64(max(0, c.recvCap()-c.rcv.n)))
	p.window = c.granted
	p.key = c.out.key.Num(uint64(kind)).Num(seq).Num(c.attempt)
	return p
}

// output sends as much data as the peer and the network have room for, and the FIN after the last.
func (c *tcpConn) output() {
	if c.state != open {
		return
	}
	limit := min(c.limit, c.unacked+uint64(c.cwnd))
	size := uint64(c.segmentSize())
	for c.next < c.written && c.next < limit {
		length := min(size, c.written-c.next, limit-c.next)
		if length -= c.holdBack(length); length == 0 {
			break
		}
		c.sendRange(segmentData, c.next, length)
	}
	if c.shut && c.next == c.written {
		c.sendRange(segmentFin, c.next, 1)
	}
	c.watchWindow()
}

// sendRange sends the offsets [from, from+length) and starts the timer.
func (c *tcpConn) sendRange(kind packetKind, from, length uint64) {
	data := int(length)
	if kind == segmentFin {
		data = 0
	}
	again := from < c.most
	p := c.packet(kind, from, data)
	if again {
		c.resent++
	} else {
		p.key = c.out.key.Num(uint64(kind)).Num(from).Num(0)
	}
	end := from + length
	if !c.outstanding() {
		c.firstSent = c.net.now()
		c.dueAt = c.firstSent + c.rto
	}
	c.next = max(c.next, end)
	c.most = max(c.most, end)
	if c.timed == 0 && !again {
		c.timed, c.timedAt = end, c.net.now()
	}
	c.needTimer()
	c.net.send(p)
}

// acknowledged handles what a segment says about the data that c has sent.
func (c *tcpConn) acknowledged(p *packet) {
	if p.ack > c.most {
		return
	}
	room := p.window > c.limit
	c.limit = max(c.limit, p.window)
	switch {
	case p.ack > c.unacked:
		c.progress(p.ack)
	case p.kind == segmentAck && p.ack == c.unacked && !room && c.outstanding():
		c.duplicateAck()
	}
	c.output()
	c.offerRoom()
}

// progress handles an acknowledgement of new data.
func (c *tcpConn) progress(ack uint64) {
	got := ack - c.unacked
	c.snd.drop(int(min(ack, c.written) - min(c.unacked, c.written)))
	c.unacked = ack
	c.next = max(c.next, ack)
	c.retries, c.dupAcks = 0, 0
	now := c.net.now()
	c.firstSent = now
	if c.timed != 0 && ack >= c.timed {
		c.measured(now - c.timedAt)
		c.timed = 0
	} else {
		c.rto = c.timeout()
	}
	c.dueAt = now + c.rto
	c.grow(int(got))
	if c.recoverTo != 0 {
		c.recover(ack)
	}
	switch {
	case !c.shut || ack <= c.written:
	case c.ended:
		c.finish()
	default:
		c.wr.pass() // a Close may linger
	}
}

// grow widens the congestion window: by the acknowledged bytes in slow start, then by a segment per
// round trip.
func (c *tcpConn) grow(acked int) {
	switch mss := c.packetData(); {
	case c.recoverTo != 0:
	case c.cwnd < c.ssthresh:
		c.cwnd = min(c.cwnd+acked, maxCwnd)
	default:
		c.cwnd = min(c.cwnd+max(1, mss*acked/c.cwnd), maxCwnd)
	}
}

// packetData is the size of a full segment for congestion control. Large segments count as several.
func (c *tcpConn) packetData() int {
	size := c.out.link.mtu() - c.headers()
	return min(size, c.opts.size(hooks.MaxSegment, size))
}

// duplicateAck counts duplicate acknowledgements. The third one means that a segment is missing
// (RFC 5681 and RFC 6582).
func (c *tcpConn) duplicateAck() {
	mss := c.packetData()
	c.dupAcks++
	switch {
	case c.recoverTo != 0:
		c.cwnd += mss
	case c.dupAcks == 3:
		c.ssthresh = max(int(c.next-c.unacked)/2, 2*mss)
		c.cwnd = c.ssthresh + 3*mss
		c.recoverTo = c.most
		c.attempt++
		c.resendFirst()
	}
}

// recover continues a recovery. An acknowledgement that does not end it shows the next missing
// segment.
func (c *tcpConn) recover(ack uint64) {
	if ack >= c.recoverTo {
		c.recoverTo = 0
		c.cwnd = c.ssthresh
		return
	}
	c.attempt++
	c.resendFirst()
}

// resendFirst sends the first unacknowledged segment again.
func (c *tcpConn) resendFirst() {
	c.timed = 0 // its acknowledgement could be for either (Karn)
	if c.unacked >= c.written {
		c.sendRange(segmentFin, c.written, 1)
		return
	}
	length := min(uint64(c.segmentSize()), c.written-c.unacked, max(1, c.most-c.unacked))
	c.sendRange(segmentData, c.unacked, length)
}

// measured adds a round trip to the estimate (RFC 6298). As in Linux, the lower limit applies to
// the part for the variance, not to the sum.
func (c *tcpConn) measured(rtt time.Duration) {
	if c.srtt == 0 {
		c.srtt, c.rttvar = max(rtt, 1), rtt/2
	} else {
		c.rttvar += ((c.srtt - rtt).Abs() - c.rttvar) / 4
		c.srtt = max(1, c.srtt+(rtt-c.srtt)/8)
	}
	c.rto = c.timeout()
}

func (c *tcpConn) timeout() time.Duration {
	if c.srtt == 0 {
		return rtoInitial
	}
	return min(c.srtt+max(4*c.rttvar, rtoMin), rtoMax)
}

// needTimer requests the retransmission timer. It starts only when packets have settled, as on
// perfect links they are acknowledged by then.
func (c *tcpConn) needTimer() {
	if c.inSettle || c.retransmit.pos != 0 {
		return
	}
	c.inSettle = true
	c.net.untimed = append(c.net.untimed, c)
}

// startTimer schedules the retransmission timer if it is needed.
func (c *tcpConn) startTimer(n *Network) {
	c.inSettle = false
	if c.state < finished && (c.state != open || c.outstanding()) {
		c.retransmit.run = c
		c.dueAt = n.now() + c.rto
		if limit := c.userTimeout(); limit > 0 && c.retries > 0 {
			c.dueAt = max(n.now(), min(c.dueAt, c.firstSent+limit))
		}
		n.schedule(&c.retransmit, c.dueAt)
	}
}

// userTimeout returns what TCP_USER_TIMEOUT has set, 0 for nothing.
func (c *tcpConn) userTimeout() time.Duration {
	if c.state == synRcvd {
		return 0
	}
	return c.opts.span(hooks.UserTimeout)
}

// due is the retransmission timer.
func (c *tcpConn) due(n *Network) {
	now := n.now()
	switch {
	case c.state >= finished || c.state == open && !c.outstanding():
	case c.host.paused:
		n.schedule(&c.retransmit, now+c.rto) // a stopped machine sends nothing
	case now < c.dueAt:
		n.schedule(&c.retransmit, c.dueAt)
	default:
		c.overdue(now)
	}
}

// overdue retransmits, or gives up.
func (c *tcpConn) overdue(now time.Duration) {
	c.retries++
	c.attempt++
	switch limit := c.userTimeout(); {
	case limit > 0:
		if c.retries > 1 && now-c.firstSent >= limit { // Linux retransmits at least once
			c.abort(syscall.ETIMEDOUT)
			return
		}
	case c.state == synSent && c.retries > int(c.opts[hooks.SynRetries]):
		c.abort(syscall.ETIMEDOUT)
		return
	case c.state == synRcvd && c.retries > synAckRetries:
		c.abort(0)
		return
	case c.state == open && now-c.firstSent >= giveUpAfter:
		c.abort(syscall.ETIMEDOUT)
		return
	}
	c.rto = min(2*c.rto, rtoMax)
	switch {
	case c.state == synSent:
		c.sendSyn()
	case c.state == synRcvd:
		c.sendSynAck()
	default:
		c.ssthresh = max(int(c.next-c.unacked)/2, 2*c.packetData())
		c.cwnd = c.packetData()
		c.recoverTo, c.dupAcks = 0, 0
		first := c.firstSent
		c.next = c.unacked
		c.timed = 0
		c.output()
		c.firstSent = first
	}
	c.needTimer()
}

// offerRoom wakes a writer that has found no room, if there is enough now.
func (c *tcpConn) offerRoom() {
	if c.cramped && c.writable() {
		c.cramped = false
		c.wr.signal()
	}
}

// writable reports whether there is enough room to wake a writer.
func (c *tcpConn) writable() bool { return c.room() >= max(1, c.sendCap()/4) }

// sendProbe asks the peer for an acknowledgement.
func (c *tcpConn) sendProbe() {
	c.attempt++
	c.net.send(c.packet(segmentProbe, c.unacked, 0))
}

// sendSyn asks for a connection.
func (c *tcpConn) sendSyn() {
	c.forgotten = false // a firewall learns of a connection from its SYN
	c.net.send(c.packet(segmentSyn, 0, 0))
	c.needTimer()
}

func (c *tcpConn) sendSynAck() {
	c.net.send(c.packet(segmentSynAck, 0, 0))
	c.needTimer()
}

// sendAck sends an acknowledgement. Each has a key of its own, as the same offset may be
// acknowledged often.
func (c *tcpConn) sendAck() {
	c.acks++
	p := c.packet(segmentAck, c.unacked, 0)
	p.key = c.out.key.Num(uint64(segmentAck)).Num(c.expected).Num(c.acks)
	c.net.send(p)
}

func (c *tcpConn) sendReset() { c.net.send(c.packet(segmentReset, c.next, 0)) }
