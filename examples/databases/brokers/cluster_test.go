package brokers

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/compose"
	"github.com/terrella-go/terrella/sim/services"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// safe is a cluster as Kafka's manual recommends it.
var safe = []services.Option{services.Brokers(3), services.Setting("min.insync.replicas", "2")}

func TestClusterInStorms(t *testing.T) { sim.Config{Runs: runs()}.Test(t, kafkaWorld(storm, safe...)) }

func TestClusterInPowerFailures(t *testing.T) {
	sim.Config{Runs: runs()}.Test(t, kafkaWorld(powerFailures, safe...))
}

// Real brokers don't sync, so replicas are no help if all lose power at once.
func TestClusterLosesWithoutFsync(t *testing.T) {
	unsynced := append(slices.Clip(safe), services.Setting("fsync", "false"))
	sim.Config{Planted: true, Expect: lostRecord}.Test(t, kafkaWorld(powerFailures, unsynced...))
}

// The leader is the only replica in sync when it takes a record, and then goes down for a minute. Only its process
// ends, since a power failure would lose that record.
func TestUncleanElections(t *testing.T) {
	for unclean, want := range map[string]string{"false": "map[orders/a:0@0]", "true": "map[]"} {
		sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
			k := services.Kafka(w, "kafka", services.Brokers(3), services.Topic("orders", 1),
				services.Setting("unclean.leader.election.enable", unclean))
			c := connect(k)
			defer c.Close()
			leader := fmt.Sprint("kafka-", partitionOf(w, c, 0).Leader)
			w.Inject(sim.Plan{"few-replicas " + leader + " at 1s for 3s", "kill " + leader + " at 3s for 1m"})
			time.Sleep(2 * time.Second)
			must(w, c.ProduceSync(context.Background(), record("orders", "a")).FirstErr())
			time.Sleep(30 * time.Second)
			if p := partitionOf(w, c, 0); (p.Leader >= 0) != (unclean == "true") {
				w.Errorf("with unclean elections %s, the partition is %+v", unclean, p)
			}
			time.Sleep(time.Minute)
			if found, err := readAll(context.Background(), k, map[string]int32{"orders": 1}); fmt.Sprint(found) != want {
				w.Errorf("with unclean elections %s, the topic has %v, with the error %v; want %s", unclean, found, err, want)
			}
		})
	}
}

// partitionOf describes a partition of orders, without a cache.
func partitionOf(w *sim.World, c *kgo.Client, index int32) kadm.PartitionDetail {
	c.PurgeTopicsFromClient("orders")
	m, err := kadm.NewClient(c).Metadata(context.Background(), "orders")
	must(w, err)
	return m.Topics["orders"].Partitions[index]
}

func TestClustersOfComposeFiles(t *testing.T) {
	for _, file := range []string{"kraft", "zookeeper"} {
		sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
			compose.Up(w, "testdata/"+file)
			c, err := kgo.NewClient(kgo.SeedBrokers("kafka1:9092", "kafka2:9092"),
				kgo.RecordPartitioner(kgo.ManualPartitioner()))
			must(w, err)
			defer c.Close()
			before := partitionOf(w, c, 0)
			w.Inject(sim.Plan{fmt.Sprintf("crash kafka%d at 10s", before.Leader)})
			time.Sleep(time.Minute)
			must(w, c.ProduceSync(context.Background(), record("orders", "a")).FirstErr())
			after := partitionOf(w, c, 0)
			if len(before.ISR) != 3 || len(after.ISR) != 2 || after.Leader == before.Leader {
				w.Errorf("with %s the partition is %+v, and after the leader's crash %+v", file, before, after)
			}
			if file == "zookeeper" {
				other, err := kgo.NewClient(kgo.SeedBrokers("other:9092"))
				must(w, err)
				defer other.Close()
				if m, err := kadm.NewClient(other).Metadata(context.Background()); len(m.Brokers) != 1 || len(m.Topics) != 0 {
					w.Errorf("the other cluster is %+v, with the error %v", m, err)
				}
			}
			w.Heal()
		})
	}
}
