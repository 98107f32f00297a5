package disk

import "slices"

// A spared holds changes that are to be durable when the machine sends data, whether they are
// synced or not. Worlds of which somebody asks what a sync would have prevented have them; see
// hooks.Disk.
type spared struct {
	own, others bool   // what the present operation changes; and what was changed before
	since       uint64 // number of the last change before it
	changes     []span
}

// A span is some changes, by their numbers.
type span struct{ after, to uint64 }

// beginSpared begins an operation that may change something.
func (d *Disk) beginSpared() {
	if d.world.Spare != nil {
		d.spared.own, d.spared.others = d.world.Spare()
		d.spared.since = d.st.seq
	}
}

// endSpared ends the operation before this one.
func (d *Disk) endSpared() {
	s := &d.spared
	if s.own && d.st != nil && d.st.seq != s.since {
		if s.others {
			s.since = 0
		}
		s.changes = append(s.changes, span{s.since, d.st.seq})
	}
	s.own = false
}

// syncSome makes changes durable.
func (s *state) syncSome(which *spared) {
	if len(which.changes) == 0 {
		return
	}
	wanted := func(seq uint64) bool {
		return slices.ContainsFunc(which.changes, func(c span) bool { return c.after < seq && seq <= c.to })
	}
	s.commitSome(func(c *change) bool { return wanted(c.seq) })
	for _, number := range sortedKeys(s.dirty) {
		n := s.own(number)
		if h := n.unsynced; h != nil && slices.ContainsFunc(h.ops, func(o contentOp) bool { return wanted(o.seq) }) {
			s.commitContents(n)
		}
	}
	which.changes = nil
}
