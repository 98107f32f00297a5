package main

import (
	"log"
	"math"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A producer has a transactional ID.
//
// The marker of an abort takes an offset, so each abort has to be in the journal. Hence kfake is told that
// transactions never time out, and the broker aborts them itself.
type producer struct {
	id           int64
	epoch, first int16 // first is the epoch that the newest instance began with
	timeout      int32 // in milliseconds
	open         alarm // set during a transaction
}

// refuse returns why a producer gets no new epoch, or nil.
func (b *broker) refuse(r *kmsg.InitProducerIDRequest) *kerr.Error {
	p := b.producers[*r.TransactionalID]
	switch {
	case r.TransactionTimeoutMillis <= 0 || int(r.TransactionTimeoutMillis) > b.maxTransaction:
		return kerr.InvalidTransactionTimeout
	case p == nil || r.ProducerID != p.id || r.ProducerEpoch >= p.first:
		return nil
	case r.Version < 4:
		return kerr.InvalidProducerEpoch
	}
	return kerr.ProducerFenced // kfake would let the older instance take over again
}

// apply has kfake carry out a change, and notes what that does to transactions. The caller holds the lock.
func (b *broker) apply(to pipe, h header, request kmsg.Request) (kmsg.Response, error) {
	sent := request
	switch r := request.(type) {
	case *kmsg.TxnOffsetCommitRequest:
		// Only of a group that it knows does kfake say that the offsets are not stable.
		if _, err := to.ask(h, &kmsg.OffsetCommitRequest{Version: 2, Group: r.Group, Generation: -1}); err != nil {
			return nil, err
		}
	case *kmsg.InitProducerIDRequest:
		endless := *r
		endless.TransactionTimeoutMillis = math.MaxInt32
		sent = &endless
	}
	response, err := to.ask(h, sent)
	if err != nil {
		return nil, err
	}
	switch r := request.(type) {
	case *kmsg.InitProducerIDRequest:
		if got := response.(*kmsg.InitProducerIDResponse); got.ErrorCode == 0 {
			b.end(*r.TransactionalID)
			p := &producer{got.ProducerID, got.ProducerEpoch, got.ProducerEpoch, r.TransactionTimeoutMillis, alarm{}}
			if old := b.producers[*r.TransactionalID]; old != nil && r.ProducerID == p.id {
				p.first = old.first
			}
			b.producers[*r.TransactionalID] = p
		}
	case *kmsg.AddPartitionsToTxnRequest:
		// Either all partitions are added, or none.
		if t := response.(*kmsg.AddPartitionsToTxnResponse).Topics; len(t) > 0 && t[0].Partitions[0].ErrorCode == 0 {
			b.begin(r.TransactionalID)
		}
	case *kmsg.AddOffsetsToTxnRequest:
		if response.(*kmsg.AddOffsetsToTxnResponse).ErrorCode == 0 {
			b.begin(r.TransactionalID)
		}
	case *kmsg.EndTxnRequest:
		if response.(*kmsg.EndTxnResponse).ErrorCode == 0 {
			b.end(r.TransactionalID)
		}
	}
	return response, nil
}

// begin starts the time of a transaction, unless that runs already. After a restart it runs anew.
func (b *broker) begin(name string) {
	p := b.producers[name]
	if p == nil || p.open.timer != nil {
		return
	}
	p.open.set(&b.mu, p.timeout, func() {
		log.Printf("the transaction of %s has taken more than %d ms, and is aborted", name, p.timeout)
		// A new epoch aborts the transaction. It is synced before the next answer.
		abort := &kmsg.InitProducerIDRequest{
			Version: 4, TransactionalID: &name, TransactionTimeoutMillis: p.timeout,
			ProducerID: p.id, ProducerEpoch: p.epoch,
		}
		if _, err := b.record(b.own, header{}, abort); err != nil {
			log.Fatal(err)
		}
	})
}

func (b *broker) end(name string) {
	if p := b.producers[name]; p != nil {
		p.open.stop()
	}
}
