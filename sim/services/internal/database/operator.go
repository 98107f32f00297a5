package database

import (
	"context"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/trace"
)

const (
	// tick is how often the operator looks at the nodes.
	tick = 100 * time.Millisecond
	// patience is how long it waits for the response of a server.
	patience = 2 * time.Second
)

// operate runs until the world ends. It never relies on what it has asked a server to do, but compares what is with
// what should be.
func (s *set) operate() {
	for {
		var promoting, stale bool
		if s.locked(func() { promoting = s.promoting }); promoting {
			s.promote()
		} else {
			s.watchPrimary()
		}
		s.rejoin()
		s.holdStandbys()
		s.locked(func() { promoting, stale = s.promoting, s.stale > 0 && s.platform.endpoint == laggingName })
		if !promoting && !stale && s.world.Elapsed() >= s.movesAt {
			s.moveNames()
		}
		select {
		case <-s.wake:
		case <-time.After(tick):
		}
	}
}

// ask calls a function that talks to a server, unless that server can't answer.
func (m *member) ask(f func(context.Context) bool) bool {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	return m.control().Works() && f(ctx)
}

// watchPrimary replaces the primary if a fault has ordered that, or if it has been lost for a while.
func (s *set) watchPrimary() {
	var orders []order
	var old *member
	var hasData bool
	s.locked(func() { orders, s.orders, old, hasData = s.orders, nil, s.primary, s.primary.joined })
	orders = slices.DeleteFunc(orders, func(o order) bool { return o.primary != old })
	unplanned := slices.IndexFunc(orders, func(o order) bool { return !o.planned })
	now := s.world.Elapsed()
	if hasData && old.control().Works() && !s.isCutOff(old) {
		s.lostSince = 0
	} else if s.lostSince == 0 {
		s.lostSince = now
	}
	lost := s.lostSince > 0 && now-s.lostSince >= s.platform.detection
	if s.lostSince > 0 && !lost {
		s.expectOutage(2 * tick)
	}
	switch {
	case unplanned >= 0:
		s.failOver(old, orders[unplanned].since)
	case s.putOff == old:
		s.failOver(old, now)
	case len(orders) > 0 && hasData:
		s.switchOver(old)
	case !lost && hasData:
	case !lost && s.platform.missesRestarts:
		if old.Node.Running() {
			s.logf("%s is back before %s has noticed, so it stays the primary with what its disk has",
				old.Name, s.platform.name)
			s.beginTerm(old)
		}
	case s.failOver(old, s.lostSince):
		s.movesAt = s.world.Elapsed() + s.platform.nameDelay
	case lost && !hasData && old.Node.Running():
		s.logf("%s has lost its data, and no standby can replace it, so it starts with what it has", old.Name)
		s.locked(func() { s.restarts = append(s.restarts, now) })
		s.beginTerm(old)
	}
}

// isCutOff reports whether a standby that the primary does not reach has more of the network on its side.
func (s *set) isCutOff(primary *member) bool {
	reached := primary.host().Reached()
	return slices.ContainsFunc(s.standbys(), func(m *member) bool {
		return !slices.Contains(reached, m.Name) && len(m.host().Reached()) > len(reached)
	})
}

// candidates returns the standbys among which the next primary is chosen, or nil if there is none. Any one of them may
// be alone in having a synchronous commit, so all have to answer then.
func (s *set) candidates() []*member {
	joined := s.standbys()
	able := slices.DeleteFunc(slices.Clone(joined), func(m *member) bool { return !m.control().Works() })
	if len(able) == 0 || s.options.Synchronous && len(able) < len(joined) {
		return nil
	}
	return able
}

// furthest returns the candidate that has most of the primary's writes, and its position. It may return nil.
func (s *set) furthest() (best *member, most uint64) {
	for _, m := range s.candidates() {
		var at uint64
		answers := m.ask(func(ctx context.Context) (ok bool) {
			at, ok = s.Position(ctx, m.Instance)
			return ok
		})
		if !answers && s.options.Synchronous {
			return nil, 0
		} else if answers && (best == nil || at > most) {
			best, most = m, at
		}
	}
	return best, most
}

// failOver fences a primary and chooses the next. It reports whether there is one.
func (s *set) failOver(old *member, lostSince time.Duration) bool {
	wasPutOff := s.putOff == old
	s.putOff = nil
	next, at := s.furthest()
	if next == nil { // then the old one is better than none
		return false
	}
	if _, available := s.owed(old, next, at); !available {
		if !wasPutOff {
			s.logf("%s can't take over before it reaches %s, which has commits that no longer wait for a standby",
				next.Name, old.Name)
		}
		s.putOff = old
		return false
	}
	defer s.fence(old)()
	if old.Node.Running() {
		old.control().Kill()()
	}
	fenced := s.world.Elapsed()
	s.sitOut(s.platform.outage, lostSince)
	next, at = s.furthest() // it may have got more meanwhile
	if next == nil || !s.complete(old, next, at) {
		return false
	}
	s.handOver(trace.Failover{From: old.Name, Fenced: fenced}, next)
	return true
}

