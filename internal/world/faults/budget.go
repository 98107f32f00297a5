package faults

import (
	"slices"
	"time"
)

// A Limit allows faults to harm so many of some machines at the same time.
type Limit struct {
	Machines []string
	Most     int
}

// allows reports whether machines may be harmed together. A nil Limit allows all.
func (l *Limit) allows(names map[string]bool) bool {
	if l == nil {
		return true
	}
	n := 0
	for name := range names { // only counted
		if name[0] == '@' || slices.Contains(l.Machines, name) {
			n++ // a role may be anybody's
		}
	}
	return n <= l.Most
}

// A budget keeps a storm within its limits.
type budget struct {
	tolerate *Limit // of machines that are down, or cut off
	damage   *Limit // of disks, over the whole storm; nil allows none
	all      []string
	spare    func(*Fault) bool              // see Injector.spare; may be nil
	others   func(*Kind, []string) []string // see Injector.alsoReached; may be nil
	spent    []expense
	damaged  map[string]bool
}

// newBudget returns a budget of the storm, of which nothing is spent.
func (g *generator) newBudget() *budget {
	s := &g.storm
	return &budget{
		tolerate: s.Tolerate, damage: s.Damage, all: s.Nodes,
		spare: g.in.spare, others: g.in.alsoReached,
	}
}

type expense struct {
	from, to time.Duration // to is -1 if it lasts
	names    []string
}

// admit reports whether a fault keeps within the budget, and if so counts it. It may take
// victims out of the fault.
func (b *budget) admit(f *Fault) bool {
	if b.spare != nil && !b.spare(f) {
		return false
	}
	harmed := b.harmed(f)
	if b.others != nil {
		harmed = slices.Concat(harmed, b.others(f.Spec(), harmed))
	}
	if f.Spec().Harm != Damages {
		return b.harm(f, harmed)
	}
	damaged := make(map[string]bool)
	for name := range b.damaged {
		damaged[name] = true
	}
	for _, name := range harmed {
		damaged[name] = true
	}
	if b.damage == nil || !b.damage.allows(damaged) || !b.harm(f, harmed) {
		return false
	}
	b.damaged = damaged
	return true
}

// recoverTime is how long a node counts as harmed after a fault's end.
const recoverTime = 500 * time.Millisecond

// harm reports whether nodes may be out of action while a fault lasts, and counts it.
func (b *budget) harm(f *Fault, names []string) bool {
	if len(names) == 0 || b.tolerate == nil {
		return true
	}
	to := time.Duration(-1)
	if end, ends := f.End(); ends && f.When.Nth == 0 {
		to = end + recoverTime
	}
	together := make(map[string]bool)
	for _, name := range names {
		together[name] = true
	}
	for _, e := range b.spent {
		// Faults that overlap this one count as if they overlapped each other: at worst too few are
		// allowed.
		if (e.to < 0 || f.When.At < e.to) && (to < 0 || e.from < to) {
			for _, name := range e.names {
				together[name] = true
			}
		}
	}
	if !b.tolerate.allows(together) {
		return false
	}
	b.spent = append(b.spent, expense{f.When.At, to, names})
	return true
}

// harmed returns the machines that a budget counts for a fault. Of groups that a fault of the
// network separates these are all but the largest.
func (b *budget) harmed(f *Fault) []string {
	k := f.Spec()
	if k.Harm == Annoys {
		return nil
	} else if k.Layer == Replication {
		return []string{"@" + f.Groups[0][0]} // its primary, whichever node that is by then
	}
	groups := make([][]string, len(f.Groups))
	largest := 0
	for i, g := range f.Groups {
		for _, name := range g {
			if name == "*" {
				groups[i] = append(groups[i], b.all...)
			} else {
				groups[i] = append(groups[i], name)
			}
		}
		if len(groups[i]) > len(groups[largest]) {
			largest = i
		}
	}
	switch {
	case k.Harm == Cuts && len(groups) > 1:
		groups = slices.Delete(groups, largest, largest+1)
	case k.Harm == Cuts && k.Victims == Ways && len(groups[0]) <= 2:
		return groups[0][:1]
	}
	return slices.Concat(groups...)
}
