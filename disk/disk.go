package disk

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"io/fs"
	"iter"
	"slices"
	"strconv"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// ErrCrashed is the error of all operations on a disk, and on its files, after a crash. It is
// [fs.ErrClosed] to [errors.Is].
var ErrCrashed error = crashed{}

type crashed struct{}

func (crashed) Error() string        { return "disk crashed" }
func (crashed) Is(target error) bool { return target == fs.ErrClosed }

// A Disk is a simulated disk with a file system. Its methods may be called from several goroutines
// at once.
type Disk struct {
	*device
	opts    Options
	world   hooks.DiskConfig
	err     error  // of all operations: the options make no sense
	st      *state // nil after a crash
	ops     uint64 // counts operations
	crashes uint64
	harmed  map[kernel.Group]hooks.DiskHarm // what faults have done to each group
	next    *Disk                           // what a crash has left of it
}

// A device has the faults of a disk, and the lock that guards all of it. The views of a shared disk have one device.
type device struct {
	mu       kernel.Lock
	faults   []*activeFault
	injected uint64 // counts faults
	shared   bool   // it has views; see views.go
}

var _ FS = (*Disk)(nil)

func (in diskInside) Configure(to hooks.DiskConfig) {
	d := in.d
	d.mu.Lock()
	defer d.mu.Unlock()
	d.world = to
}

func (in diskInside) Move(node string, now func() time.Time) {
	d := in.d
	d.mu.Lock()
	defer d.mu.Unlock()
	d.world.Node, d.opts.Now = node, now
}

func (in diskInside) BeginEquip() func() { return in.d.beginEquip() }

func (imageMaker) New(fill func(disk any) error) (*hooks.Image, error) {
	d := New(Options{})
	var err error
	d.equip(func() { err = fill(d) })
	return &hooks.Image{State: d.st}, err
}

func (in diskInside) Image() *hooks.Image {
	d := New(Options{})
	if st := in.d.st; st != nil {
		d.st = st.fork()
		d.st.closeAll(nil)
		_ = d.syncAll() // it has no faults
	}
	return &hooks.Image{State: d.st}
}

func (imageMaker) Of(files fs.FS) (*hooks.Image, error) {
	return hooks.Images.New(func(d any) error { return d.(*Disk).fill(files) })
}

// New returns an empty disk.
func New(o Options) *Disk {
	d := &Disk{device: new(device), opts: o, err: o.Validate()}
	if d.err == nil {
		d.st = newState(&o)
	}
	if image, ok := o.Files.(*hooks.Image); ok && d.err == nil {
		d.st.hold(image.State.(*state))
	} else if d.err == nil && o.Files != nil {
		d.equip(func() { kernel.OnRealMachine(func() { d.err = d.fill(o.Files) }) })
	}
	return d
}

// Crash simulates a power failure, and returns the disk after it: one of its [Disk.CrashStates],
// chosen by the seed. From then on, d and the files that are open on it fail with [ErrCrashed].
//
// The cost grows with what was not synced, not with the size of the disk.
func (d *Disk) Crash() *Disk { return d.crash(drawMood) }

func (d *Disk) crash(moodOf func(prng.Key) mood) *Disk {
	d.mu.Lock()
	defer d.mu.Unlock()
	c := d.successor()
	if c.st == nil {
		return c
	}
	key := prng.Seed(c.opts.Seed).Name("crash").Num(c.crashes)
	for _, l := range c.st.powerLoss(key, moodOf) {
		c.recordLoss(l)
	}
	return c
}

// CrashProcess simulates the crash of the program, and returns the disk for the next one. The page
// cache stays, and so does all that was written. Open files and locks are gone. From then on, d
// fails with [ErrCrashed].
func (d *Disk) CrashProcess() *Disk {
	d.mu.Lock()
	defer d.mu.Unlock()
	c := d.successor()
	switch {
	case c.st == nil:
	case c.st.isView():
		c.st.closeOwn()
	default:
		c.st.closeAll(nil)
	}
	return c
}

