package main

import (
	"bufio"
	"errors"
	"fmt"
	"log"
	"math"
	"net"
	"strconv"
	"sync"

	"github.com/terrella-go/terrella/sim/services/servers/internal/journal"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

// A broker is kfake and its journal.
type broker struct {
	config
	cluster  *kfake.Cluster
	pipes    pipes
	versions *kversion.Versions
	journal  *journal.Journal

	// mu is held from a change until its entry is added, so that the journal has the order of kfake.
	mu        sync.Mutex
	own       pipe // for the broker's own requests
	producers map[string]*producer
	groups    map[string]*group
}

// versions returns the requests that the broker takes. It leaves out those that a journal can't repeat.
// The IDs of topics are other ones after each start, so no request may use them.
func versions() *kversion.Versions {
	v := kversion.V3_9_0()
	v.SetMaxKeyVersion(kmsg.Fetch.Int16(), 12)
	for _, key := range []kmsg.Key{
		kmsg.WriteTxnMarkers, kmsg.ConsumerGroupHeartbeat, kmsg.ConsumerGroupDescribe, kmsg.DescribeTopicPartitions,
		kmsg.UpdateFeatures, kmsg.GetTelemetrySubscriptions, kmsg.PushTelemetry,
	} {
		v.SetMaxKeyVersion(key.Int16(), -1)
	}
	return v
}

// open returns a broker in the state that its journal describes.
func open(c config) (_ *broker, err error) {
	b := &broker{config: c, pipes: make(pipes), versions: versions()}
	b.producers, b.groups = make(map[string]*producer), make(map[string]*group)
	var entries [][]byte
	for _, topic := range c.topics {
		entries = append(entries, encodeRequest(header{}, topic))
	}
	if b.journal, entries, err = journal.Open(c.dir, c.fsync, entries); err != nil {
		return nil, err
	}
	never := strconv.Itoa(math.MaxInt32)
	b.cluster, err = kfake.NewCluster(
		kfake.NumBrokers(1),
		kfake.ClusterID(c.clusterID),
		kfake.ListenFn(func(_, _ string) (net.Listener, error) { return b.pipes, nil }),
		kfake.MaxVersions(b.versions),
		kfake.BrokerConfigs(map[string]string{
			"message.max.bytes":              strconv.Itoa(c.maxMessage),
			"transaction.max.timeout.ms":     never,
			"transactional.id.expiration.ms": never,
		}),
	)
	if err != nil {
		return nil, err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.own = b.pipes.dial()
	for i, entry := range entries {
		h, r, err := decodeRequest(entry)
		if err == nil {
			_, err = b.apply(b.own, h, r)
		}
		if err != nil {
			return nil, fmt.Errorf("entry %d of the journal in %s: %w", i+1, c.dir, err)
		}
	}
	return b, nil
}

func (b *broker) accept(socket net.Listener, l listener) {
	for {
		conn, err := socket.Accept()
		if err != nil {
			log.Fatal(err)
		}
		go func() {
			defer conn.Close()
			if err := b.serve(conn, l); errors.Is(err, errProtocol) || errors.Is(err, errors.ErrUnsupported) {
				log.Printf("the connection from %s is closed: %v", conn.RemoteAddr(), err)
			}
		}()
	}
}

// serve answers the requests of a connection, one after the other.
func (b *broker) serve(conn net.Conn, l listener) error {
	p, in := b.pipes.dial(), bufio.NewReader(conn)
	defer p.Close()
	for {
		frame, err := readFrame(in)
		if err != nil {
			return err
		}
		if frame, err = b.answer(p, l, frame); err != nil {
			return err
		}
		b.settle()
		if frame != nil {
			if _, err := conn.Write(frame); err != nil {
				return err
			}
		}
	}
}

// settle returns when all that kfake has shown is durable. Readers wait too, or they could see a record
// that a crash takes back.
func (b *broker) settle() {
	b.mu.Lock()
	j := b.journal // a change that is under way has its entry by now
	b.mu.Unlock()
	if err := j.Sync(); err != nil {
		log.Fatal(err)
	}
}

// answer returns the response to a request, or nil if the client wants none.
func (b *broker) answer(p pipe, l listener, frame []byte) ([]byte, error) {
	h, request, err := decodeRequest(frame)
	if err != nil {
		return nil, err
	}
	key, version := kmsg.Key(request.Key()), request.GetVersion()
	if most, ok := b.versions.LookupMaxKeyVersion(key.Int16()); key != kmsg.ApiVersions && (!ok || version > most) {
		return nil, fmt.Errorf("version %d of %s: %w", version, key.Name(), errors.ErrUnsupported)
	}
	silent := false
	switch r := request.(type) {
	case *kmsg.ApiVersionsRequest, *kmsg.FetchRequest:
		return p.exchange(frame)
	case *kmsg.JoinGroupRequest, *kmsg.SyncGroupRequest, *kmsg.HeartbeatRequest, *kmsg.LeaveGroupRequest:
		return encodeResponse(h, b.coordinate(h, request)), nil
	case *kmsg.ProduceRequest:
		if silent = r.Acks == 0; silent {
			r.Acks = 1
		}
	case *kmsg.MetadataRequest:
		if err := b.createMissing(p, r); err != nil {
			return nil, err
		}
	}
	var response kmsg.Response
	if changes(key) {
		b.mu.Lock()
		response, err = b.change(p, h, request)
		b.mu.Unlock()
	} else {
		response, err = p.ask(h, request)
	}
	if err != nil || silent {
		return nil, err
	}
	if key == kmsg.DescribeGroups || key == kmsg.ListGroups {
		b.addMembers(request, response)
	}
	correct(request, response, l)
	return encodeResponse(h, response), nil
}

// createMissing makes the topics that a client asks about, if the client and the settings allow that.
func (b *broker) createMissing(p pipe, r *kmsg.MetadataRequest) error {
	if !b.autoCreate || r.Version >= 4 && !r.AllowAutoTopicCreation {
		return nil
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, t := range r.Topics {
		if t.Topic != nil && topicName.MatchString(*t.Topic) && b.cluster.TopicInfo(*t.Topic) == nil {
			if _, err := b.change(p, header{}, createTopic(*t.Topic, -1)); err != nil {
				return err
			}
		}
	}
	return nil
}
