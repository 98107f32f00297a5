package database

import (
	"math"
	"slices"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// This file decides which commits survive a failover besides those that the standby has received.
// By default, a commit that has asked for a synchronous standby is never lost once clients can see it,
// even if it has stopped waiting. The failover is put off until the standby can fetch such a commit.
// Replicated storage has the whole log, and does not depend on the network between the nodes.

// watchCommits begins to note where the log of each member ends when a commit stops waiting.
func (s *set) watchCommits() {
	shipper := s.Replication.(server.LogShipper)
	on := func(node string, f func(*member)) {
		for _, m := range s.members {
			if m.Name == node {
				s.locked(func() { f(m) })
			}
		}
	}
	control.OfWorld(s.world).Watch(control.Watcher{
		Writes: func(node, file string, data []byte, off int64) {
			if end := shipper.Written(file, data, off); end != 0 {
				on(node, func(m *member) { m.written, m.abandoned = end, min(m.abandoned, end) })
			}
		},
		Responds: func(node string, head []byte) {
			if shipper.StopsWaiting(head) {
				on(node, func(m *member) { m.abandoned = m.written })
			}
		},
	})
}

// owed returns up to where a standby at some position needs the old primary's log before it takes
// over, or 0 if it needs none. It reports whether the standby can get that log now.
func (s *set) owed(old, next *member, at uint64) (end uint64, available bool) {
	var hasData bool
	var abandoned uint64
	s.locked(func() { hasData, abandoned = old.joined, old.abandoned })
	if s.platform.survivors == stored {
		return math.MaxUint64, true
	}
	if s.platform.survivors == received || !s.options.Synchronous || !hasData {
		return 0, true
	}
	kernel.Unmarked(0, func() {
		end = s.Replication.(server.LogShipper).Unconfirmed(old.Node.Disk(), at, abandoned)
		available = end == at || old.Node.Running() && slices.Contains(old.host().Reached(), next.Name)
	})
	return end, available
}

// complete gives a standby what it is owed, and reports whether it may take over.
func (s *set) complete(old, next *member, at uint64) bool {
	end, available := s.owed(old, next, at)
	if end == 0 || !available {
		return available
	}
	var source disk.FS = old.Node.Disk()
	s.locked(func() {
		if old.storage != nil {
			source = disk.New(disk.Options{Files: old.storage})
		}
	})
	return s.Replication.(server.LogShipper).Ship(next.Node.Disk(), source, at, end)
}
