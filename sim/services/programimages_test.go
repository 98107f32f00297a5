package services

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/sim/services/internal/etcd"
	"github.com/terrella-go/terrella/sim/services/internal/nats"
	"github.com/terrella-go/terrella/sim/services/internal/s3"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// prepareImage prepares a service. Its variables and the words of its command have spaces between them.
func prepareImage(name, env, command string, files ...stack.File) image.Server {
	bare, tag, _ := strings.Cut(name, ":")
	at := slices.IndexFunc(image.Kinds, func(k image.Kind) bool { return slices.Contains(k.Names, bare) })
	s := &stack.Service{Image: name, Env: strings.Fields(env), Command: strings.Fields(command), Files: files}
	return image.Kinds[at].Prepare(s, tag)
}

func TestWhatFakesLackIsSaid(t *testing.T) {
	for _, c := range []struct{ image, env, command, problem, note string }{
		{"apache/kafka", "", "", "", "advertises only localhost"},
		{"confluentinc/confluent-local", "", "", "", "advertises only localhost"},
		{"bitnami/kafka", "KAFKA_CFG_QUOTA_WINDOW_NUM=1 KAFKA_OPTS=-Da", "", "", "no effect: quota.window.num]"},
		{"bitnami/kafka", "KAFKA_CFG_LISTENERS=SASL_SSL://:9092", "", "uses SASL_SSL", ""},
		{"apache/kafka", "KAFKA_LISTENERS=A://:1 KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=A:SSL", "", "A uses SSL", ""},
		{"apache/kafka", "KAFKA_LISTENERS=A://host", "", "want a name", ""},
		{"apache/kafka", "KAFKA_NUM_PARTITIONS=many", "", "want a number", ""},
		{"confluentinc/cp-kafka", "", "bash -c setup", "can't run", ""},
		{"wurstmeister/kafka", "KAFKA_CREATE_TOPICS=a:1:1,b:2:1:compact", "", "", ""},
		{"wurstmeister/kafka", "KAFKA_CREATE_TOPICS=a:0:1", "", "has 0 partitions", ""},
		{"redpandadata/redpanda", "", "redpanda start --seeds a:33145", "joins a cluster", ""},
		{"redpandadata/redpanda", "", "redpanda start --set redpanda.enable_sasl=true", "sets enable_sasl", ""},
		{"minio/minio", "MINIO_REGION=a", "server /data", "", "no effect: MINIO_REGION"},
		{"minio/minio", "MINIO_DOMAIN=a", "server /data", "bucket in the path", ""},
		{"minio/minio", "", "server http://minio{1...4}/data", "one of several", ""},
		{"minio/minio", "", "", `want "server"`, ""},
		{"bitnami/minio", "MINIO_DEFAULT_BUCKETS=one:public,two", "", "", ""},
		{"bitnami/minio", "MINIO_DEFAULT_BUCKETS=A", "", "no name of a bucket", ""},
		{"localstack/localstack", "SERVICES=s3", "", "", ""},
		{"localstack/localstack", "SERVICES=s3,sqs", "", "only s3", ""},
		{"nats:2.9", "", "-js", "", "the tag is 2.9"},
		{"bitnami/etcd", "ETCD_ROOT_PASSWORD=a", "", "ETCD_ROOT_PASSWORD", ""},
	} {
		s := prepareImage(c.image, c.env, c.command)
		problems, notes := fmt.Sprint(s.Problems), fmt.Sprint(s.Notes)
		if !strings.Contains(problems, c.problem) || c.problem == "" && s.Problems != nil ||
			!strings.Contains(notes, c.note) {
			t.Errorf("%+v has the problems %s and the notes %s", c, problems, notes)
		}
	}
}

