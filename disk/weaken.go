package disk

// skips reports whether a sync does nothing because the disk breaks that promise.
func (d *Disk) skips(dir bool) bool {
	if dir {
		return d.breaks(d.world.Weak.SyncDir)
	}
	return d.breaks(d.world.Weak.Sync)
}

// splits reports whether a rename that replaces a file becomes two changes because the disk breaks
// that promise.
func (d *Disk) splits() bool { return d.breaks(d.world.Weak.Rename) }

// breaks returns broken. If that is true, it tells the world that a promise is broken.
func (d *Disk) breaks(broken bool) bool {
	if used := d.world.Weak.Used; broken && used != nil {
		used()
	}
	return broken
}
