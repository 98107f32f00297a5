package cluster

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

const (
	// Pace is the longest time for which members that reach each other are silent.
	Pace = time.Second
	// silence is how long after its last word a member counts as out of reach. It is a little more than
	// controller.quorum.fetch.timeout.ms.
	silence = 2*Pace + Pace/2
	// balanceEvery is leader.imbalance.check.interval.seconds.
	balanceEvery = 5 * time.Minute
)

// hasQuorum reports whether members elect the controller. Otherwise there always is one, as with a ZooKeeper that
// never fails.
func (c *Cluster) hasQuorum() bool {
	return slices.ContainsFunc(c.Members, func(m *Member) bool { return m.Voter })
}

// hasMajority reports whether a voter runs, and hears most voters.
func (c *Cluster) hasMajority(m *Member) bool {
	hears := func(other *Member) bool { return time.Since(m.heard[other]) < silence }
	lead := 0
	for _, other := range c.Members {
		if other.Voter && hears(other) {
			lead++
		} else if other.Voter {
			lead--
		}
	}
	return m.Voter && hears(m) && lead > 0
}

// Reaches reports whether a broker can have the controller change the metadata.
func (c *Cluster) Reaches(m *Member) bool {
	return len(c.Members) == 1 || m.view != nil && time.Since(m.beat) < silence && c.hasController()
}

func (c *Cluster) hasController() bool { return c.controller != nil || !c.hasQuorum() }

// Tick does what the controller and the leaders do in time. A cluster of several members needs it a few times a second.
func (c *Cluster) Tick() {
	if c.controller == nil || !c.hasMajority(c.controller) {
		c.electController()
	}
	if !c.hasController() {
		return
	}
	for _, m := range c.metadata.Live {
		if time.Since(m.beat) > c.Session {
			c.fence(m, "has missed its heartbeats")
		}
	}
	for _, p := range c.partitions {
		p.dropLaggards(c.MaxLag)
	}
	if time.Since(c.balanced) >= balanceEvery {
		c.balanced = time.Now()
		choices := make(map[*Partition]*Member)
		for _, p := range c.partitions {
			choices[p] = p.Preferred()
		}
		c.Move(nil, choices)
	}
}

// electController looks for a voter with a majority. A new controller begins all sessions anew, since it does not
// know when the old one has heard from them (BrokerHeartbeatManager.java).
func (c *Cluster) electController() {
	c.controller = nil
	if i := slices.IndexFunc(c.Members, c.hasMajority); i >= 0 {
		c.controller = c.Members[i]
		for _, m := range c.Members {
			m.beat = time.Now().Add(-silence)
		}
	}
}

// heartbeat renews a member's session. A new process of a broker has to wait until the session of the old one is over
// (KIP-631, "Broker ID Conflicts"). So each crash moves the broker's leaders, however soon it is back.
func (c *Cluster) heartbeat(m *Member) {
	live := slices.Contains(c.metadata.Live, m)
	if live && m.view == nil {
		return
	}
	switch m.beat = time.Now(); {
	case live && m.leaving:
		c.fence(m, "shuts down")
	case !live && m.Broker && !m.leaving:
		c.change(nil, func(next *Metadata) {
			next.Live = append(next.Live, m)
			c.electAll(next)
		})
	}
	c.inform(m)
}

// Leave notes that a broker wants to shut down. It no longer Serves when its partitions have other leaders.
func (m *Member) Leave() { m.leaving = true }

// fence takes a broker out of the cluster. The last in-sync replica of a partition stays in its set, since only that
// one is sure to have all records (ReplicationControlManager.java).
func (c *Cluster) fence(m *Member, why string) {
	c.Log(fmt.Sprintf("%s %s, and leaves the cluster", m.Name, why))
	c.change(nil, func(next *Metadata) {
		next.Live = without(next.Live, m)
		for p, s := range next.States {
			if len(s.ISR) > 1 {
				s.ISR = without(s.ISR, m)
			}
			next.States[p] = s
		}
		c.electAll(next)
	})
}