// successor returns a disk that takes over everything from d.
func (d *Disk) successor() *Disk {
	c := &Disk{device: d.device, opts: d.opts, world: d.world, err: d.err, st: d.st, ops: d.ops, crashes: d.crashes + 1}
	if !d.shared {
		c.device = &device{faults: d.faults, injected: d.injected}
	}
	d.st, d.next = nil, c
	return c
}

// CrashStates yields a disk for each state that [Disk.Crash] may leave. No two have the same names,
// modes, sizes and contents. Neither d nor the disks that were yielded change. Their number grows
// exponentially with what was not synced; see [Disk.CountCrashStates].
func (d *Disk) CrashStates() iter.Seq[*Disk] {
	return func(yield func(*Disk) bool) {
		base := d.snapshot()
		if base == nil {
			return
		}
		n := uint64(0)
		base.crashStates(func(s *state) bool {
			n++
			opts := d.opts
			opts.Seed = prng.Seed(d.opts.Seed).Name("state").Num(n).Uint64()
			return yield(&Disk{device: new(device), opts: opts, world: d.world, st: s})
		})
	}
}

// CountCrashStates returns the number of states that [Disk.CrashStates] yields. If limit is
// positive it counts no further. all reports whether it has counted all of them.
func (d *Disk) CountCrashStates(limit int) (n int, all bool) {
	base := d.snapshot()
	if base == nil {
		return 0, true
	}
	all = true
	base.crashStates(func(*state) bool {
		if limit > 0 && n == limit {
			all = false
			return false
		}
		n++
		return true
	})
	return n, all
}

// snapshot returns a copy of the state, or nil after a crash.
func (d *Disk) snapshot() *state {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.st == nil {
		return nil
	}
	return d.st.fork()
}

// Hash returns a hash of all names, permission bits, sizes and contents, as programs see them.
func (d *Disk) Hash() [sha256.Size]byte {
	s := d.snapshot()
	if s == nil {
		return [sha256.Size]byte{}
	}
	return s.sum()
}

// DropCaches drops the page cache, as vm.drop_caches does on Linux. Where the medium holds
// something else than what was written (after a failed sync, or a phantom or misdirected write),
// reads show that from now on.
func (d *Disk) DropCaches() {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.st != nil {
		d.st.revealDamage()
	}
}

// begin lets time pass for an operation on a file, whose name is clean, and applies faults. It is
// called with the lock held, which it releases while it sleeps.
func (d *Disk) begin(op Op, name string, size int) (outcome, error) {
	d.ops++
	if err := d.usable(); err != nil {
		return outcome{}, err
	}
	var o outcome
	if len(d.faults) > 0 {
		o = d.strike(op, name, ^uint16(1<<Full)) // only the operation knows whether it needs room
	}
	if delay := d.latency(op, name, size); delay > 0 || len(o.stalls) > 0 {
		began, _ := kernel.Now()
		d.mu.Unlock()
		for _, f := range o.stalls {
			f.stall()
		}
		kernel.Sleep(delay)
		d.mu.Lock()
		d.noteLatency(began.At)
		if err := d.usable(); err != nil {
			return outcome{}, err
		}
	}
	if o.err != nil {
		d.harms(o.err)
	}
	if op&changing != 0 {
		if err := d.readOnly(); err != nil {
			return o, err
		}
	}
	if d.world.Changes != nil && op&(OpRead|OpStat|OpReadDir) == 0 {
		d.world.Changes()
	}
	return o, nil
}

// usable returns the error of all operations, if there is one.
func (d *Disk) usable() error {
	switch {
	case d.err != nil:
		return d.err
	case d.st == nil:
		return ErrCrashed
	case d.suffers(Vanish):
		return d.harms(syscall.EIO)
	}
	return nil
}

