//go:build ignore

package runtime

// A world's queue holds the goroutines that can run, in two parts: a heap and a line. Which part a
// goroutine is in does not change when it runs.

// A simEntry is a goroutine in its world's queue. It holds all that decides the order, because a
// look at each of many goroutines would miss the processor's cache.
type simEntry struct {
	prio    uint64
	arrival uint64 // how many came into the queue before it
	gp      guintptr
}

func (a simEntry) less(b simEntry) bool {
	if a.prio == b.prio {
		return a.arrival < b.arrival
	}
	return a.prio < b.prio
}

// A simLine is a linked list of entries that arrived in the order of their priorities. Several
// strategies put goroutines behind all others, and a heap is slowest at that.
type simLine struct {
	first, last simEntry // zero if it is empty
}

func (l *simLine) add(e simEntry) {
	if l.first.gp == 0 {
		l.first = e
	} else {
		l.last.gp.ptr().sim.follower = e
	}
	l.last = e
}

func (l *simLine) take() simEntry {
	e := l.first
	if e.gp == l.last.gp {
		*l = simLine{}
	} else {
		l.first = e.gp.ptr().sim.follower
	}
	return e
}

// empty reports whether the queue is empty.
func (w *simWorld) empty() bool { return len(w.heap) == 0 && w.line.first.gp == 0 }

// push enters gp into the queue. Its place is decided by its own key and the number of turns it
// has had, not by a stream that all goroutines share: who runs before whom stays the same when
// an unrelated goroutine comes or goes.
//
// There is always room: adopt has made it. Like all that may run when the collector
// must not be disturbed, push has no write barriers.
func (w *simWorld) push(gp *g) {
	if gp.sim.waits.lock != 0 {
		w.resume(gp)
		gp.sim.roused = true
		w.list(gp)
	}
	grp := &w.groups[gp.sim.group]
	if grp.frozen {
		n := len(grp.held)
		grp.held = grp.held[:n+1]
		grp.held[n].set(gp)
		return
	}
	grp.ready++
	e := simEntry{arrival: w.order, gp: gp.guintptr()}
	w.order++
	if w.preemptions != nil && w.decideTurn(gp) {
		e.prio = simArrives
		w.insert(e)
		return
	}
	e.prio = simMix(gp.sim.key ^ w.luck ^ uint64(gp.sim.epoch+1)*simGolden)
	if w.strategy.order != simByChance {
		e.prio = w.priority(gp, e.prio)
		if e.prio >= w.line.last.prio && w.steer == nil { // popSteered knows the heap only
			w.line.add(e)
			return
		}
	}
	w.insert(e)
}

// insert enters e into the heap.
func (w *simWorld) insert(e simEntry) {
	if w.gap {
		w.gap = false
		w.down(0, e)
		return
	}
	n := len(w.heap)
	w.heap = w.heap[:n+1]
	w.up(n, e)
}

// pop takes the goroutine that runs next out of the queue; nil if there is none.
func (w *simWorld) pop() *g {
	if w.steer != nil {
		return w.popSteered()
	}
	w.settle()
	var e simEntry
	switch {
	case w.line.first.gp != 0 && (len(w.heap) == 0 || w.line.first.less(w.heap[0])):
		e = w.line.take()
	case len(w.heap) == 0:
		return nil
	default:
		e = w.heap[0]
		if w.gap = len(w.heap) > 1; !w.gap {
			w.heap = w.heap[:0]
		}
	}
	gp := e.gp.ptr()
	w.picked = e.prio
	grp := &w.groups[gp.sim.group]
	grp.ready--
	if yielded := grp.aside.ptr(); yielded != nil {
		grp.aside = 0
		w.push(yielded)
	}
	return gp
}

// settle closes the gap that pop has left in the heap, unless another goroutine has come since:
// most often that is the one which had its turn. What looks at the entries comes here first.
func (w *simWorld) settle() {
	if w.gap {
		w.closeGap()
	}
}

