package simnet

import (
	"net"
	"net/netip"
	"strconv"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// tcpState is the state of a connection. Which directions are closed is stored elsewhere.
type tcpState uint8

const (
	synSent  tcpState = iota // dialling
	synRcvd                  // answered, and not yet confirmed
	open                     // data may flow
	finished                 // both directions ended in order
	aborted                  // ended by a reset, a time-out or a crash
)

// A tcpConn is one end of a connection.
//
// Offsets count the bytes of a stream from 0. The FIN takes one more. Data stays in the sender's
// buffer until it is acknowledged: a segment only says which part it carries, and its arrival
// copies that to the receiver's buffer.
type tcpConn struct {
	stream
	host          *Host
	peer          *tcpConn // nil until a listener has answered
	older         *tcpConn // in the host's list of connections
	younger       *tcpConn
	local, remote netip.AddrPort
	listener      *tcpListener // that accepts it, until it does
	out           flow
	stray         flow     // of a dialling end: from machines without a socket for it
	answer        *tcpConn // of a dialling end: what its SYN made
	state         tcpState
	dialer        bool
	opts          *options
	holds         holder        // how it counts among the users of its port
	err           syscall.Errno // to report once; 0 for none
	remembered    bool          // in the host's table
	latest        site.Latest

	// Sending.
	snd       ring
	unacked   uint64 // first offset that is not acknowledged
	next      uint64 // first offset to send
	most      uint64 // highest offset sent, plus one
	written   uint64 // end of what the program has written
	limit     uint64 // up to where the peer has room
	shut      bool   // no more will be written: a FIN follows
	cramped   bool   // a writer has found no room, and is to hear of new room
	held      smallSegments
	cwnd      int // bytes that may be under way (RFC 5681)
	ssthresh  int
	dupAcks   int
	recoverTo uint64 // loss recovery lasts until this is acknowledged; 0 for none

	// Timers.
	retransmit task
	dueAt      time.Duration // when it is really due: it is not moved for each segment
	inSettle   bool          // on the network's untimed list
	rto        time.Duration
	srtt       time.Duration
	rttvar     time.Duration
	timed      uint64 // offset whose acknowledgement measures a round trip; 0 for none
	timedAt    time.Duration
	firstSent  time.Duration // when the first unacknowledged byte was first sent
	retries    int
	attempt    uint64 // counts repairs, so that each draws anew
	resent     int    // segments
	persist    persistTimer
	keep       keepAlive

	// Receiving.
	rcv        ring
	expected   uint64 // next offset
	granted    uint64 // up to where the peer was told there is room
	ahead      []span // arrived before what precedes them, by offset
	finAt      uint64 // 1 + the offset of the peer's FIN; 0 if it is not known
	ended      bool   // the FIN has been reached
	readShut   bool
	acks       uint64 // acknowledgements sent
	unanswered int    // bytes that came since the last one
	ackOwed    bool   // one is to be sent, with data or when ackTimer is due
	ackAt      time.Duration
	ackTimer   task
	endedFirst bool // the peer's FIN came before ours

	dropped   bool          // the peer or a fault has ended it before the program has
	droppedAt time.Duration // when that happened

	asked   bool          // the program has written since it last got data
	askedAt time.Duration // when it last did

	forgotten   bool   // by a firewall on the way
	forgottenBy uint64 // the fault's event
}

// span is a stretch of the stream.
type span struct{ from, to uint64 }

const (
	initialSegments = 10 // RFC 6928
	maxCwnd         = 64 << 20
	largeSegment    = 64 << 10 // where segments need not fit a packet
)

// newConn makes one end of a connection.
func newConn(h *Host, local, remote netip.AddrPort, opts *options) *tcpConn {
	n := h.net
	return &tcpConn{
		stream: stream{
			net: n, network: "tcp",
			laddr: net.TCPAddrFromAddrPort(local), raddr: net.TCPAddrFromAddrPort(remote),
		},
		host: h, local: local, remote: remote,
		opts: opts,
		rto:  rtoInitial, ssthresh: maxCwnd,
	}
}

func (c *tcpConn) sendCap() int { return c.opts.size(hooks.WriteBuffer, bufferSize) }
func (c *tcpConn) recvCap() int { return c.opts.size(hooks.ReadBuffer, bufferSize) }

// nameFlows names the flows of a new connection, and returns the one back. Names and keys follow
// from the hosts, the dialled port and the number of such connections before.
func (c *tcpConn) nameFlows(to *Host) (back flow) {
	n := c.net
	k := dialKey{to, c.remote.Port()}
	c.host.dialled[k]++
	number := c.host.dialled[k]
	here := c.host.name + ":" + strconv.Itoa(int(c.local.Port()))
	there := to.name + ":" + strconv.Itoa(int(c.remote.Port()))
	nth := "#" + strconv.FormatUint(number, 10)
	c.out.link = n.linkBetween(c.host, to)
	c.out.name = "tcp " + here + "->" + there + nth
	c.out.key = c.out.link.key.Name("tcp").Num(uint64(k.port)).Num(number)
	back.link = n.linkBetween(to, c.host)
	back.name = "tcp " + there + "->" + here + nth
	back.key = back.link.key.Name("tcp back").Num(uint64(k.port)).Num(number)
	return back
}

// subject returns the connection's name in events, which is the same for both ends.
func (c *tcpConn) subject() string {
	if !c.dialer && c.peer != nil {
		return c.peer.out.name
	}
	return c.out.name
}

func (c *tcpConn) record(kind trace.Kind, detail ...trace.Attr) {
	c.net.log.Add(kind, c.host.name, c.subject(), detail...)
}

// remember adds c to its host's tables.
func (c *tcpConn) remember() {
	h := c.host
	h.conns[connID{c.local, c.remote}] = c
	c.remembered = true
	c.holds = c.holder()
	h.hold(c.local.Port(), c.holds, 1)
	c.older = h.newest
	if h.newest != nil {
		h.newest.younger = c
	} else {
		h.oldest = c
	}
	h.newest = c
}

func (c *tcpConn) holder() holder {
	a := c.local.Addr()
	return holder{narrowed(a, c.opts), c.opts.on(hooks.ReuseAddr), c.opts.on(hooks.ReusePort)}
}

// reconfigure is called when the settings have changed.
func (c *tcpConn) reconfigure() {
	if as := c.holder(); c.remembered && as != c.holds {
		c.host.hold(c.local.Port(), c.holds, -1)
		c.holds = as
		c.host.hold(c.local.Port(), as, 1)
	}
	if c.keep.sent == 0 {
		c.net.cancel(&c.keep.task)
	}
	c.watch(c.net)
	c.output()
	c.offerRoom()
}

// forget removes c from its host's tables and stops its timers.
func (c *tcpConn) forget() {
	c.net.cancel(&c.retransmit)
	c.net.cancel(&c.ackTimer)
	c.net.cancel(&c.keep.task)
	c.net.cancel(&c.persist.task)
	c.net.cancel(&c.held.task)
	if !c.remembered {
		return
	}
	h := c.host
	c.remembered = false
	if id := (connID{c.local, c.remote}); h.conns[id] == c {
		delete(h.conns, id)
	}
	h.hold(c.local.Port(), c.holds, -1)
	if c.older != nil {
		c.older.younger = c.younger
	} else {
		h.oldest = c.younger
	}
	if c.younger != nil {
		c.younger.older = c.older
	} else {
		h.newest = c.older
	}
	c.older, c.younger = nil, nil
}

// wakeAll tells readers and writers of a change of state.
func (c *tcpConn) wakeAll() {
	c.rd.announce(hooks.AnyEvent)
	c.wr.pass()
}

// abort ends the connection with an error, which the program gets from its next call.
func (c *tcpConn) abort(err syscall.Errno) {
	if c.state >= finished {
		return
	}
	if c.listener != nil {
		c.listener.lost(c)
	}
	c.noteDropped()
	c.state, c.err = aborted, err
	c.forget()
	c.wakeAll()
	if c.peer != nil {
		c.peer.watch(c.net) // should news of this be lost on the way
	}
}

// vanish ends the connection as a crash of its machine does.
func (c *tcpConn) vanish() {
	c.peer.noteDropped()
	c.closed = true
	c.abort(0)
	c.stop()
}

// finish ends a connection that both sides have closed.
func (c *tcpConn) finish() {
	c.state = finished
	if !c.endedFirst {
		c.host.rest(connID{c.local, c.remote}, c.holds)
	}
	c.forget()
	c.wakeAll()
}

// reset sends a reset to the peer and ends this side.
func (c *tcpConn) reset(err syscall.Errno) {
	if c.state >= finished {
		return
	}
	if c.peer != nil {
		c.sendReset()
	}
	c.abort(err)
}

// release closes the connection for the program. What was written is still sent, followed by a FIN.
// If data was left unread, or the program asked for no lingering, the peer gets a reset instead.
func (c *tcpConn) release() {
	c.peer.noteDropped()
	c.closed = true
	switch {
	case c.state == synSent || c.state == synRcvd:
		c.reset(0)
	case c.state == open && (c.rcv.n > 0 || c.opts.on(hooks.Lingers) && !c.opts.on(hooks.LingerTime)):
		c.reset(0)
	case c.state == open:
		c.shut = true
		c.output()
	}
	c.stop()
}