func without(list []*Member, m *Member) []*Member {
	return slices.DeleteFunc(slices.Clone(list), func(other *Member) bool { return other == m })
}

// electAll finds leaders for the partitions that lack one.
func (c *Cluster) electAll(next *Metadata) {
	for _, p := range c.partitions {
		p.elect(next, p.Settings.Unclean)
	}
}

// elect finds a leader, unless the partition has one. The first live replica that is in sync wins. Without such a
// replica, an unclean election takes any (PartitionChangeBuilder.java).
func (p *Partition) elect(next *Metadata, unclean bool) {
	s := next.States[p]
	if slices.Contains(next.Live, s.Leader) {
		return
	}
	leader := p.first(func(m *Member) bool { return slices.Contains(next.Live, m) && slices.Contains(s.ISR, m) })
	if leader == nil && unclean {
		if leader = p.first(func(m *Member) bool { return slices.Contains(next.Live, m) }); leader != nil {
			s.ISR = []*Member{leader}
		}
	}
	if leader != s.Leader {
		next.States[p] = State{leader, s.Epoch + 1, s.ISR}
	}
}

// ElectAny holds an unclean election, as an operator can.
func (c *Cluster) ElectAny(asker *Member, p *Partition) {
	c.change(asker, func(next *Metadata) { p.elect(next, true) })
}

// Reconsider has new settings of topics take effect.
func (c *Cluster) Reconsider() {
	if c.hasController() {
		c.change(nil, c.electAll)
	}
}

// Move gives partitions to other leaders, as an operator can. A partition stays where it is unless the choice is an
// in-sync replica. The asker may be nil.
func (c *Cluster) Move(asker *Member, choices map[*Partition]*Member) {
	maps.DeleteFunc(choices, func(p *Partition, m *Member) bool {
		s := c.metadata.States[p]
		return m == s.Leader || !slices.Contains(s.ISR, m) || !slices.Contains(c.metadata.Live, m)
	})
	if len(choices) > 0 && c.hasController() {
		c.change(asker, func(next *Metadata) {
			for p, m := range choices {
				next.States[p] = State{m, next.States[p].Epoch + 1, next.States[p].ISR}
			}
		})
	}
}

// MoveFrom gives some of the partitions that a broker leads to the next replica that is in sync.
func (c *Cluster) MoveFrom(m *Member, moves func(*Partition) bool) {
	choices := make(map[*Partition]*Member)
	for _, p := range c.partitions {
		if s := c.metadata.States[p]; s.Leader == m && moves(p) {
			choices[p] = p.first(func(other *Member) bool { return other != m && slices.Contains(s.ISR, other) })
		}
	}
	c.Move(nil, choices)
}

// dropFollowers has a broker be the only in-sync replica of the partitions that it leads.
func (c *Cluster) dropFollowers(m *Member) {
	for _, p := range c.partitions {
		if s := c.metadata.States[p]; s.Leader == m && len(s.ISR) > 1 && p.Topic != "" {
			p.setISR(m, []*Member{m})
		}
	}
}

// logElections tells of the partitions of topics that have another leader than in older metadata.
func (c *Cluster) logElections(old *Metadata) {
	for _, p := range c.partitions {
		before, known := old.States[p]
		now := c.metadata.States[p]
		elects := func(how string, unclean bool) {
			c.Log(fmt.Sprintf("the leader of %s changes %s", p, how),
				"event", "election", "topic", p.Topic, "partition", p.Index, "leader", now.Leader.Name, "unclean", unclean)
		}
		switch {
		case !known || before.Leader == now.Leader || p.Topic == "":
		case now.Leader == nil:
			c.Log(fmt.Sprintf("%s has no leader, since no other replica than %s is in sync", p, before.Leader.Name))
		case !slices.Contains(before.ISR, now.Leader):
			elects("to "+now.Leader.Name+" in an unclean election", true)
		case before.Leader == nil:
			elects("to "+now.Leader.Name, false)
		default:
			elects("from "+before.Leader.Name+" to "+now.Leader.Name, false)
		}
	}
}