// fence keeps a member from starting its server until end is called.
func (s *set) fence(m *member) (end func()) {
	s.locked(func() { m.fenced = true })
	s.dropClients(m)
	return func() {
		s.locked(func() { m.fenced = false })
		if s.platform.connections == silenced && s.current() == m { // no standby has taken over
			m.host().AdmitOnly(nil)
		}
	}
}

// switchOver stops the writes of a primary, and chooses a standby that gets all of them in time. Otherwise the primary
// goes on.
func (s *set) switchOver(old *member) {
	if next, _ := s.furthest(); next == nil || !old.control().Works() {
		s.logf("%s does not switch over, because one of its nodes is not ready", s.Name())
		return
	}
	defer s.fence(old)()
	fenced := s.world.Elapsed()
	if s.Durable() {
		time.AfterFunc(tick, old.control().Stop())
	} else {
		s.locked(func() { old.held = old.Node.Incarnation() + 1 })
	}
	s.sitOut(s.platform.planned, fenced)
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	for end, drained := s.Drain(ctx, old.Instance); drained && ctx.Err() == nil; time.Sleep(tick / 10) {
		next, at := s.furthest()
		hasAll := next != nil && at >= end
		if next != nil && !hasAll && s.platform.survivors == stored {
			hasAll = s.complete(old, next, at)
		}
		if hasAll {
			s.handOver(trace.Failover{From: old.Name, Planned: true, Fenced: fenced}, next)
			return
		}
	}
	s.logf("%s does not switch over, because no standby has got all writes of %s", s.Name(), old.Name)
}

// handOver decides that a standby is the next primary.
func (s *set) handOver(f trace.Failover, next *member) {
	f.To = next.Name
	s.locked(func() { s.failovers = append(s.failovers, f) })
	s.beginTerm(next)
}

// beginTerm makes a member the primary. All others have to join it.
func (s *set) beginTerm(primary *member) {
	s.locked(func() {
		for _, m := range s.members {
			m.joined, m.storage = m == primary, nil
		}
		s.primary, s.promoting = primary, true
	})
	s.lostSince = 0
	s.promote()
}

// promote has the chosen primary take writes.
func (s *set) promote() {
	primary := s.current()
	s.locked(func() { primary.joined = true }) // even if it has lost its data meanwhile, there is no way back
	if !primary.ask(func(ctx context.Context) bool { return s.Lead(ctx, primary.Instance) }) {
		return
	}
	s.locked(func() {
		n := len(s.failovers)
		t := &term{member: primary, byFailover: n > 0 && s.failovers[n-1].Promoted == 0}
		s.promoting, s.terms = false, append(s.terms, t)
	})
	s.note(func(f *trace.Failover) *time.Duration { return &f.Promoted }, func(*trace.Failover) bool { return true })
	s.logf("%s is the primary of %s", primary.Name, s.Name())
	switch p := s.platform; {
	case p.endpoint != laggingName:
		s.moveNames() // before the others join it at its new address
	case p.outage.most > 0: // otherwise a fault may choose a shorter delay
		s.movesAt = s.world.Elapsed() + p.nameDelay
		s.expectOutage(p.nameDelay + 2*tick)
	}
}

// rejoin brings the members that have not joined the term a step further.
func (s *set) rejoin() {
	for _, m := range s.members {
		var primary *member
		s.locked(func() {
			if !m.joined && m != s.primary && !s.promoting && s.primary.joined {
				primary = s.primary
			}
		})
		if primary == nil || !m.control().Works() || !s.join(m, primary) {
			continue
		}
		s.note(func(f *trace.Failover) *time.Duration { return &f.Returned },
			func(f *trace.Failover) bool { return f.From == m.Name })
		if s.writers != nil {
			s.logf("%s is a standby of %s", m.Name, primary.Name)
		}
	}
}

// join reports whether a member has got the data of a primary.
func (s *set) join(m, primary *member) (joined bool) {
	if !s.Durable() {
		incarnation := m.Node.Incarnation()
		joined = m.ask(func(ctx context.Context) bool { return s.Follow(ctx, m.Instance, primary.Instance) })
		s.locked(func() { m.joined = joined && m.Node.Incarnation() == incarnation })
		return joined
	}
	if !primary.Node.Running() || !slices.Contains(primary.host().Reached(), m.Name) {
		return false
	}
	m.CopyDisk(primary.Instance, func(old *hooks.Image) {
		s.locked(func() {
			for _, t := range s.terms {
				if t.member == m && t.files == nil {
					t.files = old
				}
			}
			m.joined = true
		})
	})
	return true
}

// holdStandbys pauses the replay of standbys while faults ask for that, and lets go of each server that is held without
// a reason. A primary that was drained may go on once it is a standby, or if it has stayed the primary.
func (s *set) holdStandbys() {
	for _, m := range s.members {
		process := m.Node.Incarnation() + 1
		var is, should bool
		s.locked(func() {
			is = m.held == process
			should = m != s.primary && (m.joined && s.lags > 0 || !m.joined && is)
		})
		switch {
		case should && !is && m.ask(func(ctx context.Context) bool { return s.Pause(ctx, m.Instance) }):
			s.locked(func() { m.held = process })
		case is && !should && m.ask(func(ctx context.Context) bool { return s.Resume(ctx, m.Instance) }):
			s.locked(func() { m.held = 0 })
		}
	}
}
