package simnet

import (
	"net/netip"
	"strconv"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A flow is one direction of a connection, or the datagrams from one socket to one address. It
// names packets and keeps them in order.
type flow struct {
	link  *link
	key   prng.Key
	name  string        // of its packets in events, before their number
	count uint64        // packets sent
	last  time.Duration // when the last packet in order arrives

	from, to netip.AddrPort // of datagrams
	socket   *udpConn       // that sends them, or that messages about a closed port are for
	group    bool           // they go to a group or to all

}

type packetKind uint8

const (
	segmentData packetKind = iota
	segmentSyn
	segmentSynAck
	segmentAck
	segmentFin
	segmentReset
	segmentProbe // a keep-alive, or a question for room
	datagram
	unreachable // an ICMP message that a port is closed
	packetKinds
)

var packetNames = [packetKinds]string{
	"data", "syn", "syn-ack", "ack", "fin", "reset", "keep-alive", "datagram", "unreachable",
}

// packetDetails are the attributes of events by kind of packet. They are made once, as allocating
// them for each packet would be most of the cost of recording.
var packetDetails = func() (d [packetKinds][]trace.Attr) {
	for k, name := range packetNames {
		d[k] = []trace.Attr{trace.Text("packet", name)}
	}
	return d
}()

// A packet is on its way from one host to another. It does not hold the data of a TCP segment,
// which stays in the sender's buffer until it is acknowledged, nor what all packets of its flow
// share.
type packet struct {
	arrival task

	flow   *flow
	number uint64   // within the flow
	key    prng.Key // what is drawn for it
	sent   uint64   // number of its event
	name   string   // in events, once it has been asked for

	from, to *tcpConn // the ends of the connection; to is nil in a syn
	seq      uint64   // offset of its first byte in the stream
	ack      uint64
	window   uint64 // offset up to which the sender of this packet has room
	payload  []byte // of a datagram
	length   int32  // bytes of the stream
	size     int32  // bytes, with headers
	flip     int32  // which bit flipped, from 1; 0 for none, or caught
	kind     packetKind
	marks    marks // of a datagram

	leaves    time.Duration // when it has had its share of the bandwidth
	extra     bool          // it is a duplicate
	overtaken bool          // it holds up no others
}

const (
	tcpHeader4 = 20 + 20
	tcpHeader6 = 40 + 20
	udpHeader4 = 20 + 8
	udpHeader6 = 40 + 8
)

func (n *Network) newPacket(f *flow, kind packetKind) *packet {
	var p *packet
	if last := len(n.free) - 1; last >= 0 {
		p = n.free[last]
		n.free = n.free[:last]
	} else {
		p = new(packet)
	}
	p.kind, p.flow = kind, f
	return p
}

// freePacket makes a packet available for reuse. Nothing may refer to it any more.
func (n *Network) freePacket(p *packet) {
	*p = packet{}
	n.free = append(n.free, p)
}

// recorded reports whether events are recorded when the packet is sent and when it arrives. Of
// packets that only acknowledge, nothing but their loss is recorded: they would double the record
// and say little.
func (p *packet) recorded() bool { return p.kind != segmentAck && p.kind != segmentProbe }

// subject is the packet's name in events.
func (p *packet) subject() string {
	if p.name == "" {
		p.name = p.makeName()
	}
	return p.name
}

func (p *packet) makeName() string {
	b := make([]byte, 0, 96) // on the stack
	b = append(b, p.flow.name...)
	b = append(b, '/')
	b = strconv.AppendUint(b, p.number, 10)
	return string(b)
}

func (n *Network) recordSend(p *packet) {
	p.sent = trace.None
	if n.log == nil || !p.recorded() {
		return
	}
	detail := &n.details[uint(p.size)%uint(len(n.details))]
	if d := *detail; d == nil || d[0].Text != packetNames[p.kind] || d[1].Number != int64(p.size) {
		*detail = []trace.Attr{packetDetails[p.kind][0], trace.Number("bytes", int64(p.size))}
	}
	p.sent = n.log.Append(trace.Event{
		Kind: trace.Send, Node: p.flow.link.from.name, Subject: p.subject(), Cause: trace.None, Detail: *detail,
	})
	n.attachPayload(p)
}

func (n *Network) recordDelivery(p *packet) {
	n.stats.Delivered.add(p.size)
	if n.log == nil || !p.recorded() {
		return
	}
	n.log.Append(trace.Event{
		Kind: trace.Deliver, Node: p.flow.link.to.name, Subject: p.subject(), Cause: p.sent,
		Detail: packetDetails[p.kind],
	})
}

// lose drops a packet. It records where and why, and the event of the fault to blame, if there is
// one.
func (n *Network) lose(p *packet, where *Host, why Reason, fault uint64) {
	n.stats.Lost[why].add(p.size)
	if n.log != nil {
		cause := fault
		if cause == trace.None {
			cause = p.sent
		}
		n.log.AddCaused(cause, trace.Drop, where.name, p.subject(), packetDetails[p.kind][0],
			trace.Text("reason", why.String()), trace.Number("bytes", int64(p.size)))
	}
	if p.to != nil {
		p.to.watchWindow() // the segment may have told of more room
	}
	n.freePacket(p)
}
