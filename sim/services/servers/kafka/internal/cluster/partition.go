package cluster

import (
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/records"
)

// A Partition is one of a topic. Without a topic it stands for a part of the coordinators' state, and has no records.
type Partition struct {
	Topic    string
	Index    int32
	Replicas []*Replica // the first is the preferred leader
	Settings *Settings
	// Start is the first offset that retention has left.
	Start int64

	cluster *Cluster
	joined  map[int64]bool // the producers whose open transactions have the partition
	markers []*marker
}

// Settings are those of a topic.
type Settings struct {
	MinISR, MaxMessage  int
	Unclean, AppendTime bool
	Flush               bool // each record is synced
	records.Retention
}

func (p *Partition) String() string { return fmt.Sprintf("%s-%d", p.Topic, p.Index) }

// Brokers returns the members that can have replicas.
func (c *Cluster) Brokers() []*Member {
	return slices.DeleteFunc(slices.Clone(c.Members), func(m *Member) bool { return !m.Broker })
}

// Place returns the replicas for some new partitions. Their preferred leaders take turns among the live brokers.
func (c *Cluster) Place(partitions, replicas int) (all [][]*Member) {
	brokers := c.Brokers()
	for i := range partitions {
		first := (len(c.partitions) + i) % len(brokers)
		turn := slices.Concat(brokers[first:], brokers[:first])
		fenced := func(m *Member) bool { return !slices.Contains(c.metadata.Live, m) }
		turn = append(slices.DeleteFunc(slices.Clone(turn), fenced),
			slices.DeleteFunc(turn, func(m *Member) bool { return !fenced(m) })...)
		all = append(all, turn[:replicas])
	}
	return all
}

// Add gives a topic more partitions, with these replicas, and returns them. The asker may be nil.
func (c *Cluster) Add(asker *Member, topic string, s *Settings, placed [][]*Member) (added []*Partition) {
	c.change(asker, func(next *Metadata) {
		for _, members := range placed {
			p := &Partition{Topic: topic, Settings: s, cluster: c, joined: make(map[int64]bool)}
			p.Index = int32(len(next.Topics[topic]) + len(added))
			var state State
			for _, m := range members {
				if p.Replicas = append(p.Replicas, &Replica{On: m, partition: p}); slices.Contains(next.Live, m) {
					state.ISR = append(state.ISR, m)
				}
			}
			if state.ISR == nil {
				state.ISR = members
			} else {
				state.Leader = state.ISR[0]
			}
			next.States[p], added = state, append(added, p)
		}
		if c.partitions = append(c.partitions, added...); topic != "" {
			next.Topics[topic] = slices.Concat(next.Topics[topic], added)
		}
	})
	return added
}

// Delete removes a topic.
func (c *Cluster) Delete(asker *Member, topic string) {
	c.change(asker, func(next *Metadata) {
		for _, p := range next.Topics[topic] {
			delete(next.States, p)
			for _, r := range p.Replicas {
				r.leads = false
			}
			p.markers = nil
		}
		delete(next.Topics, topic)
		c.partitions = slices.DeleteFunc(c.partitions, func(p *Partition) bool { return p.Topic == topic })
	})
}

// Clean lets retention and compaction work on the partitions that a broker leads. See records.Log.Clean.
func (c *Cluster) Clean(m *Member, eager bool) (shortened []*Partition) {
	for _, p := range c.partitions {
		if r := p.Leader(); r != nil && r.On == m {
			if start := r.Committed().Clean(p.Start, p.Settings.Retention, eager); start > p.Start {
				c.Log(fmt.Sprintf("retention removes %s of %s", offsets(p.Start, start), p))
				p.Start, shortened = start, append(shortened, p)
			}
		}
	}
	return shortened
}

// offsets names those from one up to another, without that one.
func offsets(from, end int64) string {
	if end == from+1 {
		return fmt.Sprint("the offset ", from)
	}
	return fmt.Sprintf("the offsets %d to %d", from, end-1)
}

// Preferred returns the broker that leads the partition while all is well.
func (p *Partition) Preferred() *Member { return p.Replicas[0].On }

// first returns the first broker with a replica that meets a condition, or nil.
func (p *Partition) first(meets func(*Member) bool) *Member {
	if i := slices.IndexFunc(p.Replicas, func(r *Replica) bool { return meets(r.On) }); i >= 0 {
		return p.Replicas[i].On
	}
	return nil
}

// ReplicaOn returns a broker's replica, or nil.
func (p *Partition) ReplicaOn(m *Member) *Replica {
	if i := slices.IndexFunc(p.Replicas, func(r *Replica) bool { return r.On == m }); i >= 0 {
		return p.Replicas[i]
	}
	return nil
}

// LedBy returns a broker's replica if the broker believes that it is the leader, and otherwise nil.
func (p *Partition) LedBy(m *Member) *Replica {
	if r := p.ReplicaOn(m); r != nil && r.leads {
		return r
	}
	return nil
}

// Leader returns the replica that really leads, if it knows that. Otherwise it returns nil.
func (p *Partition) Leader() *Replica {
	s := p.cluster.metadata.States[p]
	if r := p.LedBy(s.Leader); r != nil && r.Epoch == s.Epoch {
		return r
	}
	return nil
}

// setISR has a leader change the in-sync replicas, if the controller lets it (KIP-497).
func (p *Partition) setISR(leader *Member, isr []*Member) {
	if c := p.cluster; c.Reaches(leader) && leader.view == c.metadata {
		c.change(leader, func(next *Metadata) { next.States[p] = State{leader, next.States[p].Epoch, isr} })
	}
}

// dropLaggards removes the followers that have been behind for too long (Partition.scala, getOutOfSyncReplicas).
func (p *Partition) dropLaggards(maxLag time.Duration) {
	r := p.Leader()
	if r == nil {
		return
	}
	isr := p.cluster.metadata.States[p].ISR
	lags := func(m *Member) bool {
		f := r.followers[m]
		return m != r.On && (f.end != r.Log.End() || p.Topic == "") && time.Since(f.fetched) > maxLag
	}
	if slices.ContainsFunc(isr, lags) {
		p.setISR(r.On, slices.DeleteFunc(slices.Clone(isr), lags))
	}
}
