package faults

import (
	"fmt"
	"slices"
)

// An external node stands for a service that somebody else runs. It may be slow or unreachable, but
// it never forgets. Storms and sweeps ask their budget before each fault, so that is where they
// leave such nodes out. Roles are known only when a fault begins, and are filtered then.

// sparesExternal reports whether a kind of fault leaves external nodes out, because it could make
// them forget. A wrong clock could do that too, by letting a key expire early.
func (k *Kind) sparesExternal() bool {
	switch k.Layer {
	case Process:
		return k.Ending
	case Disk, Clock:
		return !k.Setting
	}
	return false
}

// withoutExternal returns those of some nodes that a kind of fault may strike. It returns none for a swap of a
// shared disk.
func (in *Injector) withoutExternal(k *Kind, names []string) []string {
	spared := func(name string) bool { return in.externalReached(k, name) != "" }
	if in.swapsSharedDisk(k, names) {
		return nil
	}
	if !k.sparesExternal() || !slices.ContainsFunc(names, spared) {
		return names
	}
	if k.Victims == Pair {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(names), spared)
}

// externalReached returns the external node that a kind of fault reaches if it strikes a node, or "".
func (in *Injector) externalReached(k *Kind, node string) string {
	reached := append([]string{node}, in.alsoReached(k, []string{node})...)
	if i := slices.IndexFunc(reached, in.cluster.IsExternal); i >= 0 {
		return reached[i]
	}
	return ""
}

// spare takes external nodes out of a fault that a storm has drawn. It reports whether there are
// victims left.
func (in *Injector) spare(f *Fault) bool {
	if k := f.Spec(); k.sparesExternal() {
		f.Groups = [][]string{in.withoutExternal(k, f.Victims())}
		return len(f.Groups[0]) > 0
	}
	return true
}

// checkExternal returns an error if a line of a plan could make an external node forget.
func (in *Injector) checkExternal(f *Fault) error {
	for _, victim := range f.Victims() {
		if name := in.externalReached(f.Spec(), victim); name != "" && f.Spec().sparesExternal() {
			return fmt.Errorf("%s stands for an outside service, so no fault ends its process or harms its disk or "+
				"clock; take out the fault, or the call of MarkExternal", name)
		}
	}
	return nil
}

// InStorm reports whether a node is one of those of a storm that has begun.
func (in *Injector) InStorm(node string) bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	return slices.ContainsFunc(in.feeds, func(fd *feed) bool {
		return slices.ContainsFunc(fd.storms, func(s Storm) bool { return slices.Contains(s.Nodes, node) })
	})
}
