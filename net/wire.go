package simnet

import (
	"container/heap"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel/turn"
)

// A task is a timer of a socket, or the arrival of a packet. It is embedded in what it belongs to, so
// setting it allocates nothing.
type task struct {
	at time.Duration
	// order decides between tasks that are due at the same time. For packets it has 24 random bits of
	// the flow, so that the seed decides which of two flows comes first, then 40 bits in the order of
	// sending. For timers it is the order in which they were set.
	order uint64
	pos   int // 1 + index in its queue; 0 when it is not there
	run   runner
}

// A runner is what happens when a task is due. It is called with the network locked.
type runner interface{ due(n *Network) }

// A queue holds tasks for package heap: the one that is due first is at the front.
type queue []*task

func (q queue) Len() int { return len(q) }

func (q queue) Less(i, j int) bool {
	a, b := q[i], q[j]
	return a.at < b.at || a.at == b.at && a.order < b.order
}

func (q queue) Swap(i, j int) {
	q[i], q[j] = q[j], q[i]
	q[i].pos, q[j].pos = i+1, j+1
}

func (q *queue) Push(t any) {
	*q = append(*q, t.(*task))
	t.(*task).pos = len(*q)
}

func (q *queue) Pop() any {
	last := len(*q) - 1
	t := (*q)[last]
	(*q)[last] = nil
	*q = (*q)[:last]
	t.pos = 0
	return t
}

// next returns when the first task is due, or never.
func (q queue) next() time.Duration {
	if len(q) == 0 {
		return never
	}
	return q[0].at
}

// An agenda holds all timers and packets under way, in one order.
type agenda struct {
	seq             uint64
	timers, packets queue
}

const orderBits = 40

func (a *agenda) addTimer(t *task, at time.Duration) {
	a.seq++
	t.at, t.order = at, a.seq
	heap.Push(&a.timers, t)
}

func (a *agenda) addPacket(p *packet, at time.Duration) {
	a.seq++
	t := &p.arrival
	t.at, t.order, t.run = at, uint64(p.flow.key)>>orderBits<<orderBits|a.seq, p
	heap.Push(&a.packets, t)
}

// remove takes a timer off the agenda if it is there.
func (a *agenda) remove(t *task) {
	if t.pos > 0 {
		heap.Remove(&a.timers, t.pos-1)
	}
}

// take returns what is due first, and takes it off the agenda: of a timer and a packet for the same
// time, the timer. It returns nil if nothing is due.
func (a *agenda) take(now time.Duration) *task {
	timer, packet := a.timers.next(), a.packets.next()
	switch {
	case min(timer, packet) > now:
		return nil
	case timer <= packet:
		return heap.Pop(&a.timers).(*task)
	}
	return heap.Pop(&a.packets).(*task)
}

// due is called when the packet arrives.
func (p *packet) due(n *Network) { n.arrive(p) }

// schedule sets a timer. It is due before the packets that arrive at that time. If it was set
// already it is moved.
func (n *Network) schedule(t *task, at time.Duration) {
	if !n.closed {
		n.agenda.remove(t)
		n.agenda.addTimer(t, at)
		n.forTimers.by(n, at)
	}
}

func (n *Network) launch(p *packet, at time.Duration) {
	n.agenda.addPacket(p, at)
	p.flow.link.latest = max(p.flow.link.latest, at)
	n.forPackets.by(n, at)
}

// cancel stops a timer if it is set.
func (n *Network) cancel(t *task) { n.agenda.remove(t) }

// never is later than all times.
const never = time.Duration(1<<63 - 1)

// An alarm wakes a goroutine that runs what is due. The network has one for packets and one for
// timers: socket timers are set far ahead, and a shared alarm would have to be reset for each
// packet.
type alarm struct {
	at    time.Duration // when it goes off
	timer *time.Timer
}

// by makes sure that the alarm fires by the given time.
func (a *alarm) by(n *Network, at time.Duration) {
	if at < a.at {
		a.at = at
		turn.Reset(a.timer, max(0, at-n.now()))
	}
}

// carry delivers packets, or runs timers. Its goroutine belongs to whoever made the network, so it
// outlives the nodes. Nothing wakes it while nothing is under way.
func (n *Network) carry(a *alarm) {
	for n.runDue(a) {
		<-a.timer.C
	}
}

// runDue runs everything that is due, and sets the alarms for the rest. It reports false if the
// network is closed.
func (n *Network) runDue(a *alarm) bool {
	n.lock()
	defer n.unlock()
	now := n.now()
	a.at = now // what is sent meanwhile need not wake anybody
	for !n.closed && n.runNext(now) {
		n.settle()
	}
	a.at = never
	n.forPackets.by(n, n.agenda.packets.next())
	n.forTimers.by(n, n.agenda.timers.next())
	return !n.closed
}

// runNext runs what is due first. It reports false if nothing is.
func (n *Network) runNext(now time.Duration) bool {
	t := n.agenda.take(now)
	if t != nil {
		t.run.due(n)
	}
	return t != nil
}
