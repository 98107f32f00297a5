package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
)

// This file has what package services needs of a world to fail a database over.

// databases are what a world knows of its servers beyond their nodes.
type databases struct {
	w *World

	mu         turn.Lock
	replicated []control.Replicated
	audits     []control.Audit
	outages    outages
	watchers   []control.Watcher

	awaited  []*control.Breach // of an earlier run of the same world, whose commits are still to come
	isRerun  bool              // that run had breaches
	came     bool              // a breach has ended the world
	overtime time.Duration     // is added to Config.MaxTime, so that the last commits get written
	missing  time.Duration     // the overtime that this run would have needed
}

func (d *databases) all() []control.Replicated {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Clone(d.replicated)
}

func (d *databases) audited() []control.Audit {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Clone(d.audits)
}

// losesDisk is told of each node whose disk a fault takes away.
func (d *databases) losesDisk(node string) {
	for _, a := range d.audited() {
		a.LosesDisk(node)
	}
	for _, r := range d.all() {
		r.LosesDisk(node)
	}
}

func (c worldControl) Watch(w control.Watcher) {
	d := &c.w.databases
	d.mu.Lock()
	defer d.mu.Unlock()
	d.watchers = append(d.watchers, w)
}

func (d *databases) watching() []control.Watcher {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.watchers
}

// noteWrite is the hooks.DiskConfig.Writes of the world's disks.
func (d *databases) noteWrite(node, file string, data []byte, off int64) {
	d.w.stores.noteDatabase(node, file, data, off)
	for _, watcher := range d.watching() {
		if watcher.Writes != nil {
			kernel.Unmarked(0, func() { watcher.Writes(node, file, data, off) })
		}
	}
	if d.isRerun {
		d.endAtBreach(node, data, off)
	}
}

// noteResponse tells the watchers of a call if it sends a response.
func (d *databases) noteResponse(c *site.Call) {
	if c.Kind != site.Answer {
		return
	}
	for _, watcher := range d.watching() {
		if n := d.w.nodes.Current(); n != nil && watcher.Responds != nil {
			head := c.Head // a copy, so that only worlds with a watcher allocate
			kernel.Unmarked(0, func() { watcher.Responds(n.Name, head[:min(c.Size, len(head))]) })
		}
	}
}

// noteRequest tells the watchers of a call if it may change a server.
func (d *databases) noteRequest(c *site.Call) {
	if c.Kind != site.Request {
		return
	}
	for _, watcher := range d.watching() {
		if watcher.Changes != nil && c.Conn != nil && !c.OnlyReads() {
			server, command := c.Conn.PeerHost(), c.Command()
			kernel.Unmarked(0, func() {
				_, path := site.Here(site.Request)
				watcher.Changes(server, cmp.Or(path.Key, command))
			})
		}
	}
}

func (c worldControl) AddReplicated(r control.Replicated) {
	d := &c.w.databases
	d.mu.Lock()
	defer d.mu.Unlock()
	d.replicated = append(d.replicated, r)
}

func (c cluster) Replicated() (all []faults.Replicated) {
	for _, r := range c.databases.all() {
		all = append(all, r)
	}
	return all
}

func (c nodeControl) Works() bool        { return c.n.Works() }
func (c nodeControl) Crash() (up func()) { return c.n.Down(faults.PowerFailure) }
func (c nodeControl) Kill() (up func())  { return c.n.Down(faults.Killed) }
func (c nodeControl) Stop() (up func())  { return c.n.Down(faults.Stopped) }

func (c nodeControl) Snapshot() (files *hooks.Image) {
	kernel.Unmarked(0, func() {
		files = hooks.OfDisk(c.n.Disk()).Image()
		if all, err := c.WithRecycled(files, false); err == nil { // else a fault has taken their directory
			files = all
		}
	})
	return files
}

func (c nodeControl) SwapDisk(files *hooks.Image) {
	kernel.Unmarked(0, func() {
		c.Files = files
		c.n.SwapDisk(nil)
	})
}
