package faults

import (
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
)

// A Replicated server has a primary and standbys behind one name. Its methods begin faults, and return the functions
// that end them. Until then the name stays with the old primary.
type Replicated interface {
	Name() string
	// Members returns the names of its nodes.
	Members() []string
	// SwitchOver has a standby take over once that has all of the primary's writes.
	SwitchOver() (end func())
	// FailOver cuts the power of the primary, and has a standby take over.
	FailOver() (end func())
	// Partition cuts the primary off from the standbys for a while, and then has one of them take over, unless healed
	// is closed before. It returns after that while.
	Partition(healed <-chan struct{}) (end func())
	// Lag keeps the standbys from applying the primary's writes.
	Lag() (end func())
}

// nameMoves does not say that the name has moved, because a failover may outlast its fault.
const nameMoves = "the name %s may resolve to a new primary from now on"

// replicationKinds are what managed databases go through. Their victim is the name of a replicated server.
var replicationKinds = []Kind{
	{Name: "switchover", Victims: Name, Harm: Downs,
		Example: "switchover db at 3s for 2s",
		Does:    "a standby gets all writes and takes over; for 2 s the name still resolves to the old primary",
		Begins:  "%s switches over to a standby, but its name still resolves to the old primary", Ends: nameMoves,
		Apply: ofReplicated(func(r Replicated, _ *Active) func() { return r.SwitchOver() })},
	{Name: "failover", Victims: Name, Harm: Downs, Weaker: "switchover",
		Example: "failover db at 3s for 2s",
		Does:    "the same, but the power fails on the primary, and a standby takes over with the writes that it has",
		Begins:  "the primary of %s loses power, but the name still resolves to it", Ends: nameMoves,
		Apply: ofReplicated(func(r Replicated, _ *Active) func() { return r.FailOver() })},
	{Name: "partition-failover", Victims: Name, Harm: Downs, Weaker: "failover", Gradual: true,
		Example: "partition-failover db at 3s for 2s",
		Does: "the same, but the primary first serves its clients for a second without reaching a standby; " +
			"then it is fenced, and its connections hang",
		Begins: "the primary of %s is cut off from its standbys, but the name still resolves to it",
		Ends:   nameMoves,
		Apply:  ofReplicated(func(r Replicated, a *Active) func() { return r.Partition(a.healed) })},
	{Name: "standby-lag", Victims: Name,
		Example: "standby-lag db at 3s for 2s",
		Does:    "the standbys apply no writes, so their results get stale",
		Begins:  "the standbys of %s fall behind", Ends: "the standbys of %s catch up",
		Apply: ofReplicated(func(r Replicated, _ *Active) func() { return r.Lag() })},
}

// ofReplicated returns the effect of a fault of a replicated server. A saved plan may name one that the test no longer
// has.
func ofReplicated(begin func(Replicated, *Active) (end func())) effect {
	return func(c Cluster, a *Active) (func(), error) {
		for _, r := range c.Replicated() {
			if r.Name() == a.Groups[0][0] {
				return begin(r, a), nil
			}
		}
		return nil, nil
	}
}

// checkReplicated returns an error unless a fault names a replicated server.
func (in *Injector) checkReplicated(f *Fault) error {
	var names []string
	for _, r := range in.cluster.Replicated() {
		names = append(names, r.Name())
	}
	switch name := f.Groups[0][0]; {
	case slices.Contains(names, name):
		return nil
	case names == nil:
		return fmt.Errorf("%s has no standbys; give it the option services.Standbys", name)
	default:
		return fmt.Errorf("%s is not the name of a server with standbys; those are %s", name, source.List(names))
	}
}

// replication returns a generator for the faults of the replicated servers whose nodes are all in a storm, or nil if
// there are none. They come beside the storm's other faults, and count for its budget.
func (g *generator) replication() *generator {
	s := &generator{in: g.in, storm: g.storm, key: g.key.Name("replication"), call: g.call, budget: g.budget}
	spared := func(node string) bool { return !slices.Contains(g.names, node) || g.in.cluster.IsExternal(node) }
	for _, server := range g.in.cluster.Replicated() {
		if !slices.ContainsFunc(server.Members(), spared) {
			s.names = append(s.names, server.Name())
		}
	}
	r := s.key.Name("swarm").Stream()
	if s.kinds = s.storm.swarmOf(Replication, r, func(*Kind) bool { return s.names != nil }); s.kinds == nil {
		return nil
	}
	s.every, s.length = logUniform(r, 2, 15), logUniform(r, 0.3, 5)
	s.obey()
	s.start(g.began)
	return s
}

// WasActiveSince reports whether a fault was active after some time, and so may have kept a database
// from writing its log.
func (in *Injector) WasActiveSince(since time.Duration) bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	return len(in.active) > 0 || slices.ContainsFunc(in.begun, func(a *Active) bool { return a.Ended > since })
}
