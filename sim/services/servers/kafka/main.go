// Kafka is one broker that speaks the protocol of Apache Kafka 3.9. What it acknowledges survives a power
// failure.
//
// Package kfake answers the requests, and keeps all state in memory. Its own files are not used, since it
// syncs no directory, ignores failed syncs, and saves the state of producers only when it is closed. This
// program stands between the clients and kfake. It keeps a journal of the requests that change something,
// holds each answer back until the journal is durable, and repeats the journal when it starts. It also
// coordinates the members of groups.
//
// The flags have the names of Kafka's settings.
package main

import (
	"errors"
	"flag"
	"fmt"
	"log"
	"net"
	"os"
	"os/signal"
	"regexp"
	"strconv"
	"strings"
	"syscall"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// A config has the flags.
type config struct {
	dir, clusterID         string
	fsync, autoCreate      bool
	partitions, maxMessage int
	minSession, maxSession int // in milliseconds, like the next
	maxTransaction         int
	listeners              []listener
	topics                 []*kmsg.CreateTopicsRequest
}

// A listener is an address to listen at, and what its clients are told to connect to.
type listener struct {
	addr string
	host string
	port int32
}

func main() {
	log.SetFlags(0)
	var c config
	flag.StringVar(&c.dir, "log.dirs", "/var/lib/kafka/data", "the directory of the journal")
	flag.StringVar(&c.clusterID, "cluster.id", "kafka", "the name of the cluster")
	flag.BoolVar(&c.fsync, "fsync", true, "sync the journal before each answer")
	flag.BoolVar(&c.autoCreate, "auto.create.topics.enable", true, "make the topics that clients ask for")
	flag.IntVar(&c.partitions, "num.partitions", 1, "the partitions of a topic that names no number")
	flag.IntVar(&c.maxMessage, "message.max.bytes", 1048588, "the size of the largest batch")
	flag.IntVar(&c.minSession, "group.min.session.timeout.ms", 6000, "the shortest session of a consumer")
	flag.IntVar(&c.maxSession, "group.max.session.timeout.ms", 1800000, "the longest session of a consumer")
	flag.IntVar(&c.maxTransaction, "transaction.max.timeout.ms", 900000, "the longest transaction")
	flag.Func("listener", "`address=advertised`, such as :9092=kafka:9092; may be repeated", func(text string) error {
		l, err := parseListener(text)
		c.listeners = append(c.listeners, l)
		return err
	})
	flag.Func("topic", "`name:partitions[:cleanup.policy]` of a first topic; may be repeated", func(text string) error {
		t, err := parseTopic(text)
		c.topics = append(c.topics, t)
		return err
	})
	flag.Parse()
	if flag.NArg() > 0 || len(c.listeners) == 0 || c.partitions < 1 {
		log.Fatal("want only flags, with at least one -listener, and a -num.partitions above 0")
	}
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM, os.Interrupt)
	b, err := open(c)
	if err != nil {
		log.Fatal(err)
	}
	for _, l := range c.listeners {
		socket, err := net.Listen("tcp", l.addr)
		if err != nil {
			log.Fatal(err)
		}
		go b.accept(socket, l)
	}
	<-stop
}

func parseListener(text string) (listener, error) {
	addr, advertised, _ := strings.Cut(text, "=")
	host, port, err := net.SplitHostPort(advertised)
	if err != nil {
		return listener{}, errors.New("want an address, =, and the host and port for clients")
	}
	number, err := strconv.ParseUint(port, 10, 16)
	return listener{addr, host, int32(number)}, err
}

func parseTopic(text string) (*kmsg.CreateTopicsRequest, error) {
	name, rest, _ := strings.Cut(text, ":")
	count, policy, _ := strings.Cut(rest, ":")
	partitions, err := strconv.ParseInt(count, 10, 32)
	if !topicName.MatchString(name) {
		return nil, fmt.Errorf("%q is no name of a topic", name)
	} else if err != nil || partitions < 1 {
		return nil, fmt.Errorf("%q is no number of partitions", count)
	}
	r := createTopic(name, int32(partitions))
	if policy != "" {
		r.Topics[0].Configs = []kmsg.CreateTopicsRequestTopicConfig{{Name: "cleanup.policy", Value: &policy}}
	}
	return r, nil
}

var topicName = regexp.MustCompile(`^[a-zA-Z0-9._-]+$`)

func createTopic(name string, partitions int32) *kmsg.CreateTopicsRequest {
	topic := kmsg.CreateTopicsRequestTopic{Topic: name, NumPartitions: partitions, ReplicationFactor: 1}
	return &kmsg.CreateTopicsRequest{Version: 4, Topics: []kmsg.CreateTopicsRequestTopic{topic}}
}
