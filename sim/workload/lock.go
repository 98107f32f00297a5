package workload

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/sim"
	"pgregory.net/rapid"
)

// A Lock acquires a few locks, holds them for a while, and releases them. Its properties are:
//
//   - "two holders": a lock was acquired while another holder had neither released it nor outlasted its lease.
//   - "token reused": two holders of a lock got the same fencing token.
//   - "token goes back": a holder got a lower token than one before it.
//   - "lease never ends": after healing, a holder goes away without releasing its lock, and nobody gets it again.
//
// After healing, each lock has to become free once all who may hold it have released it.
type Lock[C any] struct {
	// Acquire returns a fencing token above 0, or always 0 if the system has none. It may wait for the lock, or
	// refuse with an error of checker.Failed. Each call has a new holder.
	Acquire func(ctx context.Context, c C, lock, holder string) (token int64, err error)
	// Release frees the lock if the holder has it. It is called after an Acquire of unknown outcome, too.
	Release func(ctx context.Context, c C, lock, holder string) error
	// Lease is how long a lock is held at least, from the call of Acquire. Some holders stay longer. 0 means that
	// locks do not expire.
	Lease time.Duration
}

type lockOp = checker.Operation[call, int64]

// locking is a Lock in a run.
type locking[C any] struct {
	Lock[C]
	r     *run[C]
	h     checker.History[call, int64]
	locks []string
}

func (l Lock[C]) begin(r *run[C]) ending[C] {
	r.need(l.Acquire != nil && l.Release != nil && l.Lease >= 0, "a Lock", "Acquire, Release and no negative Lease")
	k := &locking[C]{Lock: l, r: r, locks: r.keys("lock-")}
	times := []string{"0s", "10ms", "10ms", "100ms", "1s", (l.Lease * 3 / 2).String()}
	anyLock, anyTime := rapid.SampledFrom(k.locks), rapid.SampledFrom(times)
	r.start(func(c *client[C]) func() {
		return func() {
			lock := sim.Draw(r.w, anyLock, "lock")
			d, _ := time.ParseDuration(sim.Draw(r.w, anyTime, "hold"))
			k.hold(c, lock, d)
		}
	})
	inspect := func() {
		r.insistEverywhere(kindOfCall("acquire", &k.h), k.patience(), func(c *client[C]) error {
			refusal, _ := k.hold(c, k.probed(), 0)
			return refusal
		})
		k.judge()
	}
	return ending[C]{inspect: inspect, resume: k.resume}
}

func (k *locking[C]) acquire(c *client[C], lock, holder string) error {
	in := call{kind: "acquire", key: lock, value: holder, server: c.server}
	_, err := do(c, &k.h, in, func(ctx context.Context, conn C) (int64, error) {
		return k.Acquire(ctx, conn, lock, holder)
	})
	return err
}

func (k *locking[C]) release(c *client[C], lock, holder string) error {
	in := call{kind: "release", key: lock, value: holder, server: c.server}
	_, err := do(c, &k.h, in, func(ctx context.Context, conn C) (int64, error) {
		return 0, k.Release(ctx, conn, lock, holder)
	})
	return err
}

// hold holds a lock for a time. It returns the errors of Acquire and of the last Release.
func (k *locking[C]) hold(c *client[C], lock string, d time.Duration) (refusal, stuck error) {
	holder := k.r.newValue()
	if refusal = k.acquire(c, lock, holder); refusal == nil {
		sleep(k.r.over, d)
	} else if failed(refusal) {
		return refusal, nil
	}
	for pause := afterError; ; pause = min(2*pause, time.Second) {
		if stuck = k.release(c, lock, holder); stuck == nil || pause == time.Second || !sleep(k.r.over, pause) {
			return refusal, stuck
		}
	}
}

// probed returns a lock that has to be free, or to become free by itself.
func (k *locking[C]) probed() string {
	if k.Lease == 0 { // an Acquire that took effect late holds its lock until it is released again
		return k.unused()
	}
	return k.locks[0]
}

// unused returns a lock that nobody has asked for.
func (k *locking[C]) unused() string { return "lock-of-" + k.r.newValue() }

// leasesWaited is how many leases a lock may take to expire. Lease is only a lower bound.
const leasesWaited = 10

// patience is how long it may take after healing until a lock can be acquired.
func (k *locking[C]) patience() time.Duration {
	if k.Lease == 0 {
		return k.r.Recovery
	}
	return k.r.Recovery + leasesWaited*k.Lease + k.r.clockJumps()
}

func (k *locking[C]) judge() {
	f, ops := k.r.verdict.of(&k.h), k.h.Operations()
	for _, lock := range k.locks {
		k.check(f, slices.DeleteFunc(slices.Clone(ops), func(op lockOp) bool { return op.In.key != lock }))
	}
}

// resume checks that locks can be released, that each one can be acquired again, and that leases end.
func (k *locking[C]) resume() {
	defer k.judge()
	release := func(c *client[C]) error { return cmp.Or(k.hold(c, k.unused(), 0)) }
	if !k.r.insist(kindOfCall("release", &k.h), release) {
		return
	}
	// The first lock comes twice, to see that Release frees it even if no client has used it.
	for _, lock := range slices.Concat(k.locks, k.locks[:1]) {
		if !k.becomesFree(lock) {
			return
		}
	}
	if k.Lease > 0 {
		k.abandon(k.locks[0])
	}
}

