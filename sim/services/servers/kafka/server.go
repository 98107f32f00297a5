package main

import (
	"bufio"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"net"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/terrella-go/terrella/sim/services/servers/internal/injected"
	"github.com/terrella-go/terrella/sim/services/servers/internal/journal"
	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/cluster"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

// A server answers for all brokers. Unless its comment says otherwise, the caller of a method holds the lock.
type server struct {
	config
	versions *kversion.Versions
	journal  *journal.Journal // nil in the hub, and while it is repeated

	// mu is held from a change until its entry is added, so that the journal has the order of the changes.
	mu        sync.Mutex
	cluster   cluster.Cluster
	fake      *kfake.Cluster
	pipe      pipe // to kfake
	producers map[string]*producer
	groups    map[string]*group
	// coordinators has the partitions whose leaders are coordinators, by the type of their keys.
	coordinators [2][]*cluster.Partition
	faults       []injected.Fault
	written      map[int][]*cluster.Partition // during each fault of the kind partialProduce
	cleaned      time.Time
	started      int64 // in milliseconds
}

// A client is a connection to a broker.
type client struct {
	broker   *cluster.Member
	listener string
}

// versions returns the requests that the server takes. It leaves out those that a journal can't repeat.
// The IDs of topics are other ones after each start, so no request may use them.
func versions() *kversion.Versions {
	v := kversion.V3_9_0()
	v.SetMaxKeyVersion(kmsg.Fetch.Int16(), 12)
	v.SetMaxKeyVersion(kmsg.ListOffsets.Int16(), 7)
	v.SetMaxKeyVersion(kmsg.AddPartitionsToTxn.Int16(), 3) // later ones are for brokers
	for _, key := range []kmsg.Key{
		kmsg.WriteTxnMarkers, kmsg.ConsumerGroupHeartbeat, kmsg.ConsumerGroupDescribe, kmsg.DescribeTopicPartitions,
		kmsg.UpdateFeatures, kmsg.GetTelemetrySubscriptions, kmsg.PushTelemetry, kmsg.AlterPartitionAssignments,
	} {
		v.SetMaxKeyVersion(key.Int16(), -1)
	}
	return v
}

// oldest has the first versions that know record batches.
var oldest = map[kmsg.Key]int16{kmsg.Produce: 3, kmsg.Fetch: 4}

// open returns a server in the state that its journal describes.
func open(c config) (_ *server, err error) {
	s := &server{config: c, versions: versions(), written: make(map[int][]*cluster.Partition), cleaned: time.Now()}
	s.producers, s.groups = make(map[string]*producer), make(map[string]*group)
	s.started = time.Now().UnixMilli()
	s.transactionalIDs.looked, s.producerIDs.looked = s.started, s.started
	s.offsets.looked = s.started - s.offsets.every // Kafka looks at these at once
	var entries [][]byte
	for _, topic := range c.topics {
		entries = append(entries, encodeRequest(header{}, topic))
	}
	var j *journal.Journal
	if len(c.members) == 1 {
		if j, entries, err = journal.Open(c.dir, c.fsync, entries); err != nil {
			return nil, err
		}
	}
	if err := s.startFake(); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.startCluster()
	for i, entry := range entries {
		if err := s.repeat(entry); err != nil {
			return nil, fmt.Errorf("entry %d of the journal in %s: %w", i+1, c.dir, err)
		}
	}
	s.cluster.InformAll()
	for _, g := range s.groups {
		g.load()
	}
	s.journal = j
	return s, nil
}

func (s *server) startFake() (err error) {
	s.pipe.to.conns = make(chan net.Conn)
	s.fake, err = kfake.NewCluster(
		kfake.NumBrokers(1),
		kfake.ClusterID(s.clusterID),
		kfake.ListenFn(func(_, _ string) (net.Listener, error) { return &s.pipe.to, nil }),
		kfake.MaxVersions(s.versions),
		kfake.BrokerConfigs(s.described),
	)
	return err
}

func (s *server) startCluster() {
	c := &s.cluster
	c.Session, c.MaxLag = milliseconds(s.brokerSession), milliseconds(s.maxLag)
	c.Log = slog.New(slog.NewTextHandler(os.Stderr, nil)).Info
	for _, h := range s.members {
		c.Members = append(c.Members, &cluster.Member{ID: h.ID, Name: h.Name, Broker: h.Broker, Voter: h.Voter})
	}
	c.Start()
	s.addCoordinators()
}

func milliseconds[T int | int32](n T) time.Duration { return time.Duration(n) * time.Millisecond }

// serveAlone answers the requests of a connection to a single broker. It takes the lock.
func (s *server) serveAlone(conn net.Conn, listener string) {
	in := bufio.NewReader(conn)
	s.serve(conn, client{s.cluster.Members[0], listener}, func() ([]byte, error) { return readFrame(in) })
}

// serve answers the requests that next returns, one after the other. It takes the lock.
func (s *server) serve(conn net.Conn, c client, next func() ([]byte, error)) {
	for {
		frame, err := next()
		if err == nil {
			frame, err = s.answer(c, frame)
		}
		if err == nil && frame != nil {
			_, err = conn.Write(frame)
		}
		if errors.Is(err, errProtocol) || errors.Is(err, errors.ErrUnsupported) {
			log.Printf("%s closes a connection: %v", c.broker.Name, err)
		}
		if err != nil {
			return
		}
	}
}

// answer returns the response to a request, or nil if the client wants none. It takes the lock.
//
// It returns when all that the response promises is durable. Readers wait too, since a cluster shows them only the
// records that its followers have.
func (s *server) answer(c client, frame []byte) ([]byte, error) {
	h, request, err := decodeRequest(frame)
	if err != nil {
		return nil, err
	}
	key, version := kmsg.Key(request.Key()), request.GetVersion()
	most, ok := s.versions.LookupMaxKeyVersion(key.Int16())
	if key != kmsg.ApiVersions && (!ok || version > most || version < oldest[key]) {
		return nil, fmt.Errorf("version %d of %s: %w", version, key.Name(), errors.ErrUnsupported)
	}
	if s.mu.Lock(); key == kmsg.ApiVersions {
		defer s.mu.Unlock()
		return s.pipe.exchange(frame)
	}
	s.catchUp()
	response, err := s.handle(c, h, request)
	flush := s.journal.Sync
	if r, ok := request.(*kmsg.ProduceRequest); ok && !s.promisesToKeep(r) {
		flush = s.journal.Write
	}
	if s.mu.Unlock(); s.journal != nil {
		if err := flush(); err != nil {
			log.Fatal(err)
		}
	}
	if response == nil || err != nil {
		return nil, err
	}
	return encodeResponse(h, response), nil
}

// promisesToKeep reports whether a single broker has to sync the records of a request before it answers. Kafka does not
// sync, but this broker stands for a cluster, whose followers have a record before it is acknowledged with acks=all.
func (s *server) promisesToKeep(r *kmsg.ProduceRequest) bool {
	if r.Acks == allAcks || s.syncsAll {
		return true
	}
	return slices.ContainsFunc(r.Topics, func(t kmsg.ProduceRequestTopic) bool {
		partitions := s.cluster.Metadata().Topics[t.Topic]
		return len(partitions) > 0 && partitions[0].Settings.Flush
	})
}

// handle returns the response to a request, or nil. It gives up the lock while it waits.
func (s *server) handle(c client, h header, request kmsg.Request) (kmsg.Response, error) {
	switch r := request.(type) {
	case *kmsg.ProduceRequest:
		return s.produce(c.broker, r)
	case *kmsg.FetchRequest:
		return s.fetch(c.broker, r), nil
	case *kmsg.ListOffsetsRequest:
		return s.listOffsets(c.broker, r), nil
	case *kmsg.OffsetForLeaderEpochRequest:
		return s.endsOfEpochs(c.broker, r), nil
	case *kmsg.DescribeProducersRequest:
		return s.describeProducers(c.broker, r), nil
	case *kmsg.DescribeLogDirsRequest:
		return s.describeLogDirs(c.broker, r), nil
	case *kmsg.MetadataRequest:
		return s.metadata(c, r)
	case *kmsg.DescribeClusterRequest:
		return s.describeCluster(c, r), nil
	case *kmsg.FindCoordinatorRequest:
		return s.findCoordinator(c, r), nil
	case *kmsg.ElectLeadersRequest:
		return s.electLeaders(c.broker, r), nil
	case *kmsg.JoinGroupRequest, *kmsg.SyncGroupRequest, *kmsg.HeartbeatRequest, *kmsg.LeaveGroupRequest:
		return s.coordinate(c.broker, h, request), nil
	case *kmsg.DeleteGroupsRequest:
		return s.deleteGroups(c.broker, r), nil
	case *kmsg.DescribeGroupsRequest:
		return s.describeGroups(c.broker, r), nil
	case *kmsg.ListGroupsRequest:
		return s.listGroups(c.broker, r), nil
	case *kmsg.OffsetCommitRequest:
		return s.commitOffsets(c.broker, r), nil
	case *kmsg.TxnOffsetCommitRequest:
		return s.commitInTransaction(c.broker, r), nil
	case *kmsg.OffsetFetchRequest:
		return s.fetchOffsets(c.broker, r), nil
	case *kmsg.OffsetDeleteRequest:
		return s.deleteOffsets(c.broker, r), nil
	case *kmsg.InitProducerIDRequest, *kmsg.AddPartitionsToTxnRequest, *kmsg.AddOffsetsToTxnRequest,
		*kmsg.EndTxnRequest:
		return s.transact(c.broker, request), nil
	case *kmsg.DescribeTransactionsRequest:
		return s.describeTransactions(c.broker, r), nil
	case *kmsg.ListTransactionsRequest:
		return s.listTransactions(c.broker, r), nil
	case *kmsg.CreateTopicsRequest, *kmsg.DeleteTopicsRequest, *kmsg.CreatePartitionsRequest:
		if !s.cluster.Reaches(c.broker) {
			return s.ask(request, refuseAll(kerr.NotController))
		}
	}
	if changes(kmsg.Key(request.Key())) {
		return s.record(c.broker, request)
	}
	return s.ask(request)
}

// await gives up the lock until a condition holds, or until so many milliseconds have passed. It looks again whenever
// a high watermark or a broker's metadata change.
func (s *server) await(patience int32, holds func() bool) {
	if holds() {
		return
	}
	timer := time.NewTimer(milliseconds(patience))
	defer timer.Stop()
	for late := false; ; {
		changed := s.cluster.Changed()
		s.mu.Unlock()
		select {
		case <-changed:
		case <-timer.C:
			late = true
		}
		if s.mu.Lock(); holds() || late {
			return
		}
	}
}
