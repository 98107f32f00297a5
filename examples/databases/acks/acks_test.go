package acks

import (
	"context"
	"testing"
	"time"

	"github.com/terrella-go/terrella/examples/internal/planted"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
	"github.com/terrella-go/terrella/sim/workload"
)

var (
	loses = sim.Config{Runs: 50, Planted: true, Expect: "lost write"}
	keeps = sim.Config{Runs: 20}
)

func TestFranzLoses(t *testing.T)   { loses.Test(t, orders(Franz, Leader)) }
func TestSaramaLoses(t *testing.T)  { loses.Test(t, orders(Sarama, Leader)) }
func TestKafkaGoLoses(t *testing.T) { loses.Test(t, orders(KafkaGo, Leader)) }

func TestFranzKeeps(t *testing.T)   { keeps.Test(t, orders(Franz, All)) }
func TestSaramaKeeps(t *testing.T)  { keeps.Test(t, orders(Sarama, All)) }
func TestKafkaGoKeeps(t *testing.T) { keeps.Test(t, orders(KafkaGo, All)) }

// Brokers don't sync, so acks=all is not enough while one replica may be the only one in sync.
func TestOneReplicaInSyncLoses(t *testing.T) { loses.Test(t, oneAtATime()) }

func TestFlushedReplicaKeeps(t *testing.T) {
	keeps.Test(t, oneAtATime(services.Setting("log.flush.interval.messages", "1")))
}

func oneAtATime(options ...services.Option) func(*sim.World) {
	return func(w *sim.World) {
		k := services.Kafka(w, "kafka", append(options, services.Brokers(3), services.Topic(topic, partitions))...)
		w.Inject(sim.Storm{Kinds: []string{"few-replicas", "crash"}, Tolerate: sim.AtMost(1, k.Nodes())})
		place(w, k, Franz, All)
	}
}

// A single broker stands for a cluster, so it keeps only what a cluster promises to keep.
func TestSingleBrokerLoses(t *testing.T) { loses.Test(t, alone(Leader)) }
func TestSingleBrokerKeeps(t *testing.T) { keeps.Test(t, alone(All)) }

func alone(acks Acks) func(*sim.World) {
	return func(w *sim.World) {
		k := services.Kafka(w, "kafka", services.Topic(topic, partitions))
		w.Inject(sim.Storm{Kinds: []string{"crash"}})
		place(w, k, Franz, acks)
	}
}

// unsynced starts brokers that don't sync, and acknowledge a record only when two of them have it.
func unsynced(w *sim.World) *services.Server {
	return services.Kafka(w, "kafka", services.Brokers(3), services.Topic(topic, partitions),
		services.Setting("fsync", "false"), services.Setting("min.insync.replicas", "2"))
}

// One broker loses power again and again. What its disk loses, it gets back from the others.
func TestTwoReplicasInSyncKeep(t *testing.T) {
	keeps.Test(t, func(w *sim.World) {
		k := unsynced(w)
		victim := k.Nodes()[w.Rand("victim").IntN(3)]
		w.Inject(sim.Storm{Kinds: []string{"crash"}, Nodes: []*sim.Node{victim}})
		place(w, k, Franz, All)
	})
}

// That fails if the others have dropped out of sync just before. They have the records, but only the last in-sync
// replica may lead, so they truncate what its disk has lost.
func TestLastReplicaInSyncLoses(t *testing.T) {
	loses.Test(t, func(w *sim.World) {
		k := unsynced(w)
		w.Inject(sim.Plan{"few-replicas kafka-1 at 10s for 5s", "crash kafka-1 at 13s for 1s"})
		place(w, k, Franz, All)
	})
}

func orders(dial func(string, Acks) (Orders, error), acks Acks) func(*sim.World) {
	return func(w *sim.World) {
		k := services.Kafka(w, "kafka", services.Brokers(3), services.Topic(topic, partitions),
			services.Setting("min.insync.replicas", "2"))
		w.Inject(sim.Storm{})
		place(w, k, dial, acks)
	}
}

// place has clients place orders. It fails the world if one that was acknowledged is missing after healing.
func place(w *sim.World, k *services.Server, dial func(string, Acks) (Orders, error), acks Acks) {
	workload.Run(w, workload.System[Orders]{
		Servers: []string{k.Addr()},
		Connect: func(_ context.Context, _ *sim.Node, broker string) (Orders, error) { return dial(broker, acks) },
		Every:   500 * time.Millisecond, Duration: 20 * time.Second,
	}, workload.Writes[Orders]{
		Write: func(ctx context.Context, o Orders, order string) error { return o.Place(ctx, order) },
		Read:  func(ctx context.Context, o Orders) ([]string, error) { return o.All(ctx) },
	})
}

// The report blames what the cluster has logged about its change of leader.
func TestStory(t *testing.T) {
	planted.Tells(t, planted.Story{Test: "TestFranzLoses", Value: `value-\d+`, Finding: "lost", Hop: "kafka-cluster → "})
}
