package brokers

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/prop"
	"github.com/terrella-go/terrella/sim/services"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestKafkaInStorms(t *testing.T) { sim.Config{Runs: runs()}.Test(t, kafkaWorld(storm)) }

func TestKafkaInPowerFailures(t *testing.T) {
	sim.Config{Runs: runs()}.Test(t, kafkaWorld(powerFailures))
}

func TestKafkaLosesWithoutFsync(t *testing.T) {
	sim.Config{Planted: true, Expect: lostRecord}.Test(t, kafkaWorld(powerFailures, services.Setting("fsync", "false")))
}

// kafkaWorld has a producer, a group that consumes its records, and transactions over two topics.
func kafkaWorld(t trouble, options ...services.Option) func(*sim.World) {
	return func(w *sim.World) {
		strictDisks(w)
		k := services.Kafka(w, "kafka", append(options, services.Topic("orders", 3), services.Topic("debits", 1))...)
		l, committed := newLedger(), new([3]atomic.Int64)
		w.Client(func(ctx context.Context, n *sim.Node) {
			c := connect(k)
			defer c.Close()
			repeat(ctx, n, func(key string) {
				if r, err := c.ProduceSync(ctx, record("orders", key)).First(); err == nil {
					l.acknowledge("orders/"+key, place(r))
				}
			})
		})
		w.Client(func(ctx context.Context, _ *sim.Node) { consume(ctx, k, l, committed) })
		w.Client(func(ctx context.Context, n *sim.Node) { transfer(ctx, n, k, l) })
		t(w, k)

		found := l.check(w, func(ctx context.Context) (map[string]string, error) {
			return readAll(ctx, k, map[string]int32{"orders": 3, "debits": 1, "credits": 1})
		})
		for name := range found {
			if topic, key, _ := strings.Cut(name, "/"); topic != "orders" {
				prop.Always(found["debits/"+key] != "" && found["credits/"+key] != "", "transactions are whole", key)
				prop.Always(!strings.HasSuffix(key, aborted), "aborted records stay hidden", key)
			}
		}
		c := connect(k)
		defer c.Close()
		for p := range committed {
			want := committed[p].Load()
			offsets, err := kadm.NewClient(c).FetchOffsets(context.Background(), "shipping")
			got, _ := offsets.Lookup("orders", int32(p))
			prop.Always(err == nil && got.At >= want, "committed offsets stay", fmt.Sprint(got.At, want, err))
		}
	}
}

func connect(k *services.Server, options ...kgo.Opt) *kgo.Client {
	c, err := kgo.NewClient(append(options, kgo.SeedBrokers(k.Addr()), kgo.AllowAutoTopicCreation())...)
	if err != nil {
		k.World().Fatal(err)
	}
	return c
}

func record(topic, key string) *kgo.Record { return &kgo.Record{Topic: topic, Key: []byte(key)} }
func place(r *kgo.Record) string           { return fmt.Sprintf("%d@%d", r.Partition, r.Offset) }

