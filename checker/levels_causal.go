package checker

import (
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/world/hooks/checkerclock"
)

// This file judges the causal and session levels by who read whose write (Bouajjani and others, "On
// verifying causal consistency", POPL 2017). A vector clock holds the causes of each operation.

// A causalOp is an operation on a register that took effect.
type causalOp struct {
	op            int32 // index into the history
	key, client   int
	reads, writes bool
	read, written int32 // values
	// Each client is a thread. A write of unknown outcome is a thread of its own, since it may take
	// effect long after its client has gone on.
	thread, index int
	uncertain     bool
	prev          *causalOp // the last operation of known outcome before it in its session
	from          *causalOp // the write that it read; nil for the initial value
	clock         []int32   // by thread: how many operations are among its causes, or itself
}

// causes reports whether a is among the causes of b.
func (a *causalOp) causes(b *causalOp) bool { return a != b && b.clock[a.thread] > int32(a.index) }

// misses reports whether the read r returned something older than the write w of the same key.
func (r *causalOp) misses(w *causalOp) bool {
	return w != nil && (r.from == nil || r.from.causes(w))
}

// A version is a value of a key.
type version struct {
	key   int
	value int32
}

// causal decides one of the causal and session levels.
func (j *job[S, In, Out]) causal(level Level) Result {
	r := j.result(level)
	ops, threads, ok := j.causalOps()
	switch {
	case !ok:
		r.Err = &HistoryError{Op: -1, Problem: fmt.Sprintf("the level %q needs a register or "+
			"key-value store with unique written values, and no deletes", level)}
		return r
	case 4*int64(len(ops))*int64(threads) > j.c.Bytes:
		r.summary = fmt.Sprintf("Unknown: the causes of %d operations take more than %d MiB\n"+
			"  what would help: use fewer clients; raise the bounds of checker.Config",
			len(ops), j.c.Bytes>>20)
		return r
	}
	bad := link(ops)
	if bad == nil {
		bad = setClocks(ops, threads)
	}
	if bad == nil {
		bad = missedWrite(ops, level)
	}
	if bad == nil {
		r.Verdict = Ok
		return r
	}
	r.Verdict = Illegal
	r.explain = func() *Explanation { return j.explainCausal(level, bad) }
	return r
}

// causalOps returns the operations in the order of their calls. It returns ok false if reads don't
// tell which write they saw.
func (j *job[S, In, Out]) causalOps() (ops []*causalOp, threads int, ok bool) {
	if j.m.shape == nil || j.m.shape.family != famRegister {
		return nil, 0, false
	}
	acts, seen := make([][]act, len(j.parts)), make([][]bool, len(j.parts))
	for key, p := range j.parts {
		acts[key] = j.acts(p)
		seen[key] = observed(p, acts[key])
	}
	written, last := map[version]bool{}, map[int]*causalOp{}
	for _, m := range j.inSessionOrder(j.parts) {
		p, a := j.parts[m.part], acts[m.part][m.op]
		o := &causalOp{op: p.ops[m.op], key: m.part, client: j.ops[p.ops[m.op]].Client,
			uncertain: p.ret[m.op] == never}
		switch a.verb {
		case vRead:
			o.reads, o.read = true, a.a
		case vWrite:
			o.writes, o.written = true, a.a
		case vSwap:
			o.reads, o.read, o.writes, o.written = true, a.a, true, a.b
		default:
			continue
		}
		if v := (version{o.key, o.written}); o.writes {
			if written[v] || v.value == 0 {
				return nil, 0, false
			}
			written[v] = true
		}
		if o.uncertain && !seen[o.key][o.written] {
			continue // it need not have happened
		}
		if o.prev = last[o.client]; o.prev == nil || o.uncertain {
			o.thread = threads
			threads++
		} else {
			o.thread, o.index = o.prev.thread, o.prev.index+1
		}
		if !o.uncertain {
			last[o.client] = o
		}
		ops = append(ops, o)
	}
	return ops, threads, true
}

// A causalClash is a read that breaks a level.
type causalClash struct {
	class  Class
	read   *causalOp
	missed *causalOp // the write, for a stale read
}

// link finds the write that each read saw.
func link(ops []*causalOp) *causalClash {
	writes := map[version]*causalOp{}
	for _, o := range ops {
		if o.writes {
			writes[version{o.key, o.written}] = o
		}
	}
	for _, o := range ops {
		if o.reads && o.read != 0 {
			if o.from = writes[version{o.key, o.read}]; o.from == nil {
				return &causalClash{class: ClassPhantom, read: o}
			}
		}
	}
	return nil
}

// setClocks computes the causes of each operation, unless one is among its own.
func setClocks(ops []*causalOp, threads int) *causalClash {
	var path []*causalOp // each waits for the clock of the next
	onPath := map[*causalOp]bool{}
	waits := func(cause *causalOp) bool { return cause != nil && cause.clock == nil }
	for _, first := range ops {
		if !waits(first) {
			continue
		}
		for path = append(path, first); len(path) > 0; {
			o := path[len(path)-1]
			cause := o.prev
			if !waits(cause) {
				cause = o.from
			}
			if !waits(cause) {
				o.setClock(threads)
				path = path[:len(path)-1]
				continue
			}
			if onPath[o] = true; onPath[cause] {
				circle := append(path[slices.Index(path, cause):], cause)
				for circle[0].from != circle[1] { // a session alone makes no circle
					circle = circle[1:]
				}
				return &causalClash{class: ClassFuture, read: circle[0]}
			}
			path = append(path, cause)
		}
	}
	return nil
}

