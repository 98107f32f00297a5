package server

import (
	"context"
	"fmt"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
)

// This file has the failover that a test does by hand, with the option ReplicaOf.

// A succession is what a primary knows of the replica that has replaced it.
type succession struct {
	mu      turn.Lock
	next    *Instance
	ignored bool         // the test itself has started the old primary again
	files   *hooks.Image // that it had as a primary, once it has got those of a replica
}

// Promote makes a replica a primary, and waits until it is one.
func (s *Instance) Promote() {
	if s.Options.Primary == nil {
		s.Node.World().Fatalf("services: node %s can't be promoted: it is no replica", s.Name)
	}
	old := &s.Options.Primary.succession
	old.mu.Lock()
	old.next = s
	old.mu.Unlock()
	if s.promote.Occur(); !s.promoted.Await() {
		s.Node.World().Fatalf("services: node %s is no primary %v after Promote; is it down?", s.Name, Patience)
	}
	s.Node.World().Logf("services: node %s is promoted", s.Name)
}

// IsBeingPromoted reports whether Promote has been called, and the server has not been a primary yet.
func (s *Instance) IsBeingPromoted() bool { return s.promote.occurred() && !s.promoted.occurred() }

// IgnoreSuccessor lets a primary that was replaced start as a primary all the same, unless it is a replica by now.
func (s *Instance) IgnoreSuccessor() {
	s.succession.mu.Lock()
	defer s.succession.mu.Unlock()
	s.succession.ignored = s.succession.next != nil && s.succession.files == nil
}

// Role runs on the node before each start of a real program. It waits for as long as that must not run, and returns
// the arguments by which it is a primary or a standby.
func (s *Instance) Role(ctx context.Context) (args []string, err error) {
	if s.Admit != nil {
		return s.Admit(ctx)
	}
	old := &s.succession
	old.mu.Lock()
	next, ignored, copied := old.next, old.ignored, old.files != nil
	old.mu.Unlock()
	if next == nil || ignored {
		return nil, nil
	}
	r, w := s.Kind.(Database).Replication(), s.Node.World()
	if copied || !r.Durable() {
		w.Logf("services: node %s starts as a replica of %s, which has replaced it", s.Name, next.Name)
		return r.Arguments(s, next, nil, &s.Options)
	}
	for !next.promoted.occurred() {
		if time.Sleep(100 * time.Millisecond); ctx.Err() != nil {
			return nil, ctx.Err()
		}
	}
	control.OfWorld(w).Go(fmt.Sprint("copy to ", s.Name, s.Node.Incarnation()), func() {
		s.CopyDisk(next, func(files *hooks.Image) {
			old.mu.Lock()
			defer old.mu.Unlock()
			if old.files == nil {
				old.files = files
			}
		})
	})
	<-ctx.Done() // it is killed before
	return nil, ctx.Err()
}

// CopyDisk kills the server, and starts it again on a snapshot of another's disk. In between it calls replaced with the
// files that it had.
func (s *Instance) CopyDisk(from *Instance, replaced func(old *hooks.Image)) {
	own, source := control.OfNode(s.Node), control.OfNode(from.Node)
	up := own.Kill()
	defer up()
	// A snapshot begins with a sync. Otherwise the copy could have a log that a power failure then takes from its
	// source.
	source.Settle()
	// The machine writes its own name where that file is missing.
	files, _ := hooks.Images.Extend(source.Snapshot(), func(d any) error {
		return d.(*disk.Disk).Remove("etc/hostname")
	})
	old := own.Snapshot()
	for _, observer := range s.Observers {
		observer.GetsCopy(s, from)
	}
	own.SwapDisk(files)
	replaced(old)
}
