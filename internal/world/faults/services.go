package faults

import (
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/base/source"
)

// requests is the part of a service's requests that fail.
var requests = Amount{Ratio, 0, 10_000, 1000, 10_000}

// serviceKinds are the errors that Kafka and S3 return while all machines work. The fakes carry them out.
var serviceKinds = []Kind{
	{Name: "move-leader", Victims: Nodes,
		Example: "move-leader b at 3s for 1s",
		Does: "the broker's followers fall behind, and take over its partitions at the end; " +
			"a partition without followers has no leader meanwhile",
		Begins: "the partitions of %s begin to move, and its followers fall behind",
		Ends:   "the partitions of %s get new leaders",
		Apply:  errs},
	{Name: "move-coordinator", Victims: Nodes,
		Example: "move-coordinator b at 3s for 1s",
		Does:    "the broker returns `NOT_COORDINATOR`, and another takes over its groups and transactions at the end",
		Begins:  "%s {stops|stop} coordinating groups and transactions",
		Ends:    "the groups and transactions of %s have a coordinator again",
		Apply:   errs},
	{Name: "few-replicas", Victims: Nodes,
		Example: "few-replicas b at 3s for 1s",
		Does: "the broker's followers are out of sync, so a write with `acks=all` gets `NOT_ENOUGH_REPLICAS` " +
			"if `min.insync.replicas` is above 1",
		Begins: "the followers of %s drop out of sync", Ends: "the followers of %s catch up",
		Apply: errs},
	{Name: "produce-timeout", Victims: Nodes,
		Example: "produce-timeout b at 3s for 1s",
		Does:    "the broker appends each write with `acks=all`, and returns `REQUEST_TIMED_OUT` at once",
		Begins:  "writes to %s time out after they are appended", Ends: "%s acknowledges writes again",
		Apply: errs},
	{Name: "partial-produce", Victims: Nodes,
		Example: "partial-produce b at 3s for 1s",
		Does:    "the broker refuses the writes to half of its partitions, with `NOT_LEADER_OR_FOLLOWER`",
		Begins:  "%s {rejects|reject} writes to some partitions", Ends: "%s {accepts|accept} all writes again",
		Apply: errs},
	{Name: "retention", Victims: Nodes, Instant: true,
		Example: "retention b at 3s",
		Does:    "the broker removes all records that `retention.ms` and `retention.bytes` let it remove",
		Begins:  "%s removes the records that are past their retention",
		Apply:   errs},
	{Name: "internal-error", Victims: Nodes, Amount: requests,
		Example: "internal-error b 20% at 3s for 1s",
		Does:    "20% of the requests get 500 `InternalError`, and half of those have taken effect",
		Begins:  "%a of the requests to %s fail with 500 InternalError", Ends: "the internal errors of %s end",
		Apply: errs},
	{Name: "slow-down", Victims: Nodes, Amount: requests,
		Example: "slow-down b 20% at 3s for 1s",
		Does:    "20% of the requests get 503 `SlowDown`, and have no effect",
		Begins:  "%a of the requests to %s fail with 503 SlowDown", Ends: "%s {accepts|accept} all requests again",
		Apply: errs},
	{Name: "write-conflict", Victims: Nodes, Amount: requests,
		Example: "write-conflict b 20% at 3s for 1s",
		Does: "20% of the conditional writes get 409 `ConditionalRequestConflict` and store nothing; " +
			"a multipart upload has to start again",
		Begins: "%a of the conditional writes to %s fail with 409 ConditionalRequestConflict",
		Ends:   "%s has no more conflicts",
		Apply:  errs},
}

var errs = each(func(c Cluster, a *Active, machine string) (func(), error) {
	return c.Err(machine, a.Fault.Kind, a.Fault.Amount), nil
})

// checkService returns an error if a fault of a service names a node that can't carry it out.
func (in *Injector) checkService(f *Fault) error {
	able := in.able(f.Kind, in.cluster.Machines())
	for _, name := range f.Victims() {
		switch {
		case name == "*" || name[0] == '@' || slices.Contains(able, name):
		case able == nil && f.IsOfAPI():
			return fmt.Errorf("%s is for the fake of an outside API, and this world has none", f.Kind)
		case able == nil:
			return fmt.Errorf("%s is for the fake of Kafka or of S3, and no node of this world can have it", f.Kind)
		default:
			return fmt.Errorf("%s can't have this fault; %s can", name, source.List(able))
		}
	}
	return nil
}

// able returns those of some nodes that carry out a kind of fault.
func (in *Injector) able(kind string, nodes []string) (able []string) {
	for _, name := range nodes {
		if in.cluster.CanErr(name, kind) {
			able = append(able, name)
		}
	}
	return able
}

// services returns a generator for the errors of the services among a storm's nodes, or nil if this world has none.
// They come beside the storm's other faults, and take the place of none.
func (g *generator) services() *generator {
	s := &generator{in: g.in, storm: g.storm, key: g.key.Name("services"), call: g.call, budget: new(budget)}
	r := s.key.Name("swarm").Stream()
	s.kinds = s.storm.swarmOf(Service, r, func(k *Kind) bool { return g.in.able(k.Name, g.names) != nil })
	if s.kinds == nil {
		return nil
	}
	s.names, s.every, s.length = g.names, logUniform(r, 0.5, 8), logUniform(r, 0.1, 4)
	s.obey()
	s.start(g.began)
	return s
}

// service draws the victim of a service's fault.
func (g *generator) service(k *Kind, r *prng.Stream) []string {
	able := g.in.able(k.Name, g.names)
	return []string{able[r.IntN(len(able))]}
}
