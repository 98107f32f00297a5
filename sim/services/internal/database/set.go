package database

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/trace"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// A set is a primary with its standbys. It implements [control.Replicated].
type set struct {
	server.Replication
	world    *sim.World
	names    []string // for writing; the first is its own
	options  *server.Options
	platform *platform
	members  []*member
	wake     chan struct{}

	mu        turn.Lock // guards what follows, and the state of each member
	primary   *member
	promoting bool // the primary is not one yet
	orders    []order
	stale     int // how many faults keep the names where they are
	lags      int // how many keep the standbys behind
	terms     []*term
	failovers []trace.Failover
	restarts  []time.Duration

	// Only the operator uses these.
	lostSince        time.Duration // the primary; 0 while it is not lost
	putOff           *member       // the primary whose failover waits until a standby can fetch its commits
	movesAt          time.Duration // the names stay until then
	writers, readers []*member     // to which the names lead
	logs             map[*member][]trace.ChangeLog
}

// A member is a node of a set.
type member struct {
	*server.Instance
	joined bool // it has the data of the present term
	fenced bool // it must not run its server
	ran    bool // a process has run its server since it has joined
	// held is 1 more than the incarnation of the process whose replay is paused, or whose writes are. It is 0 for none.
	held int
	// written is where its log ends, and abandoned where that was when a commit last stopped waiting.
	written, abandoned uint64
	// storage is the disk that a fault has taken from a primary, if the platform has replicated it.
	storage *hooks.Image
}

func (m *member) control() control.Node { return control.OfNode(m.Node) }
func (m *member) host() hooks.Host      { return hooks.OfHost(m.Node.Net()) }

// startSet gives the database its nodes, and returns when the standbys have joined.
func (d *Database) startSet(w *sim.World) {
	first := d.Members[0]
	c, kind := first.Container, first.Kind.(server.Database)
	s := &set{
		Replication: kind.Replication(), world: w, names: append([]string{c.Name}, c.Aliases...),
		options: &first.Options,
		wake:    make(chan struct{}, 1),
	}
	var err error
	kernel.Unmarked(0, func() {
		s.platform, err = choosePlatform(s.options, s.Title())
		if err != nil {
			return
		}
		c.Files, err = hooks.Images.Extend(c.Files, func(d any) error { return s.Equip(d.(*disk.Disk), s.options) })
	})
	if first.Options.Primary != nil {
		err = errors.New("a replica can't have standbys; leave out ReplicaOf")
	} else if c.Address.IsValid() {
		err = errors.New("its fixed address can't move to a standby")
	}
	if err != nil {
		w.Fatalf("services: node %s: %v", c.Name, err)
	}
	// The names of a managed server resolve whether or not it runs.
	c.Aliases, c.Composed, c.Replicable = nil, false, true
	for i := range 1 + s.options.Standbys {
		if i > 0 {
			d.Members = append(d.Members, server.New(w, control.Container{Name: c.Name}, kind.Twin()))
		}
		m := &member{Instance: d.Members[i], joined: i == 0 || s.Durable()}
		m.Name, m.Alias, m.Container = fmt.Sprintf("%s-%d", c.Name, i+1), c.Name, c
		m.Container.Name = m.Name
		m.Admit = func(ctx context.Context) ([]string, error) { return s.admit(ctx, m) }
		m.Changes = func(*hooks.Image) []trace.ChangeLog { return s.changesOf(m, c.Changes) }
		s.members = append(s.members, m)
	}
	s.primary, s.terms = s.members[0], []*term{{member: s.members[0]}}
	for _, m := range s.members {
		m.Start(w)
	}
	kernel.Unmarked(0, s.equipPlatform)
	s.awaitStandbys()
	s.moveNames()
	d.set = s
	control.OfWorld(w).AddReplicated(s)
	control.OfWorld(w).Go("operator of "+c.Name, s.operate)
}

// awaitStandbys returns when each has the data of the first primary.
func (s *set) awaitStandbys() {
	for began := s.world.Elapsed(); len(s.standbys()) < s.options.Standbys; time.Sleep(10 * time.Millisecond) {
		if s.world.Elapsed()-began > server.Patience {
			s.world.Fatalf("services: the standbys of %s have no data after %v; their logs may say why",
				s.Name(), server.Patience)
		}
		s.rejoin()
	}
	for _, m := range s.members {
		m.control().ForgetLines() // a start that has worked explains no failure
	}
}

func (s *set) locked(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

func (s *set) Name() string { return s.names[0] }

func (s *set) Members() (names []string) {
	for _, m := range s.members {
		names = append(names, m.Name)
	}
	return names
}

func (s *set) current() (primary *member) {
	s.locked(func() { primary = s.primary })
	return primary
}

// standbys returns those that have joined the present term.
func (s *set) standbys() (joined []*member) {
	s.locked(func() {
		joined = slices.DeleteFunc(slices.Clone(s.members), func(m *member) bool { return m == s.primary || !m.joined })
	})
	return joined
}

// admit is the server.Instance.Admit of a member. A primary that has lost its data must not run, or its standbys would
// lose theirs too. A standby that gets its data by a snapshot waits for that.
func (s *set) admit(ctx context.Context, m *member) (args []string, err error) {
	s.locked(func() { m.joined = m.joined && (s.Durable() || !m.ran) })
	for ; ctx.Err() == nil; time.Sleep(tick) {
		var may bool
		var primary *server.Instance
		s.locked(func() {
			if m != s.primary {
				primary = s.primary.Instance
			}
			may = !m.fenced && (m.joined || primary != nil && !s.Durable())
			m.ran = m.ran || may
		})
		if may {
			return s.Arguments(m.Instance, primary, s.Members(), s.options)
		}
		s.wakeUp()
	}
	return nil, ctx.Err()
}

func (s *set) wakeUp() {
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// moveNames has the names for writing lead to the primary. That for reading leads to the standbys, or to the primary if
// none is left, as the reader endpoint of Aurora does.
func (s *set) moveNames() {
	primary := s.current()
	readers := slices.DeleteFunc(s.standbys(), func(m *member) bool { return !m.Node.Running() })
	if len(readers) == 0 {
		readers = []*member{primary}
	}
	for _, old := range s.writers {
		if old != primary {
			kernel.Unmarked(0, func() { s.redirectClients(old, primary) })
			primary.host().TakePublished(old.Name)
			s.logf("the name %s leads to %s", s.Name(), primary.Name)
		}
	}
	for _, name := range s.names {
		s.point(name, s.writers, []*member{primary})
	}
	if !s.platform.hidden {
		s.point(s.Name()+ReadingSuffix, s.readers, readers)
	}
	s.writers, s.readers = []*member{primary}, readers
	s.note(func(f *trace.Failover) *time.Duration { return &f.Moved }, func(*trace.Failover) bool { return true })
}

// point moves a name.
func (s *set) point(name string, from, to []*member) {
	if slices.Equal(from, to) {
		return
	}
	var err error
	kernel.Unmarked(0, func() { // nobody sees it lead nowhere
		for _, m := range from {
			m.host().RemoveName(name)
		}
		for _, m := range to {
			err = errors.Join(err, m.host().AddName(name))
		}
	})
	if err != nil {
		s.world.Fatalf("services: node %s: %v", s.Name(), err)
	}
}

func (s *set) logf(format string, args ...any) { s.world.Logf("services: "+format, args...) }
