package main

import (
	"log"
	"math"
	"slices"

	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/cluster"
	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/records"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A producer has a transactional ID.
//
// The marker of an abort takes an offset, so each abort has to be in the journal. Hence kfake is told that
// transactions never time out, and the server aborts them itself.
type producer struct {
	id           int64
	epoch, first int16 // first is the epoch that the newest instance began with
	timeout      int32 // in milliseconds
	open         alarm // set during a transaction
	// joined are the partitions of its open transaction, and ended those of the one before.
	joined, ended []*cluster.Partition
}

// initProducer gives a producer its ID and a new epoch. That ends the transaction of an older instance first
// (KIP-98).
func (s *server) initProducer(m *cluster.Member, r *kmsg.InitProducerIDRequest) (kmsg.Response, error) {
	if r.TransactionalID == nil {
		return s.ask(r) // a partition learns such a producer from its first batch
	}
	refusal := s.refuse(r)
	if refusal == nil {
		if response, err := s.record(m, r); err != nil || !s.isEnding(*r.TransactionalID) {
			return response, err
		}
		refusal = kerr.ConcurrentTransactions
	}
	response := r.ResponseKind().(*kmsg.InitProducerIDResponse)
	response.ErrorCode = refusal.Code
	return response, nil
}

// refuse returns why a producer gets no new epoch, or nil.
func (s *server) refuse(r *kmsg.InitProducerIDRequest) *kerr.Error {
	p := s.producers[*r.TransactionalID]
	switch {
	case r.TransactionTimeoutMillis <= 0 || int(r.TransactionTimeoutMillis) > s.maxTransaction:
		return kerr.InvalidTransactionTimeout
	case p == nil || r.ProducerID != p.id || r.ProducerEpoch >= p.first:
		return nil
	case r.Version < 4:
		return kerr.InvalidProducerEpoch
	}
	return kerr.ProducerFenced // kfake would let the older instance take over again
}

// isEnding reports whether a producer's last transaction still lacks a marker somewhere.
func (s *server) isEnding(name string) bool {
	p := s.producers[name]
	return p != nil && slices.ContainsFunc(p.ended, func(part *cluster.Partition) bool { return part.IsEnding(p.id) })
}

// verify returns an error unless a batch belongs to an open transaction (KIP-890).
func (s *server) verify(part *cluster.Partition, name *string, b *records.Batch) *kerr.Error {
	if name == nil {
		return kerr.TransactionalIDAuthorizationFailed
	}
	switch p := s.producers[*name]; {
	case p == nil || p.id != b.ProducerID:
		return kerr.InvalidProducerIDMapping
	case p.epoch != b.ProducerEpoch:
		return kerr.InvalidProducerEpoch
	case !slices.Contains(p.joined, part):
		return kerr.InvalidTxnState
	}
	return nil
}

// transact has kfake carry out a change, and follows what that does to transactions.
func (s *server) transact(request kmsg.Request) (kmsg.Response, error) {
	sent := request
	switch r := request.(type) {
	case *kmsg.TxnOffsetCommitRequest:
		// Only of a group that it knows does kfake say that the offsets are not stable.
		if _, err := s.ask(&kmsg.OffsetCommitRequest{Version: 2, Group: r.Group, Generation: -1}); err != nil {
			return nil, err
		}
	case *kmsg.InitProducerIDRequest:
		endless := *r
		endless.TransactionTimeoutMillis = math.MaxInt32
		sent = &endless
	}
	response, err := s.ask(sent)
	if err != nil {
		return nil, err
	}
	switch r := request.(type) {
	case *kmsg.InitProducerIDRequest:
		if got := response.(*kmsg.InitProducerIDResponse); got.ErrorCode == 0 {
			s.renew(r, got)
		}
	case *kmsg.AddPartitionsToTxnRequest:
		// Either all partitions are added, or none.
		if t := response.(*kmsg.AddPartitionsToTxnResponse).Topics; len(t) > 0 && t[0].Partitions[0].ErrorCode == 0 {
			s.begin(r.TransactionalID, r.Topics)
		}
	case *kmsg.AddOffsetsToTxnRequest:
		if response.(*kmsg.AddOffsetsToTxnResponse).ErrorCode == 0 {
			s.begin(r.TransactionalID, nil)
		}
	case *kmsg.EndTxnRequest:
		if p := s.producers[r.TransactionalID]; p != nil && response.(*kmsg.EndTxnResponse).ErrorCode == 0 {
			p.end(r.Commit)
		}
	}
	return response, nil
}

// renew notes a producer's new epoch, whose markers abort its open transaction.
func (s *server) renew(r *kmsg.InitProducerIDRequest, got *kmsg.InitProducerIDResponse) {
	p := s.producers[*r.TransactionalID]
	if p == nil {
		p = new(producer)
		s.producers[*r.TransactionalID] = p
	}
	p.epoch, p.timeout = got.ProducerEpoch, r.TransactionTimeoutMillis
	p.end(false)
	if p.id = got.ProducerID; r.ProducerID != p.id {
		p.first = p.epoch
	}
}

// begin adds partitions to a transaction, and starts its time unless that runs already. After a restart it runs anew.
func (s *server) begin(name string, topics []kmsg.AddPartitionsToTxnRequestTopic) {
	p := s.producers[name]
	if p == nil {
		return
	}
	for _, t := range topics {
		for _, index := range t.Partitions {
			if part := s.cluster.Metadata().Partition(t.Topic, index); !slices.Contains(p.joined, part) {
				part.Join(p.id)
				p.joined = append(p.joined, part)
			}
		}
	}
	if p.open.timer != nil {
		return
	}
	p.open.set(&s.mu, p.timeout, func() {
		log.Printf("the transaction of %s has taken more than %d ms, and is aborted", name, p.timeout)
		// A new epoch aborts the transaction. It is synced before the next answer.
		abort := &kmsg.InitProducerIDRequest{
			Version: 4, TransactionalID: &name, TransactionTimeoutMillis: p.timeout,
			ProducerID: p.id, ProducerEpoch: p.epoch,
		}
		if _, err := s.record(nil, abort); err != nil {
			log.Fatal(err)
		}
	})
}

// end has the partitions of the open transaction get their markers.
func (p *producer) end(commit bool) {
	p.open.stop()
	for _, part := range p.joined {
		part.End(p.id, p.epoch, commit)
	}
	if p.joined != nil {
		p.joined, p.ended = nil, p.joined
	}
}
