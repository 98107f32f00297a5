package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// A config has the flags. Times are in milliseconds.
type config struct {
	dir, clusterID         string
	fsync, autoCreate      bool
	syncsAll               bool // even the records that only one broker has
	partitions, replicas   int
	minSession, maxSession int
	maxTransaction         int
	initialDelay, maxGroup int
	maxMetadata            int
	anyName                bool // of a topic's setting
	cleanEvery             int
	topics                 []*kmsg.CreateTopicsRequest
	usual                  map[string]*string // the settings of topics, by their names in a topic
	described              map[string]string  // the settings of brokers, as clients are told

	transactionalIDs, producerIDs, offsets expiry

	members                []host
	own                    int    // the index of a relay's member, or -1
	hub                    string // its node
	brokerSession, maxLag  int
	groupReplicas          int
	txnReplicas, txnMinISR int
}

// A host is the node of a broker or of a controller.
type host struct {
	ID            int32
	Name          string
	Broker, Voter bool
	PeerPort      string // where the other members poll it
	Listeners     []listener
}

// A listener is a port of a broker, and where its clients are told to connect.
type listener struct {
	Name, Port     string
	AdvertisedHost string
	AdvertisedPort int32 `json:",string"`
}

func parseFlags(args []string) (c config, err error) {
	f := flag.NewFlagSet("kafka", flag.ContinueOnError)
	f.StringVar(&c.dir, "log.dirs", "/var/lib/kafka/data", "the directory of the journal")
	f.StringVar(&c.clusterID, "cluster.id", "kafka", "the name of the cluster")
	c.fsync = true
	const fsyncUsage = "sync all records, or nothing; by default, sync what replicas would keep"
	f.BoolFunc("fsync", fsyncUsage, func(text string) (err error) {
		c.fsync, err = strconv.ParseBool(text)
		c.syncsAll = c.fsync
		return err
	})
	f.BoolVar(&c.autoCreate, "auto.create.topics.enable", true, "make the topics that clients ask for")
	f.IntVar(&c.partitions, "num.partitions", 1, "the partitions of a topic that names no number")
	f.IntVar(&c.replicas, "default.replication.factor", 1, "the replicas of a topic that names no number")
	f.IntVar(&c.minSession, "group.min.session.timeout.ms", 6000, "the shortest session of a consumer")
	f.IntVar(&c.maxSession, "group.max.session.timeout.ms", 1800000, "the longest session of a consumer")
	f.IntVar(&c.maxTransaction, "transaction.max.timeout.ms", 900000, "the longest transaction")
	f.IntVar(&c.initialDelay, "group.initial.rebalance.delay.ms", 3000, "how long a first rebalance waits")
	f.IntVar(&c.maxGroup, "group.max.size", math.MaxInt32, "the most members of a group")
	f.IntVar(&c.maxMetadata, "offset.metadata.max.bytes", 4096, "the longest text beside a committed offset")
	f.Int64Var(&c.offsets.after, "offsets.retention.minutes", 10080, "how long unused offsets stay")
	f.Int64Var(&c.offsets.every, "offsets.retention.check.interval.ms", 600000, "how often they are looked for")
	f.Int64Var(&c.producerIDs.after, "producer.id.expiration.ms", 86400000, "how long a log knows a silent producer")
	f.Int64Var(&c.producerIDs.every, "producer.id.expiration.check.interval.ms", 600000, "how often one is looked for")
	f.Int64Var(&c.transactionalIDs.after, "transactional.id.expiration.ms", 604800000, "how long an unused ID stays")
	f.Int64Var(&c.transactionalIDs.every, "transaction.remove.expired.transaction.cleanup.interval.ms", 3600000,
		"how often one is looked for")
	f.IntVar(&c.cleanEvery, "log.retention.check.interval.ms", 300000, "how often retention and compaction work")
	f.IntVar(&c.brokerSession, "broker.session.timeout.ms", 9000, "how long a silent broker stays in the cluster")
	f.IntVar(&c.maxLag, "replica.lag.time.max.ms", 30000, "how long a follower that is behind counts as in sync")
	f.IntVar(&c.groupReplicas, "offsets.topic.replication.factor", 3, "the brokers that can coordinate a group")
	f.IntVar(&c.txnReplicas, "transaction.state.log.replication.factor", 0, "the same for a transaction; 0 for up to 3")
	f.IntVar(&c.txnMinISR, "transaction.state.log.min.isr", 2, "how many of those have to be in sync")
	c.usual = make(map[string]*string)
	for _, s := range topicSettings {
		c.usual[s.name] = f.String(s.ofBroker, s.usual, "the "+s.name+" of a topic that has none")
	}
	f.Func("topic", "`name:partitions[:replicas[:cleanup.policy]]` of a first topic; may be repeated",
		func(text string) error {
			t, err := parseTopic(text)
			c.topics = append(c.topics, t)
			return err
		})
	f.Func("members", "all brokers and controllers, as `JSON`", func(text string) error {
		return json.Unmarshal([]byte(text), &c.members)
	})
	f.BoolVar(&c.anyName, "any-name", false, "take settings of topics that Kafka does not know, as Redpanda does")
	f.IntVar(&c.own, "member", -1, "which of several members this is, from 0; the hub is none")
	f.StringVar(&c.hub, "hub", "", "the node of the hub")
	if err = f.Parse(args); err == nil && (f.NArg() > 0 || len(c.members) == 0 || c.own >= len(c.members)) {
		err = errors.New("want only flags, with -members")
	}
	c.described = make(map[string]string)
	f.VisitAll(func(one *flag.Flag) {
		if strings.Contains(one.Name, ".") {
			c.described[one.Name] = one.Value.String()
		}
	})
	c.described["transaction.state.log.replication.factor"] = strconv.Itoa(cmp.Or(c.txnReplicas, 3))
	c.offsets.after *= time.Minute.Milliseconds()
	return c, err
}

func parseTopic(text string) (*kmsg.CreateTopicsRequest, error) {
	fields := strings.Split(text+":::", ":")
	partitions, err := strconv.ParseInt(fields[1], 10, 32)
	if !isTopicName(fields[0]) {
		return nil, fmt.Errorf("%q is no name of a topic", fields[0])
	} else if err != nil || partitions < 1 {
		return nil, fmt.Errorf("%q is no number of partitions", fields[1])
	}
	r := createTopic(fields[0], int32(partitions))
	if replicas, _ := strconv.ParseInt(fields[2], 10, 16); replicas > 0 {
		r.Topics[0].ReplicationFactor = int16(replicas)
	}
	if fields[3] != "" {
		r.Topics[0].Configs = []kmsg.CreateTopicsRequestTopicConfig{{Name: "cleanup.policy", Value: &fields[3]}}
	}
	return r, nil
}

var topicLetters = regexp.MustCompile(`^[a-zA-Z0-9._-]+$`)

func isTopicName(name string) bool {
	return topicLetters.MatchString(name) && len(name) <= 249 && name != "." && name != ".."
}

func createTopic(name string, partitions int32) *kmsg.CreateTopicsRequest {
	topic := kmsg.CreateTopicsRequestTopic{Topic: name, NumPartitions: partitions, ReplicationFactor: -1}
	return &kmsg.CreateTopicsRequest{Version: 4, Topics: []kmsg.CreateTopicsRequestTopic{topic}}
}
