package disk

import (
	"os"
	"slices"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/trace"
)

func (in diskInside) SyncAll() error { return in.d.syncAll() }

func (f *file) Sync() error {
	turn.Point()
	f.d.mu.Lock()
	defer f.d.mu.Unlock()
	return f.fail("sync", f.sync(hooks.SyncFile, everything, true))
}

// SyncRange makes a range of bytes durable. With SyncNothing it only takes the time of a sync, and
// meets its faults.
func (f *file) SyncRange(how hooks.Sync, off, end int64) error {
	f.d.mu.Lock()
	defer f.d.mu.Unlock()
	return f.sync(how, blocksOf(off, min(end, maxSize)), true)
}

// syncs returns what each write of the file makes durable. On Linux, O_DSYNC is a part of O_SYNC.
func (f *file) syncs() hooks.Sync {
	switch f.flag & os.O_SYNC {
	case 0:
		return hooks.SyncNothing
	case os.O_SYNC:
		return hooks.SyncFile
	}
	return hooks.SyncData
}

// sync makes blocks of the file durable. Unless it flushes the drive's whole cache, it writes them past that cache.
func (f *file) sync(how hooks.Sync, blocks extent, flushes bool) error {
	defer f.d.leave(f.d.reach(site.Call{Kind: site.Sync, File: f.path}))
	o, err := f.begin(OpSync, 0)
	switch {
	case err != nil:
	case o.refused():
		err = o.err
		if o.has(Fail) && !o.has(Vanish) {
			f.st.failSync(f.number, o.key, err)
			f.told = f.st.node(f.number).failures
		}
	default:
		if how != hooks.SyncNothing && !o.has(LostSync) && !f.d.skips(f.dir) {
			if f.st.sync(f.number, how, blocks); flushes {
				f.st.flushDrive()
			}
		}
		err = f.failure()
	}
	if err == nil && how != hooks.SyncNothing {
		f.d.log(trace.Sync, f.path)
	}
	return err
}

// failure returns the error of a sync of the same file, by whomever, that failed since this one was
// opened. It does so once. What can be written is written all the same.
func (f *file) failure() error {
	n := f.st.node(f.number)
	if n.failures == f.told {
		return nil
	}
	f.told = n.failures
	return f.d.harms(n.failure)
}

func (d *Disk) syncAll() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	o, err := d.begin(OpSync, ".", 0)
	if err != nil || o.has(Vanish) {
		return syscall.EIO
	}
	if o.has(LostSync) || o.err == nil && d.skips(false) {
		return o.err
	}
	for _, number := range sortedKeys(d.st.dirty) {
		if o.err != nil && d.st.node(number) != nil {
			d.st.failSync(number, o.key.Num(number), o.err)
		} else if o.err == nil {
			d.st.commitContents(d.st.own(number))
			d.log(trace.Sync, d.st.node(number).path)
		}
	}
	if o.err == nil {
		d.st.forget(func(int) bool { return true })
		d.log(trace.Sync, ".")
	}
	return o.err
}

// sync makes blocks of an inode durable, and of its metadata what the personality promises.
func (s *state) sync(number uint64, how hooks.Sync, blocks extent) {
	n := s.own(number)
	n.synced = !n.isDir()
	switch all := how == hooks.SyncFile || n.isDir(); {
	case s.rules.journaled && all:
		s.commitBefore(n)
	case s.rules.journaled:
		s.commitLayout(n)
	case all && (n.modes > 0 || n.isDir() && n.refs > 0):
		s.commitOnly(n)
	}
	h := n.unsynced
	if h == nil || blocks == everything || h.resized || n.damage.any() ||
		!slices.ContainsFunc(h.undo, func(u undo) bool { return !blocks.has(u.page) }) {
		s.commitContents(n)
		return
	}
	h.synced = h.withLatest(h.synced, n.pages.within(blocks))
}

// commitLayout makes the journal durable as far as fdatasync(2) does: up to the last change that is
// needed to read the file. That is its creation, or a change of its size or its blocks.
func (s *state) commitLayout(n *inode) {
	var layout uint64
	if n.unsynced != nil {
		layout = n.unsynced.layout
	}
	if n.refs == 0 && layout == 0 {
		return
	}
	needed := func(c *change) bool {
		return c.seq <= layout || c.node == n.number && (c.creates || c.kind == changeSize) ||
			s.rules.logsInode && c.touches(n.number)
	}
	k := len(s.journal)
	for k > 0 && !needed(&s.journal[k-1]) {
		k--
	}
	s.forget(func(i int) bool { return i < k })
}

// flushEmptied is called when a file is closed. If it was truncated to nothing, ext4 writes its new
// contents with the next commit of the journal.
func (s *state) flushEmptied(number uint64) {
	if !s.node(number).emptied {
		return
	}
	n := s.own(number)
	n.emptied = false
	if h := n.unsynced; h != nil && len(h.ops) > 0 && !h.ops[len(h.ops)-1].resize && !s.ancient {
		s.record(change{kind: changeSize, node: number, path: n.path})
		h.floors = append(h.floors, s.seq)
	}
}
