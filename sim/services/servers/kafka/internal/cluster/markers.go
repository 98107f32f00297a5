package cluster

import (
	"slices"

	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/records"
)

// A marker ends a transaction in a partition. A coordinator sends it to each new leader, until all in-sync replicas
// have it (TransactionMarkerChannelManager.scala).
type marker struct {
	producer int64
	epoch    int16
	commit   bool
	batch    *records.Batch // its latest copy, or nil
}

// Join adds the partition to a producer's transaction.
func (p *Partition) Join(producer int64) { p.joined[producer] = true }

// End ends a producer's transaction in the partition, as soon as that has a leader.
func (p *Partition) End(producer int64, epoch int16, commit bool) {
	delete(p.joined, producer)
	if _, exists := p.cluster.metadata.States[p]; exists {
		p.markers = append(p.markers, &marker{producer, epoch, commit, nil})
		p.writeMarkers()
	}
}

// IsEnding reports whether a marker of a producer is still on its way.
func (p *Partition) IsEnding(producer int64) bool {
	if r := p.Leader(); r != nil {
		p.markers = slices.DeleteFunc(p.markers, func(m *marker) bool {
			return m.batch != nil && r.Committed().Has(m.batch)
		})
	}
	return slices.ContainsFunc(p.markers, func(m *marker) bool { return m.producer == producer })
}

// writeMarkers gives the leader the markers that it lacks. An unclean election can also bring back a transaction that
// no coordinator remembers, and that one is aborted.
func (p *Partition) writeMarkers() {
	r := p.Leader()
	if r == nil {
		return
	}
	for _, t := range r.Log.Open() {
		if !p.IsEnding(t.Producer) && !p.joined[t.Producer] {
			p.markers = append(p.markers, &marker{producer: t.Producer, epoch: t.Epoch})
		}
	}
	for _, m := range p.markers {
		if m.batch == nil || !r.Log.Has(m.batch) {
			m.batch = records.Marker(m.producer, m.epoch, m.commit)
			r.Append(m.batch)
		}
	}
}
