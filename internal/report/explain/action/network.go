package action

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// A network is what a reader knows of connections.
type network struct {
	flows    map[flow]*flowState
	dialers  map[string]string  // by connection: the address that has opened it, or has spoken first
	dials    map[dial]string    // the latest connection of each
	requests map[string]*Action // by connection: the last one that nobody has decoded
	packets  map[uint64]*Action // what is under way, by the events that sent it
	sent     map[string]uint64  // those events, by the names of packets
	opened   map[string]bool    // the connections with TLS whose data is known
	callers  map[uint64]string  // see [trace.AttachedCallers]
}

// A flow is what one node sends on one connection.
type flow struct{ node, conn string }

type flowState struct {
	messages []*Action // the decoded ones, until their bytes have been sent
	decoded  bool
	last     uint64  // event that sends a decoded message
	bytes    int     // that these messages have
	sent     int     // bytes of TCP so far, decoded or not
	latest   *Action // packet that nobody has decoded
	closed   uint64  // the last event at which the node has closed the connection, or 0
	reset    uint64  // the same for a reset that it has got

	byOffset map[int]*Action // the packets that nobody has decoded
	dialled  time.Duration   // when the node has asked for the connection
}

func (n *network) flow(node, conn string) *flowState {
	if n.flows[flow{node, conn}] == nil {
		n.flows[flow{node, conn}] = &flowState{byOffset: make(map[int]*Action)}
	}
	return n.flows[flow{node, conn}]
}

// A route is the name of a packet, such as "tcp a:1->b:80#1/3", taken apart.
type route struct {
	from, to string // nodes
	address  string // of the sender
	conn     string // the same in both directions
}

func routeOf(packet string) route {
	protocol, way, _ := strings.Cut(packet, " ")
	way, _, _ = strings.Cut(way, "/")
	way, number, _ := strings.Cut(way, "#")
	a, b, _ := strings.Cut(way, "->")
	node := func(address string) string { return address[:max(0, strings.LastIndexByte(address, ':'))] }
	return route{node(a), node(b), a, protocol + " " + min(a, b) + " " + max(a, b) + " " + number}
}

// readMessages adds the decoded messages.
func (r *reader) readMessages() {
	n := &r.network
	*n = network{
		flows: make(map[flow]*flowState), dialers: make(map[string]string), requests: make(map[string]*Action),
		packets: make(map[uint64]*Action), sent: make(map[string]uint64),
		opened: make(map[string]bool), callers: make(map[uint64]string), dials: make(map[dial]string),
	}
	all := make([]*Action, len(r.Run.Messages))
	for i := range r.Run.Messages {
		m := &r.Run.Messages[i]
		e := r.Run.At(m.First)
		if e == nil || m.To == "" {
			r.said[m.First] = m
			continue
		}
		a := r.add(e, Message, verbOf(m), m.Text)
		a.From, a.To, a.Last, a.Fields, a.Decoded, a.Arrival = m.From, m.To, m.Last, m.Fields, m, m.Arrived
		if e := r.Run.At(m.Arrived); e != nil {
			a.ArrivedAt = e.At
		}
		a.OneWay = a.Speaks("grpc") && !m.Answer && a.Field("path") == "" // only a call's first message has one
		way := routeOf(e.Subject)
		f := n.flow(way.from, way.conn)
		all[i], f.messages, f.decoded, f.last = a, append(f.messages, a), true, m.Last
	}
	for _, a := range all {
		if a == nil || !a.Decoded.Answer || a.Decoded.Request < 0 || a.Decoded.Request >= len(all) || all[a.Decoded.Request] == nil {
			continue
		}
		q := all[a.Decoded.Request]
		q.OneWay = q.OneWay || q.Reply != nil && a.Speaks("grpc")
		if a.Request, q.Reply = q, a; q.OneWay {
			q.Reply = nil
		}
		if a.Speaks("http") {
			a.Verb = q.Verb
		}
	}
	for _, a := range r.Run.Attachments {
		if e := r.Run.At(a.Event); a.Key == trace.AttachedPlain && e != nil {
			n.opened[routeOf(e.Subject).conn] = true
		} else if a.Key == trace.AttachedCallers {
			n.callers[a.Event] = string(a.Data)
		}
	}
}

// resource matches the beginning of a path, as far as it holds no data.
var resource = regexp.MustCompile(`^(?:/(?:[a-z_-]+|v\d)){1,3}(?:[/?]|$)`)

// verbOf returns what a message does. A method of HTTP says little without the beginning of the path.
func verbOf(m *trace.Message) string {
	if m.Protocol != "http" || m.Answer {
		return m.Verb
	}
	return strings.TrimSpace(m.Verb + " " + strings.TrimRight(resource.FindString(FieldOf(m.Fields, "path")), "/?"))
}