// isFree reports whether a lock can be acquired now, through any server.
func (k *locking[C]) isFree(lock string, errs *errorCounts) bool {
	return k.r.anywhere(errs, func(c *client[C]) error {
		refusal, _ := k.hold(c, lock, 0)
		return refusal
	})
}

// becomesFree reports whether a lock can be acquired once all who may hold it have released it.
func (k *locking[C]) becomesFree(lock string) bool {
	r := k.r
	return r.retry(kindOfCall("acquire", &k.h), k.patience(), func(errs *errorCounts) bool {
		if k.isFree(lock, errs) {
			return true
		}
		for _, in := range mayHold(k.h.Operations(), lock) {
			release := func(c *client[C]) error { return k.release(c, lock, in.value) }
			if r.through(in.server, release) != nil {
				r.anywhere(new(errorCounts), release)
			}
		}
		return k.isFree(lock, errs)
	})
}

// abandon has a holder close its connection without a release, and checks that the lock becomes free. If it does not,
// the holder's process is killed too, because a goroutine there may keep renewing the lease.
func (k *locking[C]) abandon(lock string) {
	r := k.r
	var node *sim.Node
	var server string
	if !r.insistOnce(kindOfCall("acquire", &k.h), func(c *client[C]) error {
		defer c.disconnect()
		node, server = c.node, c.server
		return k.acquire(c, lock, r.newValue())
	}) {
		return
	}
	delete(r.readers, server) // others take over from that node
	patience, isFree := k.patience(), func(errs *errorCounts) bool { return k.isFree(lock, errs) }
	if _, free := r.repeat(patience, isFree); free {
		return
	}
	node.Kill()
	if errs, free := r.repeat(patience, isFree); !free {
		r.verdict.of(&k.h).add("lease never ends", nil, "%s has a lease of %v, but still can't be acquired %s "+
			"after its holder died; %v", lock, k.Lease, source.Minutes(patience), errs)
	}
}

// mayHold returns the calls of Acquire whose holders may still have a lock. One of unknown outcome is always among
// them, because it may have taken effect after its release.
func mayHold(ops []lockOp, lock string) (acquires []call) {
	released := make(map[string]bool)
	for _, op := range ops {
		if op.In.kind == "release" && op.Outcome == checker.OutcomeOK {
			released[op.In.value] = true
		}
	}
	for _, op := range ops {
		if op.In.kind == "acquire" && op.In.key == lock &&
			(op.Outcome == checker.OutcomeUnknown || op.Outcome == checker.OutcomeOK && !released[op.In.value]) {
			acquires = append(acquires, op.In)
		}
	}
	return acquires
}

// check judges the operations on one lock.
func (l Lock[C]) check(f *findings, ops []lockOp) {
	released := make(map[string]uint64) // the first call
	var grants []lockOp
	for _, op := range ops {
		if op.In.kind == "release" {
			released[op.In.value] = cmp.Or(released[op.In.value], op.Call.Order)
		} else if op.Outcome == checker.OutcomeOK {
			grants = append(grants, op)
		}
	}
	slices.SortFunc(grants, func(a, b lockOp) int { return cmp.Compare(a.Return.Order, b.Return.Order) })
	mayBeOver := func(grant lockOp, at checker.Stamp) bool {
		release, ok := released[grant.In.value]
		return ok && release < at.Order || l.Lease > 0 && at.At >= grant.Call.At+l.Lease
	}
	var holders []lockOp
	byToken := make(map[int64]lockOp)
	for _, op := range grants {
		holders = slices.DeleteFunc(append(holders, op), func(h lockOp) bool { return mayBeOver(h, op.Return) })
		if len(holders) > 1 {
			a, b := holders[0], holders[1]
			f.add("two holders", []int{a.ID, b.ID}, "%s got %s at %v, while %s has held it since %v",
				wrongValue(b.In.value), b.In.key, when(b.Return), a.In.value, when(a.Return))
		}
		if first, ok := byToken[op.Out]; ok && op.Out != 0 {
			f.add("token reused", []int{first.ID, op.ID}, "%s and %s both got token %d for %s",
				first.In.value, wrongValue(op.In.value), op.Out, op.In.key)
		}
		byToken[op.Out] = op
	}
	goesBack := func(earlier, later *lockOp) {
		if later.Out < earlier.Out {
			f.add("token goes back", []int{earlier.ID, later.ID}, "%s got token %d for %s, after %s had got %d",
				wrongValue(later.In.value), later.Out, later.In.key, earlier.In.value, earlier.Out)
		}
	}
	// A token of 0 counts as the lowest: in a system that has tokens, it means that their counter was lost.
	inTimeOrder(grants, func(op *lockOp) int64 { return cmp.Or(op.Out, -1) }, goesBack)
	// Calls that wait for the lock overlap. Still, the one that returns later got the lock later, unless it may have
	// lost the lock again before the other returned.
	for i := 1; i < len(grants); i++ {
		if earlier, later := &grants[i-1], &grants[i]; !mayBeOver(*later, earlier.Return) {
			goesBack(earlier, later)
		}
	}
}
