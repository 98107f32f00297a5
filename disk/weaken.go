package disk

import "github.com/terrella-go/terrella/internal/hooks"

// skips reports whether a sync does nothing because the disk breaks that promise.
func (d *Disk) skips(dir bool) bool {
	return d.breaks(func(w hooks.Weakness) bool { return dir && w.SyncDir || !dir && w.Sync })
}

// splits reports whether a rename that replaces a file becomes two changes because the disk breaks
// that promise.
func (d *Disk) splits() bool { return d.breaks(func(w hooks.Weakness) bool { return w.Rename }) }

// breaks reports whether the world or the options break a promise, and tells them if so.
func (d *Disk) breaks(promise func(hooks.Weakness) bool) bool {
	w := d.world.Weak
	if own := d.opts.Weakness; own != nil && !promise(w) {
		w = hooks.Weakness(*own)
	}
	broken := promise(w)
	if broken && w.Used != nil {
		w.Used()
	}
	return broken
}