// packet follows one on its way.
func (r *reader) packet(e *trace.Event, with attached) {
	n := &r.network
	switch a := n.packets[e.Cause]; e.Kind {
	case trace.Dial:
		way := routeOf(e.Subject)
		n.dialers[way.conn], n.flow(e.Node, way.conn).dialled = way.address, e.At
		n.dials[dial{way.address, way.to}] = way.conn
	case trace.Send:
		r.send(e, with)
		n.sent[e.Subject] = e.Number
	case trace.Close:
		n.flow(e.Node, routeOf(e.Subject).conn).closed = e.Number
	case trace.Deliver:
		if a != nil && a.Decoded == nil && !a.Arrived() {
			a.Arrival, a.ArrivedAt = e.Number, e.At
		}
		if delete(n.packets, e.Cause); e.Attr("packet").Text == "reset" {
			n.flow(e.Node, routeOf(e.Subject).conn).reset = e.Number
		}
	case trace.Drop:
		if sent, ok := n.sent[e.Subject]; ok && n.packets[sent] != nil { // its cause may be a fault instead
			n.packets[sent].Dropped = e.Attr("reason").Text
		}
	}
}

// send adds a packet, unless a decoded message stands for it.
func (r *reader) send(e *trace.Event, with attached) {
	n, way := &r.network, routeOf(e.Subject)
	f, data := n.flow(way.from, way.conn), with.get(trace.AttachedDecoded, trace.AttachedPlain, trace.AttachedPayload)
	for ; len(f.messages) > 0 && f.messages[0].Event <= e.Number; f.messages = f.messages[1:] {
		f.latest, f.messages[0].Shown = f.messages[0], string(with.get(trace.AttachedDecoded))
	}
	offset, err := strconv.Atoi(string(with.get(trace.AttachedOffset)))
	end := offset + len(with.get(trace.AttachedPayload))
	retransmitted := err == nil && end <= f.sent
	f.sent = max(f.sent, end)
	switch a := f.latest; {
	case data == nil || way.to == "":
	case f.decoded && (e.Number <= f.last || offset < f.bytes):
		f.bytes, n.packets[e.Number] = max(f.bytes, end), a
	case n.opened[way.conn] && with.get(trace.AttachedDecoded, trace.AttachedPlain) == nil: // it is only TLS
	case a != nil && a.Decoded == nil && !a.Arrived() && a.Fields[0].Value == string(data): // it is sent once more
		n.packets[e.Number] = a
	case retransmitted: // the program has sent it only once
		n.packets[e.Number] = f.byOffset[offset]
	default:
		a = r.add(e, Message, "data", "")
		a.From, a.To, a.Arrival, a.Fields = way.from, way.to, trace.None, []trace.Field{{Name: "data", Value: string(data)}}
		a.Shown, f.latest, n.packets[e.Number] = string(with.get(trace.AttachedDecoded)), a, a
		f.byOffset[offset] = a
		n.pair(a, way, e.Attr("packet").Text == "datagram")
	}
}

// pair takes what the dialer of a connection sends for a request, and what comes back next for its answer.
func (n *network) pair(a *Action, way route, datagram bool) {
	if n.dialers[way.conn] == "" {
		n.dialers[way.conn] = way.address
	}
	switch q, asks := n.requests[way.conn], n.dialers[way.conn] == way.address; {
	case asks && (q == nil || q.Reply != nil || q.At != a.At || datagram):
		n.requests[way.conn], a.OneWay = a, datagram
	case q == nil: // the server speaks first, as in SMTP
		a.OneWay = true
	default:
		if a.Request = q; !asks && q.Reply == nil {
			q.Reply = a
		}
	}
}

// flight is how long a packet may take on the usual links.
const flight = 2 * time.Millisecond

// markOneWay finds the lines of the program that send without waiting for an answer, as replicas do that have a
// connection for each direction. Such a line never gets an answer, although its receiver sends from that line too.
func markOneWay(messages []*Action) {
	type way struct{ place, from, to string }
	isOpening := func(a *Action) bool { return a.Decoded == nil && a.Place != "" && a.Request == nil }
	sends, isAnswered, isMutual := make(map[way]bool), make(map[string]bool), make(map[string]bool)
	for _, a := range messages {
		if isOpening(a) {
			sends[way{a.Place, a.From, a.To}] = true
			isMutual[a.Place] = isMutual[a.Place] || a.From != a.To && sends[way{a.Place, a.To, a.From}]
			isAnswered[a.Place] = isAnswered[a.Place] || a.Reply != nil
		}
	}
	for _, a := range messages {
		a.OneWay = a.OneWay || a.Decoded == nil && isMutual[a.Place] && !isAnswered[a.Place]
	}
}

// finishMessages adds what is known of them only at the end of the run.
func (r *reader) finishMessages() {
	messages, ends := r.All(Message), r.All(Process)
	for _, a := range messages {
		conn := routeOf(r.Run.At(a.Event).Subject).conn
		own := r.network.flow(a.From, conn)
		a.Conn, a.Dialled = conn, own.dialled
		if a.HungUp = max(own.closed, own.reset) > a.Event; a.Decoded != nil && a.Arrived() {
			down := func(end *Action) bool {
				return end.From == a.To && end.Event < a.Arrival && (end.Until == 0 || a.ArrivedAt < end.Until)
			}
			closed := r.network.flow(a.To, conn).closed
			a.Unread = closed > 0 && closed < a.Arrival
			if !a.Decoded.Answer && a.Reply == nil && slices.ContainsFunc(ends, down) {
				a.Arrival = trace.None // it has reached a machine, but no process
			}
		}
		a.InFlight = !a.Arrived() && r.End-a.At < flight
	}
	markOneWay(messages)
	findCallers(messages, r.network.callers)
	r.nameCalls(messages)
	r.passOver(messages)
	r.passOverScriptLoads(messages)
}
