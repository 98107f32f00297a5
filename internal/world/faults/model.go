package faults

import (
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// model is the kind of fault that says what a disk is like.
const model = "disk-model"

// File systems and drives that a model can name, each list with the one that promises the most
// first.
var (
	fileSystems = []disk.Personality{disk.Ext4Ordered, disk.XFS, disk.Ext4Writeback, disk.Strict}
	drives      = []disk.Drive{disk.ProtectedCache, disk.VolatileCache}
)

// indexOf returns the place of a name among values that print as names, -1 if it is none.
func indexOf[T fmt.Stringer](values []T, name string) int {
	return slices.IndexFunc(values, func(v T) bool { return v.String() == name })
}

// models say what the disks of a world are like: lines disk-model of its plan and, where there are
// none, what storms draw. The model of a disk is drawn when the disk is made, so a plan has none
// for disks that are never used.
type models struct {
	given  []Fault
	late   map[int]bool // those of them that are for all nodes, and came after a disk was made
	storms []*generator
	made   map[string]*Fault // of the disks that were made, nil for the usual one
}

// begin takes the lines of a given plan that are for all nodes. They hold before the test calls Inject, since many
// tests start their nodes first.
func (m *models) begin(plan []Fault) {
	for _, f := range plan {
		if f.Kind == model && f.Validate() == nil && f.Groups[0][0] == "*" {
			m.given = append(m.given, f)
		}
	}
}

// add takes a line of a call of Inject, and reports whether it belongs into the world's plan. The test's own line for
// all nodes may come too late for some. The plan then gets a line for each disk that it has met.
func (m *models) add(f Fault, given bool) (planned bool) {
	m.given = append(m.given, f)
	if given || len(m.made) == 0 || f.Groups[0][0] != "*" {
		return true
	}
	if m.late == nil {
		m.late = make(map[int]bool)
	}
	m.late[len(m.given)-1] = true
	return false
}

// OnExt4 returns a plan in which all disks have ext4, and are as they were in all else.
func OnExt4(plan []Fault) []Fault {
	ext4 := Param{"fs", disk.Ext4Ordered.String()}
	out := []Fault{{Kind: model, Groups: [][]string{{"*"}}, Params: []Param{ext4}}}
	for _, f := range plan {
		if f.Kind == model {
			f.Params = append([]Param{ext4}, slices.DeleteFunc(slices.Clone(f.Params), func(p Param) bool { return p.Key == ext4.Key })...)
		}
		out[0].Inject, out = plan[0].Inject, append(out, f)
	}
	return out
}

// CutsPower reports whether a fault makes a disk lose what was not synced.
func CutsPower(f Fault) bool { return f.Kind == "crash" || f.Spec().Weaker == "crash" }

// drawModels has a storm draw models of disks, in half of the worlds.
func (g *generator) drawModels() {
	if g.storm.uses(model) && g.key.Name("disk models").Stream().Chance(1, 2) {
		g.in.mu.Lock()
		defer g.in.mu.Unlock()
		g.in.models.storms = append(g.in.models.storms, g)
	}
}

// model draws the model of a node's disk, false for the usual one. Each part is left as it is in
// half of the nodes or fewer, so that some parts are seen without the others.
func (g *generator) model(node string) (Fault, bool) {
	r := g.key.Name("disk models").Name(node).Stream()
	f := Fault{Kind: model, Groups: [][]string{{node}}, Inject: g.call}
	set := func(key, value string) { f.Params = append(f.Params, Param{key, value}) }
	if fs := fileSystems[r.IntN(len(fileSystems))]; fs != disk.Strict {
		set("fs", fs.String())
	}
	if r.Chance(1, 2) {
		set("drive", disk.ProtectedCache.String())
	}
	if r.Chance(1, 2) {
		sync := round(logUniform(r, 0.0002, 0.05)) // from a fast drive to one that turns
		set("sync", sync.String())
		set("io", round(sync.Seconds()/20).String())
	}
	return f, len(f.Params) > 0
}

// SetModel makes the options of a node's new disk those of its model. A model is drawn only if draw
// is set.
func (in *Injector) SetModel(node string, draw bool, o *disk.Options) {
	kernel.Unmarked(0, func() { in.setModel(node, draw, o) })
}

func (in *Injector) setModel(node string, draw bool, o *disk.Options) {
	in.mu.Lock()
	f, known := in.models.made[node]
	drawn := false
	if !known {
		f, drawn = in.models.find(node, draw)
		if in.models.made == nil {
			in.models.made = make(map[string]*Fault)
		}
		in.models.made[node] = f
	}
	in.mu.Unlock()
	if f == nil {
		return
	}
	if !known {
		in.note(*f, drawn)
	}
	if i := indexOf(fileSystems, f.Param("fs")); i >= 0 {
		o.Personality = fileSystems[i]
	}
	if i := indexOf(drives, f.Param("drive")); i >= 0 {
		o.Drive = drives[i]
	}
	if t, err := time.ParseDuration(f.Param("sync")); err == nil {
		o.Latency.Sync = t
	}
	if t, err := time.ParseDuration(f.Param("io")); err == nil {
		o.Latency.Open, o.Latency.Read, o.Latency.Write = t, t, t
	}
}

// find returns the model of a node's disk, nil for the usual one. The last line that names the node
// holds.
func (m *models) find(node string, draw bool) (f *Fault, drawn bool) {
	for i := range slices.Backward(m.given) {
		if v := m.given[i].Victims(); slices.Contains(v, node) || v[0] == "*" {
			if !m.late[i] {
				return &m.given[i], false
			}
			own := m.given[i].Clone()
			own.Groups = [][]string{{node}}
			return &own, true
		}
	}
	for _, g := range m.storms {
		if draw && slices.Contains(g.names, node) {
			if f, ok := g.model(node); ok {
				return &f, true
			}
		}
	}
	return nil, false
}

// milder returns models that say less, or that promise more: without each of the parameters, with a
// file system and a drive that keep more of what was not synced, the mildest first, and with
// shorter times.
func milder(f *Fault) (out []Fault) {
	add := func(i int, value string) {
		w := f.Clone()
		if value == "" {
			w.Params = slices.Delete(w.Params, i, i+1)
		} else {
			w.Params[i].Value = value
		}
		if w.Validate() == nil {
			out = append(out, w)
		}
	}
	for i := range f.Params {
		add(i, "")
	}
	for i, p := range f.Params {
		switch p.Key {
		case "fs":
			for _, fs := range fileSystems[:max(indexOf(fileSystems, p.Value), 0)] {
				add(i, fs.String())
			}
		case "drive":
			if p.Value != drives[0].String() {
				add(i, drives[0].String())
			}
		default:
			d, err := time.ParseDuration(p.Value)
			if err != nil {
				continue
			}
			for _, by := range []time.Duration{8, 2} {
				if less := (d / by).Round(100 * time.Microsecond); less > 0 && less < d {
					add(i, less.String())
				}
			}
		}
	}
	return out
}
