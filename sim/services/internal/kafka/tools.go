package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/sim/services/internal/tools"
)

// Topics is kafka-topics.
func Topics(ctx context.Context, args []string) error {
	const switches = "create list describe if-not-exists exclude-internal"
	a := tools.Parse(args[1:], switches)
	if a.Value("create", "list", "describe") == "" {
		return tools.Unknown(args, "--create, --list and --describe")
	}
	if err := a.Only(args[0], switches+" bootstrap-server topic partitions replication-factor config"); err != nil {
		return err
	}
	b, name := brokers(a.Value("bootstrap-server")), a.Value("topic")
	if b == "" || name == "" && a.Value("create") != "" {
		return fmt.Errorf("%s: want --bootstrap-server, and --topic with --create", args[0])
	}
	ctx, stop := context.WithTimeout(ctx, time.Minute)
	defer stop()
	if a.Value("create") == "" {
		return b.list(ctx, name, a.Value("describe") != "")
	}
	err := b.createFrom(ctx, name, a.Value("partitions"), a.Value("replication-factor"), a.Flags["config"])
	if errors.Is(err, errTopicExists) && a.Value("if-not-exists") != "" {
		return nil
	}
	return err
}

// createFrom is create with the values of flags, which may be empty.
func (b brokers) createFrom(ctx context.Context, name, partitions, replicas string, settings []string) error {
	p, err1 := strconv.ParseInt(cmp.Or(partitions, "-1"), 10, 32)
	r, err2 := strconv.ParseInt(cmp.Or(replicas, "-1"), 10, 16)
	if err := errors.Join(err1, err2); err != nil {
		return fmt.Errorf("topic %s: %w", name, err)
	}
	return b.create(ctx, name, int(p), int(r), settings)
}

// list prints all topics, or one. To describe one that is missing is an error.
func (b brokers) list(ctx context.Context, only string, describe bool) error {
	m, err := b.metadata(ctx)
	if err == nil && describe && only != "" && m.topics[only].partitions == 0 {
		return fmt.Errorf("the topic %s does not exist", only)
	}
	for _, name := range slices.Sorted(maps.Keys(m.topics)) {
		switch t := m.topics[name]; {
		case only != "" && name != only:
		case describe:
			fmt.Printf("Topic: %s\tPartitionCount: %d\tReplicationFactor: %d\n", name, t.partitions, t.replicas)
		default:
			fmt.Println(name)
		}
	}
	return err
}

// await returns when a broker knows of so many brokers, and prints a line then.
func (b brokers) await(ctx context.Context, count int, patience time.Duration, line string) error {
	ctx, stop := context.WithTimeout(ctx, patience)
	defer stop()
	for {
		switch m, err := b.metadata(ctx); {
		case err != nil:
			return err
		case m.brokers >= count:
			fmt.Println(line)
			return nil
		}
		time.Sleep(time.Second)
	}
}

// BrokerAPIVersions is kafka-broker-api-versions. It only finds out whether the broker answers.
func BrokerAPIVersions(ctx context.Context, args []string) error {
	a := tools.Parse(args[1:], "")
	address := a.Value("bootstrap-server")
	if address == "" || len(a.Flags) > 1 {
		return tools.Unknown(args, "--bootstrap-server")
	}
	return brokers(address).await(ctx, 1, 10*time.Second, address+" (id: 0 rack: null)")
}

// Cub is Confluent's cub.
func Cub(ctx context.Context, args []string) error {
	a := tools.Parse(args[1:], "")
	if rest, ok := a.Command("kafka-ready"); ok && len(rest) == 2 && len(a.Others("b bootstrap_broker_list")) == 0 {
		count, err1 := strconv.Atoi(rest[0])
		seconds, err2 := strconv.ParseUint(rest[1], 10, 31)
		address := a.Value("b", "bootstrap_broker_list")
		if err1 != nil || err2 != nil || address == "" {
			return errors.New("cub kafka-ready: want -b and an address, a number of brokers, and a number of seconds")
		}
		return brokers(address).await(ctx, count, time.Duration(seconds)*time.Second, "Kafka is ready.")
	}
	return tools.Unknown(args, "kafka-ready -b")
}

// Rpk is Redpanda's rpk.
func Rpk(ctx context.Context, args []string) error {
	const switches = "if-not-exists exit-when-healthy e watch w verbose v"
	a := tools.Parse(args[1:], switches)
	address := cmp.Or(a.Value("brokers"), os.Getenv("RPK_BROKERS"), os.Getenv("REDPANDA_BROKERS"), "localhost:9092")
	for _, option := range a.Flags["X"] {
		if rest, ok := strings.CutPrefix(option, "brokers="); ok {
			address = rest
		} else if !strings.HasPrefix(option, "admin.hosts=") {
			return fmt.Errorf("rpk: this fake has no option -X %s", option)
		}
	}
	ctx, stop := context.WithTimeout(ctx, time.Minute)
	defer stop()
	b := brokers(address)
	switch strings.Join(a.Words[:min(2, len(a.Words))], " ") {
	case "cluster health", "cluster info", "cluster status", "cluster metadata":
		return b.await(ctx, 1, 10*time.Second, "Healthy: true")
	case "topic list", "topic ls":
		return b.list(ctx, "", false)
	case "topic create":
		if err := a.Only("rpk", switches+" brokers X p partitions r replicas c topic-config"); err != nil {
			return err
		}
		var all error
		for _, name := range a.Words[2:] {
			settings := slices.Concat(a.Flags["c"], a.Flags["topic-config"])
			err := b.createFrom(ctx, name, a.Value("p", "partitions"), a.Value("r", "replicas"), settings)
			if !errors.Is(err, errTopicExists) || a.Value("if-not-exists") == "" {
				all = errors.Join(all, err)
			}
		}
		return all
	}
	return tools.Unknown(args, "topic create, topic list, cluster health and cluster info")
}