// latency returns how long an operation takes.
func (d *Disk) latency(op Op, name string, size int) time.Duration {
	l := &d.opts.Latency
	if *l == (Latency{}) {
		return 0
	}
	t := l.Open
	switch op {
	case OpRead:
		t = l.Read
	case OpWrite:
		t = l.Write
	case OpSync:
		t = l.Sync
	}
	if l.Bandwidth > 0 {
		t += time.Duration(float64(size) / float64(l.Bandwidth) * float64(time.Second))
	}
	if l.Jitter > 0 {
		key := prng.Seed(d.opts.Seed).Name("jitter").Name(name).Num(d.ops)
		t += time.Duration(key.Stream().Float64() * float64(l.Jitter))
	}
	return t
}

// epoch is the first modification time, unless Options.Now is set.
var epoch = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

func (d *Disk) now() time.Time {
	if d.opts.Now != nil {
		return d.opts.Now()
	}
	return epoch.Add(time.Duration(d.ops) * time.Microsecond)
}

func (d *Disk) log(kind trace.Kind, subject string, detail ...trace.Attr) {
	d.world.Log.Add(kind, d.world.Node, subject, detail...)
}

// logSpan records an event about a part of a file.
func (d *Disk) logSpan(kind trace.Kind, subject string, off int64, size int) {
	if d.world.Log != nil {
		d.log(kind, subject, trace.Number("offset", off), trace.Number("bytes", int64(size)))
	}
}

// logData records that a part of a file is written. Runs that keep all events keep the beginning of
// the data, too, and how many bytes were wanted if that is more.
func (d *Disk) logData(subject string, off int64, b []byte, wanted int) {
	log := d.world.Log
	if log == nil {
		return
	}
	n := log.Add(trace.Write, d.world.Node, subject, trace.Number("offset", off), trace.Number("bytes", int64(len(b))))
	if d.world.Writes != nil {
		d.world.Writes(d.world.Node, subject, b, off)
	}
	if log.KeepsAll() && len(b) > 0 {
		log.Attach(n, trace.AttachedPayload, slices.Clone(b[:min(len(b), maxRecorded)]))
	}
	if log.KeepsAll() && wanted > len(b) {
		log.Attach(n, trace.AttachedWanted, strconv.AppendInt(nil, int64(wanted), 10))
	}
}

// maxRecorded is how many bytes of a write a recorded run holds.
const maxRecorded = 512

func (d *Disk) recordLoss(l loss) {
	switch log, node := d.world.Log, cmp.Or(l.view, d.world.Node); {
	case log == nil:
	case l.change:
		log.Add(trace.Lost, node, l.path, trace.Text("what", "metadata"))
	default:
		log.Add(trace.Lost, node, l.path, trace.Text("what", "contents"),
			trace.Number("units", l.units), trace.Number("bytes", l.size))
	}
}

func (d *Disk) onName(op Op, name string, f func(clean string) error) error {
	return d.onNameWith(0, op, name, f)
}

// onNameWith is onName for an operation that has the flags of OpenFile.
func (d *Disk) onNameWith(flag int, op Op, name string, f func(clean string) error) error {
	clean, err := cleanName(name)
	if err != nil {
		return err
	}
	turn.Point()
	d.mu.Lock()
	defer d.mu.Unlock()
	defer d.leave(d.reach(site.Call{Kind: callsOnNames[op], File: clean, Creates: d.creates(clean, flag)}))
	o, err := d.begin(op, clean, 0)
	if err == nil {
		err = o.err
	}
	if err == nil {
		err = f(clean)
	}
	return err
}

// pathError wraps the error of an operation on a name.
func pathError(op, name string, err error) error {
	if err == nil {
		return nil
	}
	return &fs.PathError{Op: op, Path: name, Err: err}
}

// errNegative and errAppend have no errno in package os either.
var (
	errNegative = errors.New("negative offset")
	errAppend   = errors.New("disk: WriteAt on a file opened with O_APPEND")
)
