package main

import (
	"cmp"
	"log"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/cluster"
	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/records"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// This file is the coordinator of transactions. It follows TransactionCoordinator.scala and TransactionMetadata.scala.

// The states of a transactional ID besides empty and dead, by Kafka's names. The last two are not stored: a transaction
// is in one of them while it is complete here, but still lacks a marker.
const (
	ongoing, completeCommit, completeAbort = "Ongoing", "CompleteCommit", "CompleteAbort"
	prepareCommit, prepareAbort            = "PrepareCommit", "PrepareAbort"
)

// A transaction is what Kafka stores of a transactional ID. Times are in milliseconds.
type transaction struct {
	Name, State    string
	ID             int64
	Epoch          int16
	Timeout        int32
	Partitions     []place
	Groups         []string // whose offsets it may commit
	Began, Updated int64
}

// A place names a partition.
type place struct {
	Topic     string
	Partition int32
}

func (p place) compare(other place) int {
	return cmp.Or(cmp.Compare(p.Topic, other.Topic), cmp.Compare(p.Partition, other.Partition))
}

// A producer has a transactional ID.
type producer struct {
	transaction
	open alarm // set during a transaction
	// joined are the partitions of its open transaction, and ended those of the one before.
	joined, ended []*cluster.Partition
	// last is what the producer had before it asked for its epoch, so that it can ask again if the answer is lost.
	// Kafka does not store that, so only the coordinator of lastTerm knows it.
	last     instance
	lastTerm int32
}

// An instance is a producer's ID with an epoch.
type instance struct {
	id    int64
	epoch int16
}

var noInstance = instance{-1, -1}

// lastEpoch is the highest that a producer gets. One more is left to fence it.
const lastEpoch = math.MaxInt16 - 1

// state returns that of Kafka.
func (p *producer) state() string {
	switch {
	case !slices.ContainsFunc(p.ended, func(part *cluster.Partition) bool { return part.IsEnding(p.ID) }):
		return p.State
	case p.State == completeCommit:
		return prepareCommit
	}
	return prepareAbort
}

func (p *producer) isEnding() bool { return p.state() != p.State }

// transact answers a request that changes a transaction.
func (s *server) transact(m *cluster.Member, request kmsg.Request) kmsg.Response {
	// fenced gives the versions before KIP-588 the error that they know.
	fenced := func(err *kerr.Error, since int16) int16 {
		if err == kerr.ProducerFenced && request.GetVersion() < since {
			err = kerr.InvalidProducerEpoch
		}
		return code(err)
	}
	response := request.ResponseKind()
	switch r := request.(type) {
	case *kmsg.InitProducerIDRequest:
		got, err := s.initProducer(m, r)
		out := response.(*kmsg.InitProducerIDResponse)
		out.ProducerID, out.ProducerEpoch, out.ErrorCode = got.id, got.epoch, fenced(err, 4)
	case *kmsg.AddPartitionsToTxnRequest:
		var places []place
		for _, t := range r.Topics {
			for _, index := range t.Partitions {
				places = append(places, place{t.Topic, index})
			}
		}
		unknown := func(p place) bool { return m.View().Partition(p.Topic, p.Partition) == nil }
		err := kerr.OperationNotAttempted // either all partitions are added, or none
		if !slices.ContainsFunc(places, unknown) {
			err = s.extend(m, r.TransactionalID, instance{r.ProducerID, r.ProducerEpoch}, places)
		}
		out := response.(*kmsg.AddPartitionsToTxnResponse)
		for _, t := range r.Topics {
			topic := kmsg.AddPartitionsToTxnResponseTopic{Topic: t.Topic}
			for _, index := range t.Partitions {
				one := kmsg.AddPartitionsToTxnResponseTopicPartition{Partition: index, ErrorCode: fenced(err, 2)}
				if unknown(place{t.Topic, index}) {
					one.ErrorCode = kerr.UnknownTopicOrPartition.Code
				}
				topic.Partitions = append(topic.Partitions, one)
			}
			out.Topics = append(out.Topics, topic)
		}
	case *kmsg.AddOffsetsToTxnRequest:
		err := s.extend(m, r.TransactionalID, instance{r.ProducerID, r.ProducerEpoch}, nil, r.Group)
		response.(*kmsg.AddOffsetsToTxnResponse).ErrorCode = fenced(err, 2)
	case *kmsg.EndTxnRequest:
		response.(*kmsg.EndTxnResponse).ErrorCode = fenced(s.endTransaction(m, r), 2)
	}
	return response
}

// initProducer gives a producer its ID and a new epoch, which fences the older instances (KIP-98). A producer that
// names its epoch gets the next one only if nobody has fenced it (KIP-360).
func (s *server) initProducer(m *cluster.Member, r *kmsg.InitProducerIDRequest) (instance, *kerr.Error) {
	named := instance{r.ProducerID, r.ProducerEpoch}
	switch {
	case (named.id == -1) != (named.epoch == -1), r.TransactionalID != nil && *r.TransactionalID == "":
		return noInstance, kerr.InvalidRequest
	case r.TransactionalID == nil:
		return instance{rand.Int64(), 0}, nil // a partition learns such a producer from its first batch
	case r.TransactionTimeoutMillis <= 0 || int(r.TransactionTimeoutMillis) > s.maxTransaction:
		return noInstance, kerr.InvalidTransactionTimeout
	}
	name := *r.TransactionalID
	if err := s.coordinates(m, transactionKey, name, true); err != nil {
		return noInstance, err
	}
	term := s.partitionOf(transactionKey, name).Leader().Epoch
	next, last := instance{rand.Int64(), 0}, noInstance
	if p := s.producers[name]; p != nil {
		present, repeats := instance{p.ID, p.Epoch}, named != noInstance && named == p.last && term == p.lastTerm
		switch last = named; {
		case named != noInstance && named.id != p.ID && !repeats:
			return noInstance, kerr.ProducerFenced
		case p.isEnding():
			return noInstance, kerr.ConcurrentTransactions
		case p.State == ongoing:
			s.fence(p)
			return noInstance, kerr.ConcurrentTransactions
		case repeats:
			next = present
		case named != noInstance && named != present:
			return noInstance, kerr.ProducerFenced
		case p.Epoch < lastEpoch:
			next = instance{p.ID, p.Epoch + 1}
		}
	}
	s.update(transaction{
		Name: name, State: empty, ID: next.id, Epoch: next.epoch, Timeout: r.TransactionTimeoutMillis, Began: -1,
	})
	s.producers[name].last, s.producers[name].lastTerm = last, term
	return next, nil
}

// fence aborts a transaction with an epoch that no producer has. So its producer can't get a new epoch either.
func (s *server) fence(p *producer) {
	next := p.transaction
	next.State, next.Epoch, p.last = completeAbort, p.Epoch+1, noInstance
	s.update(next)
}

// producerOf returns the producer of a transactional ID, if that is still the given instance.
func (s *server) producerOf(name string, is instance) (*producer, *kerr.Error) {
	switch p := s.producers[name]; {
	case name == "":
		return nil, kerr.InvalidRequest
	case p == nil || p.ID != is.id:
		return nil, kerr.InvalidProducerIDMapping
	case p.Epoch != is.epoch:
		return nil, kerr.ProducerFenced
	default:
		return p, nil
	}
}

// extend adds partitions and groups to a transaction, and begins one if none is open.
func (s *server) extend(m *cluster.Member, name string, is instance, places []place, groups ...string) *kerr.Error {
	p, err := s.producerOf(name, is)
	if err = cmp.Or(s.coordinates(m, transactionKey, name, true), err); err != nil {
		return err
	} else if p.isEnding() {
		return kerr.ConcurrentTransactions
	}
	next := p.transaction
	if p.State != ongoing {
		next.State, next.Began, next.Partitions, next.Groups = ongoing, time.Now().UnixMilli(), nil, nil
	}
	next.Partitions, next.Groups = union(next.Partitions, places), union(next.Groups, groups)
	s.update(next)
	return nil
}

func union[T comparable](list, more []T) []T {
	for _, one := range more {
		if !slices.Contains(list, one) {
			list = append(slices.Clip(list), one)
		}
	}
	return list
}

// endTransaction commits or aborts. A producer may ask again for the same outcome.
func (s *server) endTransaction(m *cluster.Member, r *kmsg.EndTxnRequest) *kerr.Error {
	p, err := s.producerOf(r.TransactionalID, instance{r.ProducerID, r.ProducerEpoch})
	if err = cmp.Or(s.coordinates(m, transactionKey, r.TransactionalID, true), err); err != nil {
		return err
	}
	next := p.transaction
	if next.State = completeAbort; r.Commit {
		next.State = completeCommit
	}
	switch {
	case p.State == ongoing:
		s.update(next)
	case p.State != next.State:
		return kerr.InvalidTxnState
	case p.isEnding():
		return kerr.ConcurrentTransactions
	}
	return nil
}

// update stores the next state of a transactional ID.
func (s *server) update(next transaction) {
	next.Updated = time.Now().UnixMilli()
	s.store(fact{Transaction: &next})
}

// abortCheck is Kafka's transaction.abort.timed.out.transaction.cleanup.interval.ms. The fake aborts a transaction as
// soon as Kafka might, which is on time, but no sooner than this after a restart.
const abortCheck = 10000

// become has a transactional ID take on a state that is stored.
func (s *server) become(next transaction) {
	p := s.producers[next.Name]
	if p == nil {
		p = &producer{last: noInstance}
		s.producers[next.Name] = p
	}
	was := p.State
	switch p.transaction = next; next.State {
	case dead:
		delete(s.producers, p.Name)
	case ongoing:
		for _, at := range p.Partitions {
			part := s.cluster.Metadata().Partition(at.Topic, at.Partition)
			if part != nil && !slices.Contains(p.joined, part) {
				part.Join(p.ID)
				p.joined = append(p.joined, part)
			}
		}
		if was != ongoing {
			p.ended = nil
			s.limit(p)
		}
	case completeCommit, completeAbort:
		p.open.stop()
		for _, part := range p.joined {
			part.End(p.ID, p.Epoch, p.State == completeCommit)
		}
		for _, name := range p.Groups {
			s.group(name).settle(p.ID, p.State == completeCommit)
		}
		p.joined, p.ended = nil, p.joined
	default:
		p.ended = nil
	}
}

// limit has a transaction aborted when its time is over.
func (s *server) limit(p *producer) {
	left := min(p.Began-time.Now().UnixMilli(), 0) + int64(p.Timeout)
	if p.Began < s.started {
		left = max(left, abortCheck)
	}
	p.open.set(&s.mu, int32(max(left, 0)), func() {
		log.Printf("the transaction of %s has taken more than %d ms, so it is aborted, and its producer is fenced",
			p.Name, p.Timeout)
		s.fence(p) // this is synced before the next answer
	})
}

// verify returns an error unless a partition or a group belongs to an open transaction (KIP-890;
// AddPartitionsToTxnManager.scala). Only newer requests know the error that tells a client to abort.
func (s *server) verify(name string, is instance, newer bool, has func(*producer) bool) *kerr.Error {
	switch p, err := s.producerOf(name, is); {
	case err == kerr.ProducerFenced:
		return kerr.InvalidProducerEpoch
	case err != nil:
		return err
	case p.isEnding():
		return kerr.ConcurrentTransactions
	case p.State == ongoing && has(p):
		return nil
	case newer:
		return kerr.TransactionAbortable
	}
	return kerr.InvalidTxnState
}

// verifyBatch is verify for a leader's log. The first batch of a transaction needs the word of its coordinator, and is
// refused with an error that clients retry while that has none (ReplicaManager.scala, handleProduceAppend).
func (s *server) verifyBatch(replica *cluster.Replica, r *kmsg.ProduceRequest, b *records.Batch) *kerr.Error {
	if r.TransactionID == nil {
		return kerr.TransactionalIDAuthorizationFailed
	}
	isOwn := func(t records.Transaction) bool { return t.Producer == b.ProducerID }
	if _, hears := s.term(transactionKey, *r.TransactionID); !hears && !slices.ContainsFunc(replica.Log.Open(), isOwn) {
		return kerr.NotEnoughReplicas
	}
	has := func(p *producer) bool { return slices.Contains(p.joined, replica.Partition()) }
	err := s.verify(*r.TransactionID, instance{b.ProducerID, b.ProducerEpoch}, r.Version > 10, has)
	if err == kerr.ConcurrentTransactions {
		return kerr.NotEnoughReplicas
	}
	return err
}

func (s *server) describeTransactions(m *cluster.Member, r *kmsg.DescribeTransactionsRequest) kmsg.Response {
	response := r.ResponseKind().(*kmsg.DescribeTransactionsResponse)
	for _, name := range r.TransactionalIDs {
		out := kmsg.DescribeTransactionsResponseTransactionState{TransactionalID: name}
		switch p, err := s.producers[name], s.coordinates(m, transactionKey, name, false); {
		case err != nil || p == nil:
			out.ErrorCode = cmp.Or(err, kerr.TransactionalIDNotFound).Code
		default:
			out.State, out.TimeoutMillis, out.StartTimestamp = p.state(), p.Timeout, p.Began
			out.ProducerID, out.ProducerEpoch = p.ID, p.Epoch
			if p.State == ongoing || p.isEnding() {
				for topic, indexes := range byTopic(p.Partitions) {
					one := kmsg.DescribeTransactionsResponseTransactionStateTopic{Topic: topic, Partitions: indexes}
					out.Topics = append(out.Topics, one)
				}
			}
		}
		response.TransactionStates = append(response.TransactionStates, out)
	}
	return response
}

// listTransactions lists those that a broker coordinates.
func (s *server) listTransactions(m *cluster.Member, r *kmsg.ListTransactionsRequest) kmsg.Response {
	response := r.ResponseKind().(*kmsg.ListTransactionsResponse)
	known := []string{
		empty, ongoing, prepareCommit, prepareAbort, completeCommit, completeAbort, dead, "PrepareEpochFence",
	}
	response.UnknownStateFilters = slices.DeleteFunc(slices.Clone(r.StateFilters), func(state string) bool {
		return slices.Contains(known, state)
	})
	for _, name := range slices.Sorted(maps.Keys(s.producers)) {
		p := s.producers[name]
		if s.coordinates(m, transactionKey, name, false) == nil &&
			(len(r.StateFilters) == 0 || slices.Contains(r.StateFilters, p.state())) &&
			(len(r.ProducerIDFilters) == 0 || slices.Contains(r.ProducerIDFilters, p.ID)) &&
			(r.DurationFilterMillis < 0 || time.Now().UnixMilli()-p.Began > r.DurationFilterMillis) {
			out := kmsg.NewListTransactionsResponseTransactionState()
			out.TransactionalID, out.ProducerID, out.TransactionState = name, p.ID, p.state()
			response.TransactionStates = append(response.TransactionStates, out)
		}
	}
	return response
}
