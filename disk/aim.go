package disk

import (
	"os"

	"github.com/terrella-go/terrella/internal/world/hooks/site"
)

// callsOnNames are the operations on names that faults are aimed at.
var callsOnNames = map[Op]string{
	OpOpen: site.Open, OpTruncate: site.Truncate, OpRename: site.Rename, OpRemove: site.Remove,
}

// reach begins the faults that are aimed at the start of a call. Its result is for leave. The caller holds the lock.
func (d *Disk) reach(c site.Call) (end func()) {
	if d.world.Aim == nil || c.Kind == "" || d.st == nil || d.st.ancient || d.immune(c.File) {
		return nil
	}
	start, end := d.world.Aim(c)
	d.leave(start)
	return end
}

// leave begins the faults that are aimed at the end of a call. The caller holds the lock.
func (d *Disk) leave(strike func()) {
	if strike != nil {
		d.mu.Unlock()
		strike()
		d.mu.Lock()
	}
}

// grows reports whether a write would end beyond the end of the file.
func (f *file) grows(size int, off int64, appends bool) bool {
	if off == here {
		off = f.off
	}
	return f.usable() == nil && (appends || off+int64(size) > f.st.node(f.number).size)
}

// creates reports whether opening a name with some flags would make a new file, or empty one. The caller holds the
// lock.
func (d *Disk) creates(name string, flag int) bool {
	if flag&(os.O_CREATE|os.O_TRUNC) == 0 || d.world.Aim == nil || d.st == nil {
		return false
	}
	_, err := d.st.lookup(name)
	return err != nil || flag&os.O_TRUNC != 0
}