// closeGap is a function of its own so that the compiler inlines settle.
func (w *simWorld) closeGap() {
	w.gap = false
	last := len(w.heap) - 1
	moved := w.heap[last]
	w.heap = w.heap[:last]
	w.down(0, moved)
}

// yield puts gp, which gives up its turn but could go on, into the queue. If the world passes turns
// on, it waits aside until another goroutine of its group is picked, if there is one in the queue.
// Other groups don't count: what they do must not change the order within this one.
func (w *simWorld) yield(gp *g) {
	if w.preemptions != nil && w.decideTurn(gp) && !w.groups[gp.sim.group].frozen {
		w.goOn(gp)
		return
	}
	if grp := &w.groups[gp.sim.group]; w.strategy.passOn && grp.ready > 0 {
		grp.aside.set(gp)
		return
	}
	w.push(gp)
}

// up replaces entry i with e, and moves that toward the head as far as it belongs. The heap has four
// children a node: half the levels of a binary one.
func (w *simWorld) up(i int, e simEntry) {
	q := w.heap
	for i > 0 {
		p := (i - 1) / 4
		if !e.less(q[p]) {
			break
		}
		q[i] = q[p]
		i = p
	}
	q[i] = e
}

// down is like up, but moves e away from the head.
func (w *simWorld) down(i int, e simEntry) {
	q := w.heap
	for {
		c := 4*i + 1
		if c >= len(q) {
			break
		}
		m := c
		for j := c + 1; j < min(c+4, len(q)); j++ {
			if q[j].less(q[m]) {
				m = j
			}
		}
		if !q[m].less(e) {
			break
		}
		q[i] = q[m]
		i = m
	}
	q[i] = e
}

// withdraw takes all goroutines of a group out of the queue, in order of arrival.
func (w *simWorld) withdraw(group uint32) []guintptr {
	for w.line.first.gp != 0 {
		w.insert(w.line.take())
	}
	w.settle()
	var out []simEntry
	rest := w.heap[:0]
	for _, e := range w.heap {
		if e.gp.ptr().sim.group == group {
			out = append(out, e)
		} else {
			rest = append(rest, e)
		}
	}
	w.heap = rest
	for i := len(rest)/4 + 1; i >= 0; i-- {
		if i < len(rest) {
			w.down(i, rest[i])
		}
	}
	for i := 1; i < len(out); i++ {
		for j := i; j > 0 && out[j].arrival < out[j-1].arrival; j-- {
			out[j], out[j-1] = out[j-1], out[j]
		}
	}
	gps := make([]guintptr, len(out), len(out)+2)
	for i, e := range out {
		gps[i] = e.gp
	}
	grp := &w.groups[group]
	if grp.aside != 0 {
		gps = append(gps, grp.aside)
	}
	if gp := w.work.late.ptr(); gp != nil && gp.sim.group == group {
		gps = append(gps, w.work.late)
		w.work.late = 0
	}
	grp.ready, grp.aside = 0, 0
	return gps
}

// A goroutine that could run keeps its place in the queue, those that come back to it draw theirs
// anew: who has drawn a place far behind may wait for as many turns as one over a small number, and
// others that wait for it, by trying again and again, would never end. So after simPatience steps
// in which time has not moved, every simRelief-th turn goes to who has waited longest.
const (
	simPatience = 10_000
	simRelief   = 64
)

// relieve puts the goroutine that has been in the queue for longest at its head.
func (w *simWorld) relieve() {
	if w.line.first.gp != 0 {
		w.insert(w.line.take())
	}
	w.settle()
	if len(w.heap) == 0 {
		return
	}
	oldest, arrival := 0, w.order
	for i, e := range w.heap {
		if e.arrival < arrival {
			oldest, arrival = i, e.arrival
		}
	}
	w.up(oldest, simEntry{prio: 0, arrival: arrival, gp: w.heap[oldest].gp})
}
