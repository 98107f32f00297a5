//go:build linux

package vfs

import (
	"io/fs"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
)

// A gate is where goroutines wait for files that are no sockets: counters, timers, watches of folders
// and named pipes. It implements waiter.
type gate struct {
	mu       turn.Lock
	ready    func(write bool) bool // called without the lock
	changes  chan struct{}         // closed at the next change
	deadline [2]time.Time          // of reads and writes
	bell     bell
}

// changed has all who wait look again.
func (g *gate) changed() { g.announce(hooks.AnyEvent) }

// announce is changed, for a change that can only cause the given events. Without any, it is no news
// for those who watch the file.
func (g *gate) announce(e hooks.Events) {
	g.mu.Lock()
	if g.changes != nil {
		close(g.changes)
		g.changes = nil
	}
	bell := g.bell
	g.mu.Unlock()
	if bell != nil && e != 0 {
		bell(e)
	}
}

// next returns a channel that is closed at the next change, and when to stop waiting.
func (g *gate) next(write bool) (<-chan struct{}, time.Time) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.changes == nil {
		g.changes = make(chan struct{})
	}
	return g.changes, g.deadline[Bit(write)]
}

func (g *gate) Ready(write bool) bool { return g.ready(write) }

func (g *gate) Expired(write bool, evicted *bool) hooks.Woken {
	g.mu.Lock()
	defer g.mu.Unlock()
	deadline := g.deadline[Bit(write)]
	switch {
	case evicted != nil && *evicted:
		return hooks.IsClosed
	case evicted != nil && !deadline.IsZero() && !time.Now().Before(deadline):
		return hooks.IsLate
	}
	return hooks.IsReady
}

func (g *gate) Wait(write bool, evicted *bool) hooks.Woken {
	for {
		changes, deadline := g.next(write)
		if why := g.Expired(write, evicted); why != hooks.IsReady || g.ready(write) {
			return why
		}
		if deadline.IsZero() || evicted == nil {
			<-changes
			continue
		}
		late := time.NewTimer(time.Until(deadline))
		select {
		case <-changes:
		case <-late.C:
		}
		late.Stop()
	}
}

func (g *gate) SetDeadline(t time.Time, read, write bool) {
	g.mu.Lock()
	if read {
		g.deadline[0] = t
	}
	if write {
		g.deadline[1] = t
	}
	g.mu.Unlock()
	g.announce(0)
}

func (g *gate) Evict(evicted *bool) {
	g.mu.Lock()
	*evicted = true
	g.mu.Unlock()
	g.announce(0)
}

func (g *gate) Watch(f bell) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.bell = f
}

func (g *gate) Events() hooks.Events {
	return hooks.Readable.If(g.ready(false)) | hooks.Writable.If(g.ready(true))
}

func (g *gate) Fstat(to *syscall.Stat_t) error {
	DescribeSpecial(to, "anon_inode", fs.ModeIrregular|0o600)
	return nil
}
