package compose

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
)

// Services get one disk if one of them may write to files that another has mounted. A volume that all only read needs
// none, and neither does one that a job hands on when it ends, so those nodes keep their independent power failures.

// A use is a mount of a service that has nodes.
type use struct {
	stack.Attached
	by     *service
	shared bool
}

// within reports whether a path is a directory, or lies in it.
func within(name, dir string) bool {
	return strings.HasPrefix(name+"/", strings.TrimSuffix(dir, "/")+"/")
}

// overlaps reports whether two mounts have files in common. The root directory of the host does not count as holding
// all other bind mounts, since a service that mounts it only watches the machine.
func (u *use) overlaps(o *use) bool {
	if u.Source == "/" || o.Source == "/" {
		return u.Source == o.Source
	}
	return within(u.Source, o.Source) || within(o.Source, u.Source)
}

// reaches reports whether another node would see what is written through u, and gets no copy of that from a job.
func (u *use) reaches(o *use) bool {
	handedOn := func(v stack.Inherited) bool { return v.Service == u.by.Name && v.To == o.Path }
	switch {
	case u.ReadOnly || !u.overlaps(o):
		return false
	case u.by == o.by:
		return u.by.Replicas > 1
	}
	return !slices.Contains(u.by.After, o.by.Name) && !slices.ContainsFunc(o.by.Inherited, handedOn)
}

// share decides which services have one disk. It notes or refuses what they can't have in common.
func (c *choice) share(o *options, r *refusal) {
	var all, usable []*use
	for _, s := range c.chosen {
		if c.sides[s] != nil || s.Replicas == 0 || slices.Contains(o.ignored[s.Name], "volumes") {
			continue
		}
		for _, a := range s.Attached {
			if a.Source != "" {
				all = append(all, &use{Attached: a, by: s})
			}
		}
	}
	isUsable := func(u *use) bool { return !u.Copied && o.replaced[u.by.Name] == nil }
	for _, u := range all {
		var blind []string
		for _, other := range all {
			switch {
			case !u.reaches(other):
			case isUsable(u) && isUsable(other):
				u.shared, other.shared = true, true
			case u.Copied && other.Copied && u.Source != other.Source: // as a source tree and the settings in it are
			case other.by == u.by:
				blind = append(blind, "its replicas")
			default:
				blind = append(blind, other.by.Name)
			}
		}
		if blind != nil {
			var why string
			if u.Copied {
				why = "; a bind mount is shared only if it starts empty"
			}
			c.note(u, "what it writes to %s is not seen by %s%s", u.Path, source.List(slices.Compact(blind)), why)
		}
		if isUsable(u) {
			usable = append(usable, u)
		}
	}
	c.shares = make(map[string]*control.Sharing)
	for _, machine := range machines(usable) {
		c.shareDisk(machine, r)
	}
}

func (c *choice) note(u *use, format string, args ...any) {
	c.notes = append(c.notes, u.by.Name+": "+fmt.Sprintf(format, args...))
}

// machines returns the mounts that lie on each shared disk, in the order in which their services start. A mount that
// overlaps a shared one belongs to it as well, as that of a job does.
func machines(uses []*use) (all [][]*use) {
	shared := slices.DeleteFunc(slices.Clone(uses), func(u *use) bool { return !u.shared })
	left := connected(shared, uses, (*use).overlaps)
	for len(left) > 0 {
		machine := connected(left[:1], left, func(u, o *use) bool { return u.by == o.by || u.overlaps(o) })
		all = append(all, machine)
		left = slices.DeleteFunc(left, func(u *use) bool { return slices.Contains(machine, u) })
	}
	return all
}

// connected returns those of all mounts to which links lead from some of them, in their order.
func connected(from, all []*use, linked func(u, o *use) bool) []*use {
	found := make(map[*use]bool)
	for next := slices.Clone(from); len(next) > 0; next = next[1:] {
		for _, u := range all {
			if !found[u] && linked(next[0], u) {
				found[u], next = true, append(next, u)
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(all), func(u *use) bool { return !found[u] })
}

// shareDisk puts the services that have some mounts on one disk.
func (c *choice) shareDisk(uses []*use, r *refusal) {
	var services []*service
	var common control.Sharing
	for _, u := range uses {
		if s := u.by; !slices.Contains(services, s) {
			services = append(services, s)
			common.Server = common.Server || s.server != nil || s.real != nil
			common.Image = common.Image || s.container.Image != nil
			for _, replica := range s.container.Replicas(s.Replicas) {
				common.Nodes = append(common.Nodes, replica.Name)
			}
		}
		c.tellLimits(u, uses, r)
	}
	for _, s := range services {
		own := common
		for _, a := range s.Attached {
			if i := slices.IndexFunc(uses, func(u *use) bool { return u.by == s && u.Path == a.Path }); i >= 0 {
				own.Mounts = append(own.Mounts, uses[i].mount(uses))
			} else if own.Covers(a.Path) {
				own.Mounts = append(own.Mounts, hooks.Mount{Path: a.Path})
			}
		}
		c.shares[s.Name] = &own
	}
	c.notes = append(c.notes,
		source.List(common.Nodes)+" share volumes, so they run on one machine and lose power together")
}

// volume returns the place of the outermost mount that holds the files of u, among those of its disk. Of equal ones
// that is the first.
func (u *use) volume(all []*use) int {
	outermost := -1
	for i, o := range all {
		holds := u.overlaps(o) && within(u.Source, o.Source)
		if holds && (outermost < 0 || len(o.Source) < len(all[outermost].Source)) {
			outermost = i
		}
	}
	return outermost
}

// mount returns u as its disk knows it.
func (u *use) mount(all []*use) hooks.Mount {
	i := u.volume(all)
	// The files of a stand-in are what the image's entry script would write, whatever else the volume has. And a mount
	// that holds others may find their directories there before it brings its own files.
	holdsOthers := slices.ContainsFunc(all, func(o *use) bool {
		return o.Source != u.Source && within(o.Source, u.Source)
	})
	return hooks.Mount{
		Path: u.Path, Volume: i + 1, Subpath: strings.TrimPrefix(u.Source, all[i].Source), ReadOnly: u.ReadOnly,
		Merges: u.by.server != nil || holdsOthers,
	}
}

// tellLimits notes or refuses what a shared mount does not do as under Docker.
func (c *choice) tellLimits(u *use, all []*use, r *refusal) {
	for _, text := range u.Notes {
		c.note(u, "%s", text)
	}
	top, _, _ := strings.Cut(path.Clean(u.Path)[1:], "/")
	if slices.Contains([]string{"dev", "proc", "sys"}, top) {
		text := fmt.Sprintf("it shares %s with other nodes, but /%s is on no disk", u.Path, top)
		r.add(u.by, stack.Problem{Key: "volumes", Text: text})
	}
	if s := u.by.server; s != nil && s.Programs != nil && !u.ReadOnly {
		c.note(u, "a stand-in runs, so other services may not find the files in %s that the image would write", u.Path)
	}
	writes := func(o *use) bool { return o.by == u.by && !o.ReadOnly && o.volume(all) == u.volume(all) }
	if u.ReadOnly && slices.ContainsFunc(all, writes) {
		c.note(u, "it can write to %s, since it has another mount of that volume which is not read-only", u.Path)
	}
}
