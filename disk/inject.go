package disk

import (
	"bytes"
	"cmp"
	"maps"
	"path"
	"slices"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

type activeFault struct {
	Fault
	key    prng.Key
	seen   int               // operations it could have struck, those to skip included
	struck int               // operations it has struck
	counts map[string]uint64 // operations for which a strike was drawn, by file

	holds bool // it has made the disk read-only or gone, and that lasts

	mu    kernel.Lock // guards what follows
	disk  *Disk       // that has it, or had it before crashes
	ended bool
	woken chan struct{} // closed at the end; nil if no operation has waited for that
}

// Inject begins a fault, which lasts until end is called. Crashes don't end it. When a ReadOnly
// fault ends, the file system is writable again, and when a Vanish fault ends, the disk is back.
// Lost writes, unreadable sectors and flipped bits remain.
//
// An error says what is wrong with the fault. It is [fs.ErrInvalid] to [errors.Is].
func (d *Disk) Inject(f Fault) (end func(), err error) {
	if err := f.validate(); err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	active := &activeFault{Fault: f, key: prng.Seed(d.opts.Seed), disk: d}
	if f.Name != "" {
		active.key = active.key.Name("named fault").Name(f.Name)
	} else {
		active.key = active.key.Name("fault").Num(d.injected)
		d.injected++
	}
	d.faults = append(d.faults, active)
	return active.end, nil
}

func (f *activeFault) end() {
	f.mu.Lock()
	d, woken := f.disk, f.woken
	f.ended, f.woken = true, nil
	f.mu.Unlock()
	d = d.lockLatest()
	d.faults = slices.DeleteFunc(d.faults, func(o *activeFault) bool { return o == f })
	d.mu.Unlock()
	if woken != nil {
		close(woken)
	}
}

// stall waits for the fault's delay, or until the fault ends.
func (f *activeFault) stall() {
	f.mu.Lock()
	if f.ended {
		f.mu.Unlock()
		return
	}
	if f.woken == nil {
		f.woken = make(chan struct{})
	}
	woken := f.woken
	f.mu.Unlock()
	t := time.NewTimer(f.Delay)
	defer t.Stop()
	kernel.Reset(t, f.Delay) // by the world's time, not the node's
	select {
	case <-t.C:
	case <-woken:
	}
}

func (in diskInside) MoveFaults(to any) {
	a := in.d.lockLatest()
	faults := a.faults
	a.faults = nil
	a.mu.Unlock()
	b := to.(*Disk).lockLatest()
	defer b.mu.Unlock()
	b.faults = append(b.faults, faults...)
	for _, f := range faults {
		f.mu.Lock()
		f.disk = b
		f.mu.Unlock()
	}
}

func (in diskInside) HarmTo(g kernel.Group) hooks.DiskHarm {
	d := in.d
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.harmed[g]
}

// harms notes that a fault gives the caller an error, or damaged data if err is nil. It returns err.
func (d *Disk) harms(err error) error {
	if m, ok := kernel.Now(); ok {
		if d.harmed == nil {
			d.harmed = make(map[kernel.Group]hooks.DiskHarm)
		}
		harm := hooks.DiskHarm{Damaged: m.At}
		if errno, ok := err.(syscall.Errno); ok {
			harm = hooks.DiskHarm{Failed: m.At, Errnos: []syscall.Errno{errno}}
			harm.Victim = m.Goroutine
		}
		harm.Add(d.harmed[m.Group])
		d.harmed[m.Group] = harm
	}
	return err
}

// noteLatency is called after an operation has waited.
func (d *Disk) noteLatency(began time.Time) {
	if d.harmed == nil {
		return
	}
	m, _ := kernel.Now()
	if harm := d.harmed[m.Group]; !harm.Failed.IsZero() && harm.Victim == m.Goroutine {
		harm.Busy += m.At.Sub(began)
		d.harmed[m.Group] = harm
	}
}

// noteRecovery is called after a write that has succeeded.
func (d *Disk) noteRecovery(data []byte) {
	if d.harmed == nil {
		return
	}
	m, _ := kernel.Now()
	harm := d.harmed[m.Group]
	if harm.Failed.IsZero() {
		return
	}
	harm.Resumed, harm.Wrote = cmp.Or(harm.Resumed, m.At), m.At
	harm.Reported = slices.ContainsFunc(harm.Errnos, func(errno syscall.Errno) bool {
		return bytes.Contains(data, []byte(errno.Error()))
	})
	harm.VictimWrote = harm.VictimWrote || harm.Victim == m.Goroutine
	d.harmed[m.Group] = harm
}

// full reports whether a fault denies room to an operation that needs it.
func (d *Disk) full(op Op, name string) bool {
	for _, f := range d.faults {
		if f.Effect != Full {
			continue
		}
		if _, ok := f.strikes(op, name); ok {
			d.harms(syscall.ENOSPC)
			return true
		}
	}
	return false
}

// certain reports whether the fault will strike the next operation that its effect can happen to.
func (f *activeFault) certain() bool {
	return f.Ops == 0 && f.Path == "" && f.seen >= f.Skip && f.Chance.Num == f.Chance.Den &&
		(f.Times == 0 || f.struck < f.Times)
}

// readOnly returns EROFS if the file system refuses changes.
func (d *Disk) readOnly() error {
	for _, f := range d.faults {
		if f.Effect != ReadOnly {
			continue
		}
		if !f.holds && f.certain() { // opening a file to change it is its first strike
			f.holds = true
			f.struck++
		}
		if f.holds {
			return d.harms(syscall.EROFS)
		}
	}
	return nil
}

// lockLatest returns the disk that d has become through crashes, locked.
func (d *Disk) lockLatest() *Disk {
	d.mu.Lock()
	for d.next != nil {
		next := d.next
		d.mu.Unlock()
		d = next
		d.mu.Lock()
	}
	return d
}

// suffers reports whether a fault with the given effect has struck and not ended.
func (d *Disk) suffers(e Effect) bool {
	for _, f := range d.faults {
		if f.Effect == e && f.holds {
			return true
		}
	}
	return false
}

// SetLatency replaces the latency of later operations. A negative duration is an error.
func (d *Disk) SetLatency(l Latency) error {
	if err := l.validate(); err != nil {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.opts.Latency = l
	return nil
}

// An outcome is what the faults do to one operation.
type outcome struct {
	err     error
	key     prng.Key // of the fault that struck last, for further draws
	stalls  []*activeFault
	effects uint16 // a set of effects
}

func (o *outcome) has(e Effect) bool { return o.effects&(1<<e) != 0 }

// refused reports whether the operation does nothing.
func (o *outcome) refused() bool { return o.has(Fail) || o.has(ReadOnly) || o.has(Vanish) }

// strike returns what the faults with one of a set of effects do to an operation on a file.
func (d *Disk) strike(op Op, name string, effects uint16) outcome {
	var o outcome
	if len(d.faults) > 0 && d.immune(name) {
		return o
	}
	for _, f := range d.faults {
		if effects&(1<<f.Effect) == 0 {
			continue
		}
		key, ok := f.strikes(op, name)
		if !ok {
			continue
		}
		o.effects |= 1 << f.Effect
		o.key = key
		switch f.Effect {
		case Fail:
			o.err = orErrno(f.Err, syscall.EIO)
		case ShortWrite:
			o.err = orErrno(f.Err, syscall.ENOSPC)
		case ReadOnly:
			o.err = syscall.EROFS
		case Vanish:
			o.err = syscall.EIO
		case Stall:
			if f.Delay > 0 {
				o.stalls = append(o.stalls, f)
			}
		}
	}
	return o
}

func (d *Disk) immune(name string) bool {
	return d.world.Immune != nil && d.world.Immune(name) || d.st.isOfImage(name)
}

func orErrno(err, otherwise syscall.Errno) error {
	if err != 0 {
		return err
	}
	return otherwise
}

// strikes reports whether the fault strikes an operation, and counts it.
func (f *activeFault) strikes(op Op, name string) (prng.Key, bool) {
	ops := f.Ops
	if ops == 0 {
		ops = f.Effect.ops()
	}
	if ops&op == 0 || f.Times > 0 && f.struck >= f.Times {
		return 0, false
	}
	if f.Path != "" {
		if ok, _ := path.Match(f.Path, name); !ok {
			return 0, false
		}
	}
	f.seen++
	if f.seen <= f.Skip {
		return 0, false
	}
	if f.counts == nil {
		f.counts = make(map[string]uint64)
	}
	key := f.key.Name(name).Num(f.counts[name])
	f.counts[name]++
	if f.Chance.Den > 0 && !key.Stream().Chance(f.Chance.Num, f.Chance.Den) {
		return 0, false
	}
	f.struck++
	f.holds = f.Effect == ReadOnly || f.Effect == Vanish
	return key.Name("effect"), true
}

// failSync is the harm that a failing sync does to a file: a part is written, and all of it counts
// as clean. Each file that is open is to be told of it.
func (s *state) failSync(number uint64, key prng.Key, err error) {
	n := s.own(number)
	if n.isDir() {
		return // the changes stay in the journal
	}
	if n.unsynced == nil || len(n.unsynced.ops) == 0 {
		return
	}
	// A sync that can't write the data does not wait for the journal. But the file keeps its size,
	// so its truncations, and the changes before them, can't be lost any more.
	if s.rules.journaled {
		k := len(s.journal)
		for k > 0 && (s.journal[k-1].kind != changeSize || s.journal[k-1].node != number) {
			k--
		}
		s.forget(func(i int) bool { return i < k })
	}
	n.failures++
	n.failure = err
	p := s.plan(n, &keep{before: ^uint64(0)})
	whole := sizeChoice{size: n.size, asOf: -1}
	mood := drawMood(key)
	medium := s.damagedFile(n).medium
	for _, u := range p.units {
		choices := p.choices(u, whole)
		if choices == nil {
			continue
		}
		chosen := choices[mood.choose(key.Num(uint64(u)), len(choices))]
		if bytes.Equal(chosen, s.cached(n, u)) {
			delete(medium, u)
		} else {
			medium[u] = append([]byte(nil), chosen...)
		}
	}
	clear(n.damage.phantom)
	s.dropHistory(n)
}

// cached returns what reads show of a unit, without zeros at its end.
func (s *state) cached(n *inode, u int64) []byte {
	return trimZeros(n.pages.get(u*s.unit/pageSize).slice(int(u*s.unit%pageSize), int(s.unit)))
}

// misplace is what a phantom or misdirected write does to the sectors that it should have changed,
// after the write itself.
func (s *state) misplace(n *inode, off int64, data []byte, o *outcome) {
	first, last := off/s.unit, (off+int64(len(data))-1)/s.unit
	d := s.damagedFile(n)
	for u := first; u <= last; u++ {
		d.phantom[u] = true
	}
	units := (n.size + s.unit - 1) / s.unit
	if !o.has(MisdirectedWrite) || units < 2 {
		return
	}
	// Anywhere but where it should have gone.
	u := int64(o.key.Uint64() % uint64(units-1))
	if u >= first {
		u++
	}
	d.medium[u] = append([]byte(nil), data[:min(int64(len(data)), s.unit)]...)
}

// harm makes a sector unreadable, or flips a bit, before it is read.
func (s *state) harm(n *inode, off, size int64, o *outcome) {
	at := off + int64(o.key.Uint64()%uint64(size))
	if o.has(LatentError) {
		s.damagedFile(n).bad[at/s.unit] = true
	}
	if o.has(BitRot) {
		bit := byte(1) << (o.key.Num(1).Uint64() % 8)
		p := s.ownPage(n, at/pageSize)
		p.reach(int(at%pageSize) + 1)
		p.buf[at%pageSize] ^= bit
		p.changed()
	}
}

// unreadable reports whether a part of a file can't be read.
func (n *inode) unreadable(unit, off, size int64) bool {
	if n.damage == nil || len(n.damage.bad) == 0 {
		return false
	}
	for u := off / unit; u*unit < off+size; u++ {
		if n.damage.bad[u] {
			return true
		}
	}
	return false
}

// heal makes sectors readable that have been written again.
func (n *inode) heal(unit, off, size int64) {
	if n.damage == nil || len(n.damage.bad) == 0 {
		return
	}
	maps.DeleteFunc(n.damage.bad, func(u int64, _ bool) bool { return size > 0 && u >= off/unit && u*unit < off+size })
}

// revealDamage gives files the contents of the medium where these differ.
func (s *state) revealDamage() {
	for _, number := range sortedKeys(s.damaged) {
		s.dropCache(s.own(number), everything)
	}
}

// dropCache has blocks of a file read from the medium again. Pages that wait for a sync stay.
func (s *state) dropCache(n *inode, blocks extent) {
	if !n.damage.any() {
		return
	}
	dirty := map[int64]bool{}
	if n.unsynced != nil {
		for _, x := range n.unsynced.undo {
			dirty[x.page] = true
		}
	}
	dropped := func(u int64) bool { return blocks.has(u*s.unit/pageSize) && !dirty[u*s.unit/pageSize] }
	for _, u := range sortedKeys(n.damage.medium) {
		if !dropped(u) {
			continue
		}
		if limit := n.size - u*s.unit; limit > 0 {
			s.putUnit(n, u, cut(n.damage.medium[u], int(min(limit, s.unit))))
		}
		delete(n.damage.medium, u)
	}
	maps.DeleteFunc(n.damage.phantom, func(u int64, _ bool) bool { return dropped(u) })
}