func (o *causalOp) setClock(threads int) {
	o.clock = make([]int32, threads)
	if o.prev != nil {
		copy(o.clock, o.prev.clock)
	}
	if o.from != nil {
		for i, n := range o.from.clock {
			o.clock[i] = max(o.clock[i], n)
		}
	}
	o.clock[o.thread] = int32(o.index + 1)
}

// missedWrite finds a read that misses a write which the level obliges it to see. Of the writes of
// one thread it asks only about the last: if a read misses an earlier one, it misses that too.
func missedWrite(ops []*causalOp, level Level) *causalClash {
	type pair = [2]int
	writers := map[int][]int{}       // by key: threads
	writes := map[pair][]*causalOp{} // by key and thread
	for _, o := range ops {
		if at := (pair{o.key, o.thread}); o.writes {
			if len(writes[at]) == 0 {
				writers[o.key] = append(writers[o.key], o.thread)
			}
			writes[at] = append(writes[at], o)
		}
	}
	lastOf := func(key, thread, n int) *causalOp { // among the first n operations of the thread
		all := writes[pair{key, thread}]
		at, _ := slices.BinarySearchFunc(all, n, func(w *causalOp, n int) int { return w.index - n })
		if at == 0 {
			return nil
		}
		return all[at-1]
	}
	asks := func(guarantee Level) bool { return level == guarantee || level == SessionLevel }
	// By client and thread: how many of its operations came before a write that the client has read.
	behind := map[pair]int{}
	latest := map[[3]int]int{} // by client, thread and key: how many up to the last such write
	for i, r := range ops {
		if i%overEvery == 0 && checkerclock.Working != nil {
			checkerclock.Working()
		}
		if !r.reads {
			continue
		}
		for _, thread := range writers[r.key] {
			n := 0 // operations of the thread that r has to see
			if level == CausalLevel {
				n = int(r.clock[thread])
				if thread == r.thread {
					n--
				}
			}
			if asks(ReadYourWrites) && r.prev != nil && thread == r.prev.thread {
				n = r.prev.index + 1
			}
			if asks(MonotonicReads) {
				n = max(n, latest[[3]int{r.client, thread, r.key}])
			}
			if asks(MonotonicWrites) {
				n = max(n, behind[pair{r.client, thread}])
			}
			if w := lastOf(r.key, thread, n); r.misses(w) {
				return &causalClash{class: ClassStale, read: r, missed: w}
			}
		}
		if w := r.from; w != nil && !r.uncertain {
			at := [3]int{r.client, w.thread, w.key}
			latest[at] = max(latest[at], w.index+1)
			if w.prev != nil {
				at := pair{r.client, w.prev.thread}
				behind[at] = max(behind[at], w.prev.index+1)
			}
		}
	}
	return nil
}

func (j *job[S, In, Out]) explainCausal(level Level, bad *causalClash) *Explanation {
	e := &Explanation{Verdict: Illegal, Class: bad.class, Model: j.m.Name, Of: len(j.ops)}
	var suspects []*causalOp
	add := func(a, b *causalOp, kind EdgeKind) {
		suspects = append(suspects, a, b)
		edge := Edge{j.ops[a.op].ID, j.ops[b.op].ID, kind}
		if !slices.Contains(e.Edges, edge) {
			e.Edges = append(e.Edges, edge)
		}
	}
	r, why := bad.read, "nobody wrote this value"
	switch w := bad.missed; bad.class {
	case ClassFuture:
		why = "it is among the causes of the write that it read"
		add(r.from, r, EdgeReadsFrom)
	case ClassStale:
		why = "it missed " + j.describe(j.ops[w.op])
		if r.from != nil {
			causalPath(r.from, w, add)
			add(r.from, r, EdgeReadsFrom)
		}
		causalPath(w, r, add)
		add(r, w, EdgeObserves)
	}
	e.Summary = fmt.Sprintf("not %s: %s: %s: %s", level, e.Class, j.describe(j.ops[r.op]), why)
	suspects = append(suspects, r)
	slices.SortFunc(suspects, func(a, b *causalOp) int { return int(a.op - b.op) })
	for _, o := range slices.Compact(suspects) {
		j.suspect(e, j.ops[o.op], o.uncertain)
	}
	return e
}

// causalPath calls add with the steps by which a is among the causes of b, in their order.
func causalPath(a, b *causalOp, add func(a, b *causalOp, kind EdgeKind)) {
	var steps [][2]*causalOp
	for b != a {
		before := b
		for before != a && before.prev != nil && (before.prev == a || a.causes(before.prev)) {
			before = before.prev
		}
		if before == b {
			before = b.from
		}
		steps, b = append(steps, [2]*causalOp{before, b}), before
	}
	for _, s := range slices.Backward(steps) {
		if s[1].from == s[0] {
			add(s[0], s[1], EdgeReadsFrom)
		} else {
			add(s[0], s[1], EdgeSession)
		}
	}
}
