package disk_test

import (
	"io/fs"
	"os"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/world/hooks"
)

func init() { promises = append(promises, journalPromises...) }

// A systemFile is what system calls can do to a file of a simulated disk.
type systemFile interface {
	disk.File
	SyncRange(how hooks.Sync, off, end int64) error
	Allocate(off, end int64, zero, reserve, grow bool) error
	Info() (fs.FileInfo, error)
}

func (w *world) with(name string, f func(systemFile) error) {
	w.t.Helper()
	file := w.open(name, os.O_RDWR).(systemFile)
	w.check(f(file))
	w.check(file.Close())
}

func (w *world) fdatasync(name string) {
	w.with(name, func(f systemFile) error { return f.SyncRange(hooks.SyncData, 0, 1<<40) })
}

func (w *world) punch(name string, off, end int64) {
	w.with(name, func(f systemFile) error { return f.Allocate(off, end, true, false, false) })
}

func (w *world) fallocate(name string, end int64) {
	w.with(name, func(f systemFile) error { return f.Allocate(0, end, false, true, true) })
}

func old(w *world) { w.durable("a", "old") }

func renameOverwriteFdatasync(w *world) {
	w.rename("a", "b")
	w.write("b", "new", 0)
	w.fdatasync("b")
}

// journalPromises are about the order in which journals keep metadata, and about partial syncs.
var journalPromises = []promise{
	{
		name: "ordered: fdatasync after overwriting does not wait for a rename", personality: disk.Ext4Ordered,
		prepare: old, change: renameOverwriteFdatasync, want: "a=new\nb=new",
	},
	{
		name: "writeback: neither does it there", personality: disk.Ext4Writeback,
		prepare: old, change: renameOverwriteFdatasync, want: "a=new\nb=new",
	},
	{
		name: "xfs: fdatasync waits for a rename of the file", personality: disk.XFS,
		prepare: old, change: renameOverwriteFdatasync, want: "b=new",
	},
	{
		name: "xfs: fdatasync after overwriting does not wait for other files", personality: disk.XFS, prepare: old,
		change: func(w *world) { w.mkdir("d"); w.write("a", "new", 0); w.fdatasync("a") },
		want:   "a=new\na=new d/",
	},
	{
		name: "ordered: fdatasync after appending waits for earlier changes", personality: disk.Ext4Ordered, prepare: old,
		change: func(w *world) { w.rename("a", "b"); w.write("b", "er", 3); w.mkdir("d"); w.fdatasync("b") },
		want:   "b=older\nb=older d/",
	},
	{
		name: "ordered: fdatasync waits for the making of the file", personality: disk.Ext4Ordered, prepare: nothing,
		change: func(w *world) { w.write("a", "", 0); w.rename("a", "b"); w.fdatasync("b") },
		want:   "a=\nb=",
	},
	{
		name: "ordered: fdatasync after filling reserved room waits for earlier changes", personality: disk.Ext4Ordered,
		prepare: func(w *world) { w.durable("a", ""); w.fallocate("a", 3); w.sync("a") },
		change:  renameOverwriteFdatasync, want: "b=new",
	},
	{
		name: "ordered: an append is never kept without an earlier change", personality: disk.Ext4Ordered,
		prepare: func(w *world) { w.durable("a", "") },
		change:  func(w *world) { w.mkdir("d"); w.write("a", "d", 0) },
		want:    "a=\na= d/\na=d d/",
	},
	{
		name: "xfs: an append is never kept without an earlier change", personality: disk.XFS,
		prepare: func(w *world) { w.durable("a", "") },
		change:  func(w *world) { w.mkdir("d"); w.write("a", "d", 0) },
		want:    "a=\na= d/\na=d d/",
	},
	{
		name: "ordered: a later change may be kept without an append", personality: disk.Ext4Ordered,
		prepare: func(w *world) { w.durable("a", "") },
		change:  func(w *world) { w.write("a", "d", 0); w.mkdir("d") },
		want:    "a=\na=d\na= d/\na=d d/",
	},
	{
		name: "ordered: overwriting may be kept without an earlier change", personality: disk.Ext4Ordered, prepare: old,
		change: func(w *world) { w.mkdir("d"); w.write("a", "new", 0) },
		want:   "a=old\na=new\na=old d/\na=new d/",
	},
	{
		name: "ordered: a file that is emptied and closed comes before later changes", personality: disk.Ext4Ordered,
		prepare: old,
		change:  func(w *world) { w.check(disk.WriteFile(w, "a", []byte("new"), 0o644)); w.mkdir("d") },
		want:    "a=old\na=\na=new\na=new d/",
	},
	{
		name: "xfs: a file that is emptied and closed does not", personality: disk.XFS, prepare: old,
		change: func(w *world) { w.check(disk.WriteFile(w, "a", []byte("new"), 0o644)); w.mkdir("d") },
		want:   "a=old\na=\na=new\na= d/\na=new d/",
	},
	{
		name: "ordered: a hole is filled by whole blocks, after earlier changes", personality: disk.Ext4Ordered,
		prepare: func(w *world) { w.durable("a", ""); w.resize("a", 1024); w.sync("a") },
		change:  func(w *world) { w.mkdir("d"); w.write("a", blocks("AB"), 0) },
		want:    "a=00\na=00 d/\na=AB d/",
	},
	{
		name: "xfs: a block before the last is never torn", personality: disk.XFS,
		prepare: func(w *world) { w.durable("a", "") },
		change:  func(w *world) { w.write("a", blocks("abcdefghA"), 0) },
		want:    "a=\na=abcdefgh\na=abcdefghA\na=00000000A",
	},
	{
		name: "writeback: reserved room shows nothing stale", personality: disk.Ext4Writeback,
		prepare: func(w *world) { w.durable("a", ""); w.fallocate("a", 3); w.sync("a") },
		change:  func(w *world) { w.write("a", "new", 0) },
		want:    "a=___\na=new",
	},
	{
		name: "ordered: what a truncation has cut off does not come back", personality: disk.Ext4Ordered,
		prepare: func(w *world) { w.durable("a", "hello") },
		change:  func(w *world) { w.resize("a", 2); w.resize("a", 4) },
		want:    "a=hello\na=he___\na=he\na=he__",
	},
	{
		name: "ordered: a hole is punched as a whole, in the journal's order", personality: disk.Ext4Ordered,
		prepare: func(w *world) { w.durable("a", blocks("abcdefghi")) },
		change:  func(w *world) { w.punch("a", 0, 4096); w.mkdir("d") },
		want:    "a=abcdefghi\na=00000000i\na=00000000i d/",
	},
	{
		name: "ordered: a directory replaces an empty one at once", personality: disk.Ext4Ordered,
		prepare: func(w *world) { w.mkdir("d"); w.mkdir("e"); w.durable("d/a", "A") },
		change:  func(w *world) { w.check(hooks.OfDisk(w.FS).Rename("d", "e", true)) },
		want:    "d/ d/a=A e/\ne/ e/a=A",
	},
	{
		name: "ordered: a sync that fails does not wait for the journal", personality: disk.Ext4Ordered, prepare: old,
		change: func(w *world) {
			w.rename("a", "b")
			w.write("b", "old", 0)
			w.inject(w.FS.(*disk.Disk), disk.Fault{Ops: disk.OpSync, Times: 1})
			if disk.SyncDir(w, "b") == nil {
				w.t.Fatal("the sync succeeded")
			}
		},
		want: "a=old\nb=old",
	},
	{
		name:    "strict: a write with O_SYNC syncs only its own blocks",
		prepare: func(w *world) { w.durable("a", blocks("abcdefghi")) },
		change: func(w *world) {
			w.write("a", blocks("A"), 0)
			_, err := w.open("a", os.O_RDWR|os.O_SYNC).WriteAt([]byte(blocks("I")), 4096)
			w.check(err)
		},
		want: "a=abcdefghI\na=AbcdefghI",
	},
	{
		name: "strict: syncfs keeps everything", prepare: old,
		change: func(w *world) {
			w.mkdir("d")
			w.write("d/b", "B", 0)
			w.remove("a")
			w.check(hooks.OfDisk(w.FS).SyncAll())
		},
		want: "d/ d/b=B",
	},
}
