package faults

import (
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
)

// roleStep is how often a fault asks whether a node has the role that it is aimed at.
const roleStep = 10 * time.Millisecond

// victims finds out whom a fault strikes. It waits until each of its roles is some node's, and
// returns false if all is healed before.
func (in *Injector) victims(f *Fault, key prng.Key, healed chan struct{}) ([][]string, bool) {
	if f.Spec().Victims == Name {
		return f.Groups, true
	}
	for {
		groups, missing := in.findVictims(f, key)
		if !missing {
			return groups, len(groups) > 0
		}
		if !Wait(roleStep, healed) {
			return nil, false
		}
	}
}

// findVictims replaces roles by nodes. It leaves out nodes that a file names and that do not exist.
// A role that no node has is missing.
func (in *Injector) findVictims(f *Fault, key prng.Key) (groups [][]string, missing bool) {
	find := func() {
		for _, g := range f.Groups {
			var names []string
			for _, name := range g {
				found, ok := in.resolve(name, key)
				missing = missing || !ok
				for _, name := range found {
					if !slices.Contains(names, name) {
						names = append(names, name)
					}
				}
			}
			groups = append(groups, in.withoutExternal(f.Spec(), names))
		}
	}
	if f.aimed() {
		in.cluster.WhenIdle(find)
	} else {
		find()
	}
	if slices.ContainsFunc(groups, func(g []string) bool { return len(g) == 0 }) {
		groups = nil
	}
	return groups, missing
}

// resolve returns the nodes that a victim's name stands for, false if it is a role that no node
// has.
func (in *Injector) resolve(name string, key prng.Key) ([]string, bool) {
	machines := in.cluster.Machines()
	switch {
	case name == "*":
		return machines, true
	case name[0] != '@':
		if !slices.Contains(machines, name) {
			return nil, true
		}
		return []string{name}, true
	}
	holders := in.cluster.Role(name[1:])
	if holders == nil {
		in.cluster.Fail(fmt.Errorf("a fault is aimed at %s, but no such role was injected", name))
	}
	names := holders()
	if len(names) == 0 {
		return nil, false
	}
	return []string{names[key.Name("role").Uint64()%uint64(len(names))]}, true
}
