package faults

import (
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/base/source"
)

// Nodes that share a disk are containers on one machine, and are called neighbours here. A fault of a process or of the
// network strikes one of them alone. A fault of the power, the disk or the clock reaches all, and budgets count all.

// A Sharing knows which nodes share disks. It takes any name, also one that no node has.
type Sharing interface {
	// SharesDisk reports whether a node has a disk that is meant for several.
	SharesDisk(node string) bool
	// Neighbours names the other nodes that have the disk of a node, except for jobs that have finished.
	Neighbours(node string) []string
}

// strikesMachine reports whether a kind of fault reaches the neighbours of its victims.
func (k *Kind) strikesMachine() bool {
	return !k.Setting && (k.Layer == Disk || k.Layer == Clock || k.Name == suspend || CutsPower(Fault{Kind: k.Name}))
}

// alsoReached returns the nodes that a kind of fault reaches besides its victims.
func (in *Injector) alsoReached(k *Kind, victims []string) (others []string) {
	if in.Sharing == nil || !k.strikesMachine() {
		return nil
	}
	for _, victim := range victims {
		for _, name := range in.Sharing.Neighbours(victim) {
			if !slices.Contains(victims, name) && !slices.Contains(others, name) {
				others = append(others, name)
			}
		}
	}
	return others
}

// eachOnMachine is each for a fault that has to be applied to the neighbours of its victims too. Faults of the power
// and of the disk need no such help, since neighbours have only one of either.
func eachOnMachine(begin func(c Cluster, a *Active, machine string) (end func(), err error)) effect {
	return func(c Cluster, a *Active) (func(), error) {
		all := *a
		all.Groups = [][]string{a.Victims(), a.others}
		return each(begin)(c, &all)
	}
}

// alsoReaches returns what a report adds to the beginning of a fault that reaches neighbours, or "".
func (a *Active) alsoReaches() string {
	switch {
	case a.others == nil:
		return ""
	case CutsPower(a.Fault):
		return "; that also takes down " + source.List(a.others) + ", on the same machine"
	}
	return "; that also affects " + source.List(a.others) + ", on the same machine"
}

// swapsSharedDisk reports whether a fault would move a disk away from some of the nodes that have it.
func (in *Injector) swapsSharedDisk(k *Kind, victims []string) bool {
	return k.Name == swapDisks && in.Sharing != nil && slices.ContainsFunc(victims, in.Sharing.SharesDisk)
}

// checkSwap returns an error if a line of a plan does that.
func (in *Injector) checkSwap(f *Fault) error {
	for _, victim := range f.Victims() {
		if in.swapsSharedDisk(f.Spec(), []string{victim}) {
			return fmt.Errorf("%s shares its disk with other nodes, so it can't be swapped; take out the fault", victim)
		}
	}
	return nil
}
