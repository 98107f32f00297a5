package database

import (
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// This file has what the clients of a set notice of its platform: the outage, and the fate of their
// connections.

// equipPlatform is called when all members have started.
func (s *set) equipPlatform() {
	s.expectOutage(0)
	if s.options.Synchronous && s.platform.survivors == unconfirmed {
		s.watchCommits()
	}
	for _, m := range s.members {
		if s.platform.endpoint == sameAddress {
			m.host().KeepAddress()
		}
		if s.platform.hidden && m != s.primary {
			m.host().AdmitOnly(s.Members())
		}
		if s.platform.connections == closedAtWrite {
			m.host().Screen(s.closeAtWrite)
		}
	}
}

// expectOutage has the world wait for a failover, unless those of the platform take no time.
func (s *set) expectOutage(d time.Duration) {
	if s.platform.outage.most > 0 {
		control.OfWorld(s.world).ExpectOutage(d)
	}
}

// sitOut returns when an outage has had its length. That is the same for all failovers of a world, so
// that it stays when the minimizer leaves one out.
func (s *set) sitOut(length span, began time.Duration) {
	if s.platform.outage.most == 0 {
		return
	}
	extra := s.world.Rand("outage of " + s.Name()).Int64N(int64(length.most-length.least) + 1)
	end := began + length.least + time.Duration(extra)
	left := max(end-s.world.Elapsed(), 0)
	s.expectOutage(left + patience + s.platform.nameDelay)
	if left > 0 {
		s.logf("%s has no primary for the next %v, as on %s", s.Name(), left.Round(tick), s.platform.name)
	}
	for ; s.world.Elapsed() < end; time.Sleep(tick) {
		s.holdStandbys()
	}
	s.locked(func() { s.orders = nil }) // they are for the primary that is being replaced
}

// dropClients does to the clients of a primary what the platform does when it fences one.
func (s *set) dropClients(old *member) {
	switch s.platform.connections {
	case silenced:
		old.host().AdmitOnly(s.Members())
		s.eachClient(old, old.host().Others(), s.world.Net().ForgetConns)
	case closed:
		s.resetClients(old)
	}
}

func (s *set) resetClients(m *member) { s.eachClient(m, m.host().Others(), s.world.Net().ResetConns) }

// eachClient calls a function of the network for a member and each of some hosts that is no member.
func (s *set) eachClient(m *member, hosts []string, f func(a, b string) error) {
	for _, host := range hosts {
		if !slices.Contains(s.Members(), host) {
			_ = f(m.Name, host) // both exist
		}
	}
}

// redirectClients is called when the name moves from one primary to the next.
func (s *set) redirectClients(old, next *member) {
	if s.platform.outage.most > 0 {
		control.OfWorld(s.world).EndFailover()
	}
	switch s.platform.connections {
	case closed:
		s.resetClients(old)
		s.resetClients(next)
	case closedAfterRefusal:
		old.host().Screen(s.closeAfterRefusal)
		next.host().Screen(nil)
	}
	if s.platform.hidden {
		old.host().AdmitOnly(s.Members())
		next.host().AdmitOnly(nil)
	}
	if s.platform.endpoint == sameAddress {
		next.host().SwapAddresses(old.Name)
	}
}

func (s *set) closeAtWrite(response []byte) (keep int, hangUp bool) {
	at := s.Replication.(server.Refuser).Refusal(response)
	return at, at >= 0
}

// closeAfterRefusal may save a client that would be stuck in production, so it tells the user.
func (s *set) closeAfterRefusal(response []byte) (keep int, hangUp bool) {
	if s.Replication.(server.Refuser).Refusal(response) < 0 {
		return 0, false
	}
	control.OfWorld(s.world).Announce(fmt.Sprintf("services: a client wrote to an old primary of %s, which closed "+
		"the connection, as ElastiCache and Sentinel would. Redis by itself would go on refusing its writes. "+
		"Say what you run by services.Platform, with one of %s", s.Name(), platformsOf(s.Title())))
	return len(response), true
}
