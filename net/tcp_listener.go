package simnet

import (
	"net"
	"net/netip"
	"slices"
	"strconv"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A tcpListener accepts connections on a port.
type tcpListener struct {
	acceptor
	host    *Host
	claim   binding
	port    uint16
	backlog int
	half    []*tcpConn // answered, not yet confirmed
	idle    bool       // it has an address, and takes no connections yet
}

func (h *Host) listenTCP(network string, at netip.AddrPort) (net.Listener, error) {
	n := h.net
	n.lock()
	defer n.unlock()
	opts := goOptions.clone()
	opts.turn(hooks.ReuseAddr, true)
	l := h.newListener(network, at.Addr(), opts)
	if err := l.bind(at); err != nil {
		return nil, err
	}
	l.listen()
	return l, nil
}

// listen has a listener that is bound take connections.
func (l *tcpListener) listen() {
	l.idle = false
	l.host.noteListening(&l.claim, l.port)
	l.net.log.Add(trace.Listen, l.host.name, l.subject())
}

func (h *Host) newListener(network string, at netip.Addr, opts *options) *tcpListener {
	l := &tcpListener{host: h, backlog: mostBacklog, idle: true}
	l.net, l.network = h.net, network
	l.claim = binding{reach: reachOf(network, at), opts: opts, six: at.Is6(), tcp: l}
	return l
}

// bind gives the listener its address.
func (l *tcpListener) bind(at netip.AddrPort) error {
	port, err := l.host.bind(false, &l.claim, at.Port())
	if err != nil {
		return err
	}
	l.port = port
	l.addr = net.TCPAddrFromAddrPort(netip.AddrPortFrom(at.Addr(), port))
	return nil
}

func (l *tcpListener) subject() string {
	return "tcp " + l.host.name + ":" + strconv.Itoa(int(l.port))
}

// arriveSyn answers the request for a connection.
func (n *Network) arriveSyn(p *packet) {
	h, dialler := p.flow.link.to, p.from
	if !h.owns(dialler.remote.Addr()) || !h.gateway.admits(dialler.host) {
		n.lose(p, h, LostToAddress, trace.None)
		return
	}
	if a := dialler.answer; a != nil && a.state < finished {
		a.askedAgain(n, p)
		return
	}
	b := h.receiver(false, dialler.remote, dialler.local)
	if b == nil {
		n.lose(p, h, LostToPort, trace.None)
		dialler.answerReset()
		return
	}
	l := b.tcp
	if l.full() {
		n.lose(p, h, LostToBacklog, trace.None)
		return
	}
	n.recordDelivery(p)
	l.answer(dialler, p)
	n.freePacket(p)
}

// full reports whether the backlog has no room for another connection. A handshake holds a place
// only until its answer has to be sent again. So clients that can't be reached don't lock others
// out, as with the SYN cookies of Linux.
func (l *tcpListener) full() bool {
	room := l.backlog - len(l.queue)
	if len(l.half) < room {
		return false
	}
	for _, c := range l.half {
		if c.retries == 0 {
			room--
		}
	}
	return room <= 0
}

// answer makes the accepting end of a connection.
func (l *tcpListener) answer(dialler *tcpConn, p *packet) {
	c := newConn(l.host, dialler.remote, dialler.local, l.claim.opts.clone())
	c.peer, c.listener, c.out = dialler, l, dialler.stray
	c.state = synRcvd
	c.limit = p.window
	c.firstSent = l.net.now()
	c.dueAt = c.firstSent + c.rto
	dialler.answer = c
	c.remember()
	l.half = append(l.half, c)
	c.sendSynAck()
}

// askedAgain answers a SYN that was received before.
func (c *tcpConn) askedAgain(n *Network, p *packet) {
	n.recordDelivery(p)
	if c.state == synRcvd {
		c.sendSynAck()
	} else {
		c.sendAck()
	}
	n.freePacket(p)
}

// completed queues a confirmed connection. It reports false if the listener is closed.
func (l *tcpListener) completed(c *tcpConn) bool {
	if l.closed {
		return false
	}
	l.lost(c)
	l.offer(c)
	return true
}

// lost removes a connection that ended before it was confirmed. Confirmed ones stay in the queue,
// as on Linux: Accept returns them although they have ended.
func (l *tcpListener) lost(c *tcpConn) {
	if i := slices.Index(l.half, c); i >= 0 {
		l.half = slices.Delete(l.half, i, i+1)
	}
}

func (c *tcpConn) wasAccepted() {
	c.listener = nil
	c.record(trace.Accept)
}

func (c *tcpConn) refuse() {
	c.listener = nil
	c.closed = true
	c.reset(0)
}

// Close closes the listener and resets the connections that nobody has accepted.
func (l *tcpListener) Close() error { return l.close(l.shut) }

func (l *tcpListener) shut() {
	l.host.noteShut()
	l.host.unbind(false, &l.claim, l.port)
	l.turnAway(l.end())
}

// turnAway resets the connections that have waited in the queue, and those not yet confirmed.
func (l *tcpListener) turnAway(queued []accepted) {
	for _, c := range queued {
		c.refuse()
	}
	for _, c := range l.half {
		c.refuse()
	}
	l.half = nil
	if !l.idle {
		l.net.log.Add(trace.Close, l.host.name, l.subject())
	}
}

// destroy ends the listener as a crash of its machine does.
func (l *tcpListener) destroy() {
	l.end()
	l.half = nil
}