// consume notes what it has read, since a crash must not take that back either.
func consume(ctx context.Context, k *services.Server, l *ledger, committed *[3]atomic.Int64) {
	c := connect(k, kgo.ConsumerGroup("shipping"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit())
	defer c.Close()
	for ctx.Err() == nil {
		for _, r := range c.PollFetches(ctx).Records() {
			l.acknowledge("orders/"+string(r.Key), place(r))
			// A later commit may be lower, and may take effect although it fails.
			committed[r.Partition].Store(min(r.Offset+1, committed[r.Partition].Load()))
			if c.CommitRecords(ctx, r) == nil {
				committed[r.Partition].Store(r.Offset + 1)
				prop.Sometimes(true, "offsets are committed")
			}
		}
	}
}

// aborted ends the keys of transactions that are aborted on purpose.
const aborted = "3"

// transfer writes each key to two topics in a transaction. After an error a new client takes over.
func transfer(ctx context.Context, n *sim.Node, k *services.Server, l *ledger) {
	options := []kgo.Opt{kgo.TransactionalID("transfers"), kgo.TransactionTimeout(3 * time.Second)}
	c := connect(k, options...)
	defer func() { c.Close() }()
	repeat(ctx, n, func(key string) {
		debit, credit, commit := record("debits", key), record("credits", key), !strings.HasSuffix(key, aborted)
		err := c.BeginTransaction()
		if err == nil {
			err = c.ProduceSync(ctx, debit, credit).FirstErr()
		}
		if err == nil {
			err = c.EndTransaction(ctx, kgo.TransactionEndTry(commit))
		}
		if err != nil {
			c.Close()
			c = connect(k, options...)
		} else if commit {
			l.acknowledge("debits/"+key, place(debit))
			l.acknowledge("credits/"+key, place(credit))
			prop.Sometimes(true, "transactions are committed")
		}
	})
}

// readAll returns the place of each committed record by its topic and key. It reads up to a record of its own
// in each partition, so it waits for open transactions.
func readAll(ctx context.Context, k *services.Server, partitions map[string]int32) (map[string]string, error) {
	c := connect(k, kgo.ConsumeTopics(slices.Collect(maps.Keys(partitions))...),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	defer c.Close()
	ends := make(map[string]bool)
	for topic, count := range partitions {
		for p := range count {
			end, err := c.ProduceSync(ctx, &kgo.Record{Topic: topic, Partition: p}).First()
			if err != nil {
				return nil, err
			}
			ends[topic+place(end)] = true
		}
	}
	found := make(map[string]string)
	for len(ends) > 0 && ctx.Err() == nil {
		for _, r := range c.PollFetches(ctx).Records() {
			if delete(ends, r.Topic+place(r)); r.Key != nil {
				name := r.Topic + "/" + string(r.Key)
				prop.Always(found[name] == "", "a retry makes no second record", name)
				found[name] = place(r)
			}
		}
	}
	return found, ctx.Err()
}

// A transaction that is open in a power failure can be committed afterwards, with its offsets. One that
// is left open is aborted in time, and for good.
func TestTransactionsOutliveTheBroker(t *testing.T) {
	sim.Config{Runs: 2}.Test(t, func(w *sim.World) {
		ctx, k := context.Background(), services.Kafka(w, "kafka", services.Topic("in", 1), services.Topic("out", 1))
		plain := connect(k)
		defer plain.Close()
		must(w, plain.ProduceSync(ctx, record("in", "a")).FirstErr())
		s, err := kgo.NewGroupTransactSession(kgo.SeedBrokers(k.Addr()), kgo.TransactionalID("copier"),
			kgo.TransactionTimeout(20*time.Second), kgo.ConsumerGroup("copiers"), kgo.ConsumeTopics("in"))
		must(w, err)
		defer s.Close()
		must(w, errors.Join(s.PollFetches(ctx).Err(), s.Begin(), s.ProduceSync(ctx, record("out", "a")).FirstErr()))
		if done, err := s.End(ctx, kgo.TryCommit); !done {
			w.Fatal("the first transaction is aborted: ", err)
		}

		c := connect(k, kgo.TransactionalID("writer"), kgo.TransactionTimeout(20*time.Second))
		defer c.Close()
		must(w, errors.Join(c.BeginTransaction(), c.ProduceSync(ctx, record("out", "b")).FirstErr()))
		k.Crash()
		k.Restart()
		must(w, c.EndTransaction(ctx, kgo.TryCommit))
		must(w, errors.Join(c.BeginTransaction(), c.ProduceSync(ctx, record("out", "late")).FirstErr()))
		time.Sleep(time.Minute)
		must(w, plain.ProduceSync(ctx, record("out", "c")).FirstErr())
		k.Crash()
		k.Restart()
		if c.EndTransaction(ctx, kgo.TryCommit) == nil {
			w.Fatal("a transaction is committed after its time")
		}

		found, err := readAll(ctx, k, map[string]int32{"out": 1})
		if want := "map[out/a:0@0 out/b:0@2 out/c:0@6]"; fmt.Sprint(found) != want {
			w.Fatalf("the topic has %v, with the error %v; want %s", found, err, want)
		}
		offsets, err := kadm.NewClient(plain).FetchOffsets(ctx, "copiers")
		if got, _ := offsets.Lookup("in", 0); got.At != 1 {
			w.Fatalf("the group is at %d, with the error %v; want 1", got.At, err)
		}
	})
}

// The storm strikes the members too. Afterwards they share the partitions, and have read everything.
func TestGroupsRecover(t *testing.T) {
	sim.Config{Runs: runs()}.Test(t, func(w *sim.World) {
		k := services.Kafka(w, "kafka", services.Topic("orders", 3), services.Brokers(1+2*w.Rand("brokers").IntN(2)))
		sent, read := newLedger(), newLedger()
		w.Client(func(ctx context.Context, n *sim.Node) {
			c := connect(k)
			defer c.Close()
			repeat(ctx, n, func(key string) {
				if r, err := c.ProduceSync(ctx, record("orders", key)).First(); err == nil {
					sent.acknowledge("orders/"+key, place(r))
				}
			})
		})
		for _, name := range []string{"a", "b", "c"} {
			w.Node(name, func(ctx context.Context, _ *sim.Node) error {
				consume(ctx, k, read, new([3]atomic.Int64))
				return nil
			})
		}
		storm(w, k)
		c := connect(k)
		defer c.Close()
		w.Eventually(5*time.Minute, "the group is stable, and has read all", func() error {
			groups, err := kadm.NewClient(c).DescribeGroups(context.Background())
			if g := groups["shipping"]; g.State != "Stable" || len(g.Members) != 3 {
				return fmt.Errorf("it is %s with %d members; the error is %v", g.State, len(g.Members), err)
			}
			has := read.copy()
			for key := range sent.copy() {
				if has[key] == "" {
					return errors.New("a record is not read")
				}
			}
			return nil
		})
	})
}

func TestAnOlderProducerStaysFenced(t *testing.T) {
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		k := services.Kafka(w, "kafka")
		c := connect(k)
		defer c.Close()
		begin := func(id int64, epoch int16) *kmsg.InitProducerIDResponse {
			r := kmsg.InitProducerIDRequest{
				TransactionalID: new("writer"), TransactionTimeoutMillis: 1000, ProducerID: id, ProducerEpoch: epoch,
			}
			response, err := r.RequestWith(context.Background(), c)
			must(w, err)
			return response
		}
		older := begin(-1, -1)
		begin(-1, -1)
		k.Crash()
		k.Restart()
		if code := begin(older.ProducerID, older.ProducerEpoch).ErrorCode; code != kerr.ProducerFenced.Code {
			w.Fatalf("the older producer gets the error %v", kerr.ErrorForCode(code))
		}
	})
}

