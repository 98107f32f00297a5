//go:build linux && (amd64 || arm64)

package stub

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"syscall"
)

// Descriptors, signals and futexes exist only in the simulator. So a real process is just its memory and the
// registers of its threads, and fork can copy it. A copy has the seccomp filter of its original, and with it the same
// listener and the same keeper. That is why the branches of a snapshot run one after the other.

// keepers has all that this process supervises.
var keepers struct {
	sync.Mutex
	all []*Keeper
	// exhausted says that a thread could not be made, for which the threads of snapshots may be to blame.
	exhausted bool
}

func (k *Keeper) register() {
	keepers.Lock()
	defer keepers.Unlock()
	keepers.all = append(keepers.all, k)
}

func (k *Keeper) unregister() {
	keepers.Lock()
	defer keepers.Unlock()
	keepers.all = slices.DeleteFunc(keepers.all, func(other *Keeper) bool { return other == k })
}

// A Snapshot keeps the real processes of all keepers as they are. For each branch, the supervisor calls Copy and
// forks itself. Its child calls UseCopies, and [EndBranch] in the end. The parent then calls TakeBack.
type Snapshot []*frozenKeeper

type frozenKeeper struct {
	*Keeper
	clock     Clock
	originals []*original
}

var errSharedSpace = errors.New("two real processes have one address space")

// Freeze returns a snapshot. No thread may run until Thaw is called.
func Freeze() (s Snapshot, err error) {
	for _, k := range keepers.all {
		f := &frozenKeeper{Keeper: k, clock: k.shared.clock}
		s = append(s, f)
		if err := f.freeze(); err != nil {
			s.Thaw()
			return nil, err
		}
	}
	return s, nil
}

func (f *frozenKeeper) freeze() error {
	f.reapDead()
	f.memoryFile.close() // in a branch it would lead to the original
	if f.starter == 0 {
		f.starter = syscall.Getpid()
	}
	for _, p := range f.children {
		if p.sharesSpace {
			return errSharedSpace
		}
		o, err := describe(p)
		if err != nil {
			return err
		}
		f.originals = append(f.originals, o)
	}
	return nil
}

// reapDead borrows the keeper's process, and waits until the children that were killed are gone.
func (k *Keeper) reapDead() {
	k.borrow()
	for _, p := range slices.Clone(k.children) {
		if p.dead {
			k.self.Call(syscall.SYS_WAIT4, uintptr(p.pid), 0, syscall.WALL)
			k.remove(p)
		}
	}
}

// Thaw ends the snapshot, so that the processes can go on.
func (s Snapshot) Thaw() {
	for _, f := range s {
		f.reap()
	}
}

// Copy copies all processes. After an error, the snapshot can't be used any more.
func (s Snapshot) Copy() error {
	for _, f := range s {
		for _, o := range f.originals {
			if err := o.fork(); err != nil {
				return fmt.Errorf("a real process can't be copied: %w", err)
			}
		}
	}
	return nil
}

// UseCopies has each [Thread] stand for its copy.
func (s Snapshot) UseCopies() error {
	for _, f := range s {
		f.inherited = true
		f.children = nil
		for _, o := range f.originals {
			o.pid = o.copy.pid
			for i, t := range o.threads {
				c := o.copy.threads[i]
				t.tid, t.call = c.tid, c.call
				t.slot, t.frame = c.slot, c.frame
			}
			f.children = append(f.children, o.process)
			if err := o.threads[0].copy(reading, Base, make([]byte, 1)); err != nil {
				return fmt.Errorf("the memory of a copied process can't be read: %w", err)
			}
		}
	}
	s.Thaw()
	return nil
}

// TakeBack is called when a branch has ended in order.
func (s Snapshot) TakeBack() {
	for _, f := range s {
		f.self.call = f.shared.handedBack
		f.shared.clock = f.clock
		for _, o := range f.originals {
			f.remove(o.copy)
		}
	}
}

// handBack ends the processes of a branch, and leaves the keeper's process to the snapshot.
func (k *Keeper) handBack() {
	for _, p := range k.children {
		p.kill()
	}
	k.reapDead()
	k.shared.handedBack = k.self.call
	k.self.process.dead = true
}

// admitBranches lets branches reach the memory of a new process. They are not its ancestors, as the security module
// Yama would otherwise require. The call fails on a kernel without that module.
func (t *Thread) admitBranches() {
	const _PR_SET_PTRACER = 0x59616d61
	if starter := t.keeper.starter; starter != 0 {
		t.order(syscall.SYS_PRCTL, _PR_SET_PTRACER, uintptr(starter))
		t.settle()
	}
}

func (k *Keeper) noteExhausted() {
	if k.inherited {
		keepers.exhausted = true
	}
}

// EndBranch closes all keepers. It returns an error if the branch may have differed from a run without snapshots.
func EndBranch() error {
	for _, k := range slices.Clone(keepers.all) {
		k.Close()
	}
	if keepers.exhausted {
		return errors.New("there was no room for another real thread")
	}
	return nil
}

// Disown is called in a copy of a process whose keepers it has nothing to do with.
func Disown() { keepers.all = nil }
