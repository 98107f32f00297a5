// Package cluster models what clients can observe of Kafka's replication: who leads a partition, which replicas are in
// sync, and which records each replica has. It follows the section "Replication" of Kafka's manual.
//
// One Cluster has the state of all brokers. The brokers' own processes only tell it whom they hear, and how much their
// disks hold. So faults of nodes, links and disks decide what happens here, although no record travels between
// brokers. A Cluster has no lock and no goroutine of its own.
package cluster

import (
	"maps"
	"slices"
	"time"

	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/records"
)

// A Cluster is one or more brokers.
type Cluster struct {
	Members []*Member
	// Session is broker.session.timeout.ms, and MaxLag is replica.lag.time.max.ms.
	Session, MaxLag time.Duration
	// Log tells the user of an election, or of records that are lost. The facts are keys and values in turn. Reports
	// read those of the events "election" and "truncation", and never the message.
	Log func(message string, facts ...any)

	metadata   *Metadata
	partitions []*Partition
	controller *Member // nil while the voters have no majority
	balanced   time.Time
	number     uint64 // of the latest change that followers have to fetch
	changed    chan struct{}
}

// A Member is a broker, a voter of the controller's quorum, or both.
type Member struct {
	ID            int32
	Name          string
	Broker, Voter bool

	view    *Metadata             // nil from a restart until the controller takes it back
	heard   map[*Member]time.Time // by the process that runs now
	beat    time.Time             // when the controller last had its heartbeat
	leaving bool
	lag     Lag    // of its followers
	number  uint64 // of its latest change
	news    chan struct{}
	written uint64 // the entries of its journal
	history []change
}

// A change notes what a replica had before, since a disk can lose what came after.
type change struct {
	written uint64
	replica *Replica
	before  records.Log
	at      time.Time
}

// Metadata are what the controller has decided. Each change makes a new copy, and a broker that is cut off keeps its
// old one.
type Metadata struct {
	Live   []*Member // the brokers that are not fenced
	Topics map[string][]*Partition
	States map[*Partition]State
}

// Partition returns one of a topic, or nil.
func (m *Metadata) Partition(topic string, index int32) *Partition {
	if all := m.Topics[topic]; index >= 0 && int(index) < len(all) {
		return all[index]
	}
	return nil
}

// A State says who has a partition.
type State struct {
	Leader *Member // nil if there is none
	Epoch  int32
	ISR    []*Member // the in-sync replicas
}

// Start begins with all brokers up, so that topics can be made at once.
func (c *Cluster) Start() {
	c.metadata = &Metadata{Topics: make(map[string][]*Partition), States: make(map[*Partition]State)}
	c.changed, c.balanced = make(chan struct{}), time.Now()
	for _, m := range c.Members {
		m.view, m.beat, m.news, m.heard = c.metadata, time.Now(), make(chan struct{}), make(map[*Member]time.Time)
		for _, other := range c.Members {
			m.heard[other] = time.Now()
		}
		if m.Broker {
			c.metadata.Live = append(c.metadata.Live, m)
		}
		if m.Voter && c.controller == nil {
			c.controller = m
		}
	}
}

// Metadata returns the controller's.
func (c *Cluster) Metadata() *Metadata { return c.metadata }

// Changed returns a channel that is closed when a high watermark or a broker's metadata change.
func (c *Cluster) Changed() <-chan struct{} { return c.changed }

func signal(changed *chan struct{}) {
	close(*changed)
	*changed = make(chan struct{})
}

// View returns the metadata that a member has.
func (m *Member) View() *Metadata {
	if m.view == nil {
		return new(Metadata)
	}
	return m.view
}

// News returns the number of the member's latest change, and a channel that is closed at the next. The member passes
// that number to the others, who give it to Hear.
func (m *Member) News() (uint64, <-chan struct{}) { return m.number, m.news }

// Serves reports whether a broker knows that it is a part of the cluster.
func (m *Member) Serves() bool { return slices.Contains(m.View().Live, m) }

// Wrote notes that a member's journal has so many entries. What its replicas get from now on depends on them.
func (m *Member) Wrote(entries uint64) { m.written = max(m.written, entries) }

// announce has the others fetch from a member.
func (c *Cluster) announce(m *Member) {
	c.number++
	m.number = c.number
	signal(&m.news)
}

