package disk

import (
	"slices"

	"github.com/terrella-go/terrella/internal/kernel"
)

// A Weakness is a set of promises that a disk breaks, so that a test which relies on one can be seen
// to fail.
//
// Deprecated: Use the flags -sim.mutate=sync, -sim.mutate=dirsync and -sim.mutate=rename.
type Weakness struct {
	// Sync has syncs of files succeed and do nothing.
	Sync bool
	// SyncDir has syncs of directories succeed and do nothing.
	SyncDir bool
	// Rename lets a crash fall into a rename that replaces a file: the old file is gone, and the new
	// one is not there yet.
	Rename bool
	// Used, unless it is nil, is called whenever a promise is broken. It must not use the disk.
	Used func()
}

// InjectNamed begins a fault that [Disk.Withdraw] can end.
//
// Deprecated: Use [Disk.Inject], and set Fault.Name.
func (d *Disk) InjectNamed(name string, f Fault) error {
	f.Name = name
	_, err := d.Inject(f)
	return err
}

// Withdraw ends the faults of that name. What they have done stays, as with [Disk.ClearFaults].
//
// Deprecated: Call the function that [Disk.Inject] returns.
func (d *Disk) Withdraw(name string) { d.withdraw(func(f *activeFault) bool { return f.Name == name }) }

// ClearFaults ends all faults. What they have done stays: a file system stays read-only until
// [Disk.Remount], and a disk stays gone until [Disk.Attach].
//
// Deprecated: Call the functions that [Disk.Inject] returns.
func (d *Disk) ClearFaults() { d.withdraw(func(*activeFault) bool { return true }) }

func (d *Disk) withdraw(which func(*activeFault) bool) {
	d.changeFaults(func(f *activeFault) { f.withdrawn = f.withdrawn || which(f) })
}

// changeFaults calls change for each fault, and drops those that have no effect any more.
func (d *Disk) changeFaults(change func(*activeFault)) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.next != nil {
		return // the disk after the crash has the faults
	}
	d.faults = slices.DeleteFunc(d.faults, func(f *activeFault) bool {
		change(f)
		return f.withdrawn && !f.holds
	})
}

// Remount makes the file system read-only or writable.
//
// Deprecated: Inject a fault with the effect [ReadOnly], and end it.
func (d *Disk) Remount(readOnly bool) { d.hold(ReadOnly, readOnly) }

// Detach disconnects the disk: operations fail with EIO until [Disk.Attach]. Open files stay open.
//
// Deprecated: Inject a fault with the effect [Vanish].
func (d *Disk) Detach() { d.hold(Vanish, true) }

// Attach brings back a disk that was detached or has vanished.
//
// Deprecated: End the fault with the effect [Vanish].
func (d *Disk) Attach() { d.hold(Vanish, false) }

// hold puts the disk into the state that a fault leaves it in, or takes it out of that.
func (d *Disk) hold(e Effect, on bool) {
	if !on {
		d.changeFaults(func(f *activeFault) { f.holds = f.holds && f.Effect != e })
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.next == nil {
		d.faults = append(d.faults, &activeFault{Fault: Fault{Effect: e}, disk: d, holds: true, withdrawn: true})
	}
}

// swapping keeps two swaps from taking each other's locks.
var swapping kernel.Lock

// Swap exchanges what two disks hold. Files that are open on them fail with [ErrCrashed] from then
// on.
//
// Deprecated: Use the plan line "swap-disks a b at 3s for 1s".
func Swap(a, b *Disk) {
	if a == b {
		return
	}
	swapping.Lock()
	defer swapping.Unlock()
	for _, d := range []*Disk{a, b} {
		d.mu.Lock()
		defer d.mu.Unlock()
		if d.st != nil {
			d.st = d.st.fork() // open files know the state that they belong to
			d.st.closeAll(nil)
		}
	}
	a.st, b.st = b.st, a.st
	a.err, b.err = b.err, a.err
	a.spared, b.spared = b.spared, a.spared
}
