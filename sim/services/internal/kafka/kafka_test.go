package kafka

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/sim/services/internal/goserver"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

func TestListeners(t *testing.T) {
	for text, want := range map[string]string{
		"": "[{PLAINTEXT 9092  9092}]",
		"#port=2\nadvertised.host.name = k\nadvertised.port=1":                         "[{PLAINTEXT 9092 k 1}]",
		"advertised.listeners=A://k:1,\\\n  B://l:2":                                   "[{A 1 k 1} {B 2 l 2}]",
		"listeners=A://0.0.0.0:1,CONTROLLER://:2,b://:3\nadvertised.listeners=B://l:4": "[{A 1  1} {B 3 l 4}]",
	} {
		p := properties(goserver.ParseProperties(text))
		if got := fmt.Sprint(p.listeners(new(goserver.Reader))); got != want {
			t.Errorf("%q has the listeners %s; want %s", text, got, want)
		}
	}
}

func TestBadOptionsAreNamed(t *testing.T) {
	option := func(name string, apply func(*server.Options) error) server.Option {
		return server.Option{Name: name, Apply: apply}
	}
	setting := func(name, value string) server.Option {
		return option("Setting", func(o *server.Options) error {
			o.Settings = append(o.Settings, server.Setting{Name: name, Value: value})
			return nil
		})
	}
	for want, o := range map[string]server.Option{
		"Kafka has no option Bucket": option("Bucket", func(*server.Options) error { return nil }),
		"no name of a topic":         option("Topic", func(o *server.Options) error { return AddTopic(o, "a b", 1) }),
		"has 0 partitions":           option("Topic", func(o *server.Options) error { return AddTopic(o, "a", 0) }),
		"want 1 to 9":                option("Brokers", func(o *server.Options) error { return SetBrokers(o, 0) }),
		"no setting log.dirs":        setting("log.dirs", "/a"),
		"a number above 0":           setting("broker.session.timeout.ms", "soon"),
		"the number of brokers is 1": setting("default.replication.factor", "3"),
	} {
		if _, _, err := describe([]server.Option{o}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error is %v; want %q", err, want)
		}
	}
}

// read returns the server of a service with these variables, which have spaces between them.
func read(name, env string) image.Server {
	s := &stack.Service{Name: name, Image: "bitnami/kafka", Env: strings.Fields(env), Replicas: 1}
	return goserver.Images(Read).Prepare(s, "")
}

func TestClustersThatCanNotWork(t *testing.T) {
	const voters = "KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:1,2@b:1,3@c:1 KAFKA_PROCESS_ROLES="
	for want, services := range map[string][]string{
		"with 1 of them it can't elect": {voters + "broker,controller", voters + "broker KAFKA_NODE_ID=4"},
		"no broker of its cluster":      {voters + "controller KAFKA_NODE_ID=1", voters + "controller KAFKA_NODE_ID=2"},
		"s0 and s1 have the same ID, 1": slices.Repeat([]string{"KAFKA_BROKER_ID=1 KAFKA_ZOOKEEPER_CONNECT=z"}, 2),
		"s1 has the cluster ID y": {
			voters + "broker,controller KAFKA_NODE_ID=1 CLUSTER_ID=x", voters + "broker,controller KAFKA_NODE_ID=2 CLUSTER_ID=y",
		},
		"a cluster needs at least 3000": {
			"KAFKA_ZOOKEEPER_CONNECT=z KAFKA_REPLICA_LAG_TIME_MAX_MS=500", "KAFKA_ZOOKEEPER_CONNECT=z",
		},
		"the number of brokers is 1": {
			"KAFKA_ZOOKEEPER_CONNECT=y KAFKA_DEFAULT_REPLICATION_FACTOR=2", "KAFKA_ZOOKEEPER_CONNECT=z",
		},
	} {
		var members []image.Member
		for i, env := range services {
			members = append(members, read(fmt.Sprint("s", i), env).Member)
		}
		if _, err := members[0].Form(members); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error is %v; want %q", err, want)
		}
	}
	if why := read("k", "KAFKA_BROKER_ID=2 KAFKA_ZOOKEEPER_CONNECT=z").NeedsOthers; !strings.Contains(why, "broker 2") {
		t.Errorf("the second broker needs others because %q", why)
	}
}

func TestSingleBrokerTakesWhatKafkaTakes(t *testing.T) {
	env := []string{"KAFKA_REPLICA_LAG_TIME_MAX_MS=500", "KAFKA_LOG_CLEANUP_POLICY=compact, delete"}
	s := goserver.Images(Read).Prepare(&stack.Service{Name: "k", Image: "bitnami/kafka", Env: env, Replicas: 1}, "")
	if s.Problems != nil || s.NeedsOthers != "" {
		t.Errorf("the broker has the problems %v, and needs others because %q", s.Problems, s.NeedsOthers)
	}
}

func TestSettingsTakeEffectOrGetANote(t *testing.T) {
	const quiet = "KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS=0 KAFKA_NUM_IO_THREADS=2 KAFKA_HEAP_OPTS=-Xmx1g "
	for _, name := range []string{
		"broker.rack", "zookeeper.session.timeout.ms", "controller.quorum.election.timeout.ms", "delete.topic.enable",
		"listener.name.inside.max.connections", "log.message.timestamp.after.max.ms", "confluent.schema.registry.url",
	} {
		s := read("k", quiet+"KAFKA_"+strings.ToUpper(strings.ReplaceAll(name, ".", "_"))+"=1")
		if !slices.Contains(s.Notes, "these settings have no effect: "+name) {
			t.Errorf("with %s, the notes are %q", name, s.Notes)
		}
		if got := fmt.Sprint(s.Member.(*service).settings); got != "[{group.initial.rebalance.delay.ms 0}]" {
			t.Errorf("with %s, the program gets %s", name, got)
		}
	}
	var services []*service
	for i := range 3 {
		env := fmt.Sprint("KAFKA_ZOOKEEPER_CONNECT=z KAFKA_GROUP_MAX_SIZE=5 KAFKA_NUM_PARTITIONS=", i+1)
		services = append(services, read(fmt.Sprint("s", i), env).Member.(*service))
	}
	if c, err := clusterOf(services); err != nil || !slices.Equal(c.overruled, []string{"num.partitions"}) {
		t.Errorf("brokers that differ make the cluster %+v, with the error %v", c, err)
	}
}

func FuzzReadMetadata(f *testing.F) {
	f.Add([]byte(message{}.int32(0).int32(0).int32(1).int16(0).text("t").int32(1 << 30)))
	f.Fuzz(func(t *testing.T, response []byte) {
		if m, _ := readMetadata(&fieldReader{data: response}); len(m.topics) > len(response) {
			t.Errorf("%q has %d topics", response, len(m.topics))
		}
	})
}