func TestFilesOfRedpandaAreHonouredOrRefused(t *testing.T) {
	const listener = "redpanda:\n  kafka_api:\n  - port: 19092\n    authentication_method: "
	for _, c := range []struct{ file, text, want string }{
		{"redpanda.yaml", listener + "none", "port 19092, problems []"},
		{"redpanda.yaml", listener + "sasl", "sets kafka_api.0.authentication_method"},
		{"redpanda.yaml", "redpanda:\n  kafka_api_tls:\n  - enabled: true", "sets kafka_api_tls.0.enabled"},
		{"redpanda.yaml", "redpanda:\n  seed_servers:\n  - host:\n      address: a", "joins a cluster"},
		{"redpanda.yaml", "redpanda: {a: 1}", "can't read redpanda.yaml: line 1"},
		{".bootstrap.yaml", "kafka_enable_authorization: true", "sets kafka_enable_authorization"},
		{".bootstrap.yaml", "default_topic_partitions: many", "want a number"},
		{".bootstrap.yaml", "superusers:\n  []\nlog_segment_ms: 1", "no effect: log_segment_ms ("},
	} {
		file := stack.File{Path: "/etc/redpanda/" + c.file, Mode: 0o644, Data: []byte(c.text)}
		s := prepareImage("redpandadata/redpanda", "", "redpanda start", file)
		got := fmt.Sprintf("port %s, problems %v, notes %s", s.Login.Port, s.Problems, strings.Join(s.Notes, " ("))
		if !strings.Contains(got, c.want) {
			t.Errorf("%q gives %s; want %q", c.text, got, c.want)
		}
	}
}

func TestOptionsOfBrokersAreChecked(t *testing.T) {
	for _, c := range []struct {
		kind   server.Kind
		option Option
		want   string
	}{
		{s3.New(), Bucket("a"), "no name of a bucket"},
		{s3.New(), Setting("fsync", "off"), `want "true" or "false"`},
		{nats.New(), Setting("config", "a"), "belongs to this package"},
		{etcd.New(), Topic("a", 1), "etcd has no option Topic"},
	} {
		_, err := (&server.Instance{Kind: c.kind}).Prepare([]server.Option{c.option.option})
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want an error with %q", err, c.want)
		}
	}
}

func FuzzImagesOfPrograms(f *testing.F) {
	f.Add("KAFKA_LISTENERS=A://:1 KAFKA_CREATE_TOPICS=a:1", "server /data --address :1", "listeners=B://b:2")
	f.Add("SERVICES=s3 ETCD_LISTEN_CLIENT_URLS=%", "-c a --set =", "awslocal s3 mb s3://abc")
	f.Fuzz(func(t *testing.T, env, command, text string) {
		for _, name := range strings.Fields(`apache/kafka redpandadata/redpanda zookeeper minio/minio bitnami/minio
			localstack/localstack nats bitnami/etcd`) {
			var files []stack.File
			for _, path := range []string{"/server.properties", "/etcd.yaml", "/redpanda.yaml",
				"/etc/localstack/init/ready.d/a.sh"} {
				files = append(files, stack.File{Path: path, Mode: 0o644, Data: []byte(text)})
			}
			if prepareImage(name, env, command, files...).Start == nil {
				t.Errorf("%s can't start, even if its problems are ignored", name)
			}
		}
	})
}

func TestUnknownCommandsAreNamed(t *testing.T) {
	for command, want := range map[string]string{
		"kafka-topics --delete --topic a":    `can't run "--delete --topic a"; it has only --create`,
		"kafka-topics --list --zookeeper z":  "no flag --zookeeper",
		"kafka-topics --list":                "want --bootstrap-server",
		"kafka-broker-api-versions":          "it has only --bootstrap-server",
		"cub kafka-ready -b k all 20":        "a number of brokers",
		"cub sr-ready":                       "it has only kafka-ready",
		"rpk acl user create a":              "it has only topic create",
		"rpk topic create a -X user=u":       "no option -X user=u",
		"mc cp a b":                          `can't run "cp a b"`,
		"mc mb a/b --with-lock":              "no flag --with-lock",
		"mc mb alias-that-nobody-has/bucket": "run mc alias set first",
		"etcdctl put a b":                    "it has only endpoint health",
	} {
		args := strings.Fields(command)
		if err := image.Tools[args[0]](t.Context(), args); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error with %q", command, err, want)
		}
	}
}