// AnnounceAll gives all members news.
func (c *Cluster) AnnounceAll() {
	for _, m := range c.Members {
		c.announce(m)
	}
}

// writeBack is how long Linux leaves a write in its page cache (vm.dirty_expire_centisecs).
const writeBack = 30 * time.Second

// LoseUnsynced notes that only so many entries of a member's journal would have survived without fsync, as in Kafka. It
// is called before Restart.
//
// The member loses the later records that no other replica has. Replicated records stay, as if no two brokers ever lost
// their page caches at once. That is what Kafka's promises rest on, and no program can make up for it.
func (c *Cluster) LoseUnsynced(m *Member, entries uint64) {
	for _, unsynced := range slices.Backward(m.history) {
		if unsynced.written <= entries || m.heard[m].Sub(unsynced.at) > writeBack {
			break
		}
		r := unsynced.replica
		if r.partition.Topic == "" || r.partition.Settings.Flush {
			continue
		}
		kept := r.Log.Common(unsynced.before)
		for _, other := range r.partition.Replicas {
			if other != r {
				kept = max(kept, r.Log.Common(other.Log))
			}
		}
		r.Log = r.Log.Below(kept)
	}
}

// Restart notes that a member has a new process, which has found so many entries in its journal.
func (c *Cluster) Restart(m *Member, entries uint64) {
	for n := len(m.history); n > 0 && m.history[n-1].written > entries; n-- {
		lost := m.history[n-1]
		lost.replica.Log, m.history = slices.Clip(lost.before), m.history[:n-1]
	}
	for _, p := range c.partitions {
		if r := p.ReplicaOn(m); r != nil {
			r.leads, r.watermark = false, min(r.watermark, r.Log.End())
		}
	}
	clear(m.heard)
	if m.view, m.written, m.leaving = nil, entries, false; c.controller == m {
		c.controller = nil
	}
	signal(&c.changed)
}

// Hear notes that a member has heard another one, or itself, and the number that came from there. That is a fetch if
// the other one leads partitions, and a heartbeat if it is the controller.
func (c *Cluster) Hear(m, from *Member, number uint64) {
	m.heard[from], m.heard[m] = time.Now(), time.Now()
	if from == c.controller || m == c.controller || !c.hasQuorum() {
		c.heartbeat(m)
	}
	for _, p := range c.partitions {
		if from != m && (from.lag == NoLag || p.Topic == "") {
			p.fetch(m, from, number)
		}
	}
	if m.lag == OutOfSync { // only a leader that runs can ask for that
		c.dropFollowers(m)
	}
}

// Runs reports whether a member has shown a sign of life lately.
func (c *Cluster) Runs(m *Member) bool {
	return len(c.Members) == 1 || time.Since(m.heard[m]) < silence
}

// A Lag is what a fault does to the followers of a broker.
type Lag int

// The lags.
const (
	NoLag     Lag = iota
	Behind        // they get no records, but count as in sync for MaxLag
	OutOfSync     // they get none, and the leader drops them at once
)

// SetLag keeps the followers of a broker from fetching its records, or lets them go on.
func (c *Cluster) SetLag(m *Member, lag Lag) {
	if m.lag != lag {
		m.lag = lag
		c.AnnounceAll()
	}
}

// change makes the controller's next metadata. A broker that has asked for them has them at once; it may be nil.
func (c *Cluster) change(asker *Member, edit func(*Metadata)) {
	old := c.metadata
	c.metadata = &Metadata{slices.Clone(old.Live), maps.Clone(old.Topics), maps.Clone(old.States)}
	edit(c.metadata)
	c.logElections(old)
	for _, m := range c.Members {
		if m.view != nil && (m == asker || m == c.controller || len(c.Members) == 1) {
			c.inform(m)
		}
		c.announce(m)
	}
}

// InformAll gives all members the controller's metadata. It is for a cluster that has not started to run yet.
func (c *Cluster) InformAll() {
	for _, m := range c.Members {
		c.inform(m)
	}
}

// inform gives a member the controller's metadata.
func (c *Cluster) inform(m *Member) {
	if m.view == c.metadata {
		return
	}
	m.view = c.metadata
	for _, p := range c.partitions {
		if r := p.ReplicaOn(m); r != nil {
			r.follow(m.view.States[p])
		}
	}
	c.AnnounceAll() // a fetch that has failed before may work now
	signal(&c.changed)
}