// A service that keeps its client after a transaction has timed out stays down, as it would in production.
func TestATimeoutFencesTheProducerForGood(t *testing.T) {
	sim.Config{Runs: 2}.Test(t, func(w *sim.World) {
		k := services.Kafka(w, "kafka", services.Topic("orders", 1), services.Brokers(1+2*w.Rand("brokers").IntN(2)))
		ctx := context.Background()
		options := []kgo.Opt{kgo.TransactionalID("shop"), kgo.TransactionTimeout(3 * time.Second)}
		ship := func(c *kgo.Client, work time.Duration) error {
			if err := c.BeginTransaction(); err != nil {
				return err
			}
			err := c.ProduceSync(ctx, record("orders", "packed")).FirstErr()
			time.Sleep(work)
			err = errors.Join(err, c.ProduceSync(ctx, record("orders", "sent")).FirstErr())
			return errors.Join(err, c.EndTransaction(ctx, err == nil))
		}
		slow, fresh := connect(k, options...), connect(k, options...)
		defer slow.Close()
		defer fresh.Close()
		if late, next := ship(slow, 15*time.Second), ship(slow, 0); late == nil || next == nil {
			w.Fatalf("the late transaction ends with %v, and the next with %v; want errors", late, next)
		}
		must(w, ship(fresh, 0))
	})
}

// A setting that a client gives to a topic is named in the output of a passing test, once, if it has no effect.
func TestSettingsWithoutEffectAreNamed(t *testing.T) {
	const variable = "TEST_SETTINGS_WITHOUT_EFFECT"
	if os.Getenv(variable) == "" {
		child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		child.Env = append(os.Environ(), variable+"=1")
		output, err := child.CombinedOutput()
		for text, want := range map[string]int{
			"alone: the topic setting min.compaction.lag.ms has no effect":  1,
			"many-1: the topic setting min.compaction.lag.ms has no effect": 1,
			"retention.ms": 0,
		} {
			if n := strings.Count(string(output), text); err != nil || n != want {
				t.Errorf("the output has %q %d times, with the error %v; want %d:\n%s", text, n, err, want, output)
			}
		}
		return
	}
	sim.Config{Runs: 2}.Test(t, func(w *sim.World) {
		alone, many := services.Kafka(w, "alone"), services.Kafka(w, "many", services.Brokers(2))
		for _, k := range []*services.Server{alone, many} {
			c := connect(k)
			defer c.Close()
			settings := map[string]*string{"min.compaction.lag.ms": new("1000"), "retention.ms": new("1000")}
			_, err := kadm.NewClient(c).CreateTopic(context.Background(), 1, 1, settings, "orders")
			must(w, err)
		}
	})
}

// lostRecord is the failure that TestKafkaLosesWithoutFsync expects.
const lostRecord = `^what is acknowledged stays: `
