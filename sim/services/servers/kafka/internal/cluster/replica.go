package cluster

import (
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/records"
)

// A Replica is what one broker has of a partition.
type Replica struct {
	On  *Member
	Log records.Log
	// Epoch is the last one in which it has led, and EpochStart is where its log ended at the start of that.
	Epoch      int32
	EpochStart int64

	partition *Partition
	watermark int64
	leads     bool
	followers map[*Member]progress
}

// progress is what a leader knows of a follower.
type progress struct {
	end     int64 // -1 before its first fetch
	fetched time.Time
}

// Committed returns the log up to the high watermark, which is all that consumers see.
func (r *Replica) Committed() records.Log { return r.Log.Below(r.watermark) }

// Partition returns the one that the replica is of.
func (r *Replica) Partition() *Partition { return r.partition }

// HasEnough reports whether a leader knows of enough in-sync replicas for a write with acks=all. Kafka never asks for
// more than there are replicas (Partition.scala, effectiveMinIsr).
func (r *Replica) HasEnough() bool {
	p := r.partition
	return len(r.On.view.States[p].ISR) >= min(p.Settings.MinISR, len(p.Replicas))
}

// Append adds a batch to a leader's log.
func (r *Replica) Append(b *records.Batch) {
	c := r.partition.cluster
	c.announce(r.On)
	b.Number = c.number
	r.setLog(r.Log.Append(b, r.Epoch))
	r.advance()
}

func (r *Replica) setLog(l records.Log) {
	if m := r.On; len(r.partition.cluster.Members) > 1 {
		m.history = append(m.history, change{m.written, r, r.Log, time.Now()})
	}
	r.Log = l
}

// follow has the replica lead or stop leading, as new metadata say.
func (r *Replica) follow(s State) {
	p, isNew := r.partition, !r.leads || r.Epoch != s.Epoch
	if r.leads = s.Leader == r.On; !r.leads {
		return
	}
	if isNew {
		r.Epoch, r.EpochStart, r.followers = s.Epoch, r.Log.End(), make(map[*Member]progress)
		for _, other := range p.Replicas {
			r.followers[other.On] = progress{-1, time.Now()}
		}
		p.Start = min(p.Start, r.Log.End())
		p.writeMarkers()
	}
	r.advance()
}

// advance moves a leader's high watermark to what all in-sync replicas have. It stands still while they are too few
// (KIP-966).
func (r *Replica) advance() {
	end := r.Log.End()
	for _, m := range r.On.view.States[r.partition].ISR {
		if m != r.On {
			end = min(end, r.followers[m].end)
		}
	}
	if end > r.watermark && r.HasEnough() {
		r.watermark = end
		signal(&r.partition.cluster.changed)
	}
}

// fetch gives a follower what its leader had at some change. The follower first cuts off what the leader lacks
// (KIP-101). Both have to agree on the epoch (KIP-320).
func (p *Partition) fetch(m, from *Member, number uint64) {
	r, leader, s := p.ReplicaOn(m), p.LedBy(from), m.View().States[p]
	if r == nil || leader == nil || s.Leader != from || s.Epoch != leader.Epoch {
		return
	}
	common := r.Log.Common(leader.Log)
	p.logLoss(r, common)
	if end := max(common, leader.Log.EndAt(number)); end != common || common != r.Log.End() {
		r.setLog(leader.Log.Below(end))
	}
	end := r.Log.End()
	leader.followers[m] = progress{end, time.Now()}
	leader.advance()
	r.watermark = min(leader.watermark, end)
	known := from.view.States[p]
	if !slices.Contains(known.ISR, m) && slices.Contains(from.view.Live, m) && !m.leaving &&
		end >= max(leader.watermark, leader.EpochStart) {
		p.setISR(from, append(slices.Clip(known.ISR), m))
	}
}

// logLoss tells of the acknowledged records that a replica has from an offset on, and is about to drop. Reports read
// these lines, and those about elections, in package follow.
func (p *Partition) logLoss(r *Replica, from int64) {
	unknown := func(b *records.Batch) bool { return b.AcknowledgedBy == "" }
	lost := slices.DeleteFunc(slices.Clone(r.Log.From(from)), unknown)
	for len(lost) > 0 {
		by, n := lost[0].AcknowledgedBy, 0
		for ; n < len(lost) && lost[n].AcknowledgedBy == by; n++ {
			lost[n].AcknowledgedBy = "" // other replicas may have it too
		}
		first, end := lost[0].FirstOffset, lost[n-1].End()
		message := fmt.Sprintf("%s truncates %s: %s lacks %s that %s had acknowledged",
			r.On.Name, p, r.On.view.States[p].Leader.Name, offsets(first, end), by)
		p.cluster.Log(message, "event", "truncation", "topic", p.Topic, "partition", p.Index, "first", first, "last", end-1,
			"acknowledged_by", by, "leader", r.On.view.States[p].Leader.Name)
		lost = lost[n:]
	}
}
