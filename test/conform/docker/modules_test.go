package docker

import (
	"bufio"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/modules/etcd"
	"github.com/testcontainers/testcontainers-go/modules/kafka"
	"github.com/testcontainers/testcontainers-go/modules/localstack"
	"github.com/testcontainers/testcontainers-go/modules/mariadb"
	"github.com/testcontainers/testcontainers-go/modules/minio"
	"github.com/testcontainers/testcontainers-go/modules/mysql"
	"github.com/testcontainers/testcontainers-go/modules/nats"
	"github.com/testcontainers/testcontainers-go/modules/redis"
	"github.com/testcontainers/testcontainers-go/modules/redpanda"
	"github.com/testcontainers/testcontainers-go/modules/valkey"
	"github.com/testcontainers/testcontainers-go/wait"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/terrella-go/terrella/internal/base/installed"
)

// Each test of this file starts a container by a module of testcontainers-go, as a user's test would, and makes a
// request to it. Those of PostgreSQL are in docker_test.go.

// The manual of each module shows a call of its Run. If that names an image of the registry, a test
// has to use the module.
func TestEachModuleWithARecipeHasATest(t *testing.T) {
	const library = "github.com/testcontainers/testcontainers-go"
	unpublished := map[string]bool{"nginx": true} // TestNginx does without it
	read := func(pattern string) (texts map[string]string) {
		names, _ := filepath.Glob(pattern) // it is well formed
		texts = make(map[string]string)
		for _, name := range names {
			text, err := os.ReadFile(name)
			check(t, err)
			texts[filepath.Base(name)] = string(text)
		}
		return texts
	}
	dir, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", library).Output()
	check(t, err)
	registry, tests := read("../../../sim/services/registry.go")["registry.go"], fmt.Sprint(read("*_test.go"))
	example := regexp.MustCompile(`Run\([\w.()]+, "(?:[\w-]+\.[\w.-]+/)?([\w/-]+)[:"]`)
	found := 0
	for page, text := range read(filepath.Join(strings.TrimSpace(string(dir)), "docs/modules/*.md")) {
		module, m := strings.TrimSuffix(page, ".md"), example.FindStringSubmatch(text)
		if m == nil || module == "index" || !regexp.MustCompile(`["/]`+m[1]+`"`).MatchString(registry) {
			continue
		}
		if found++; !unpublished[module] && !strings.Contains(tests, `"`+library+"/modules/"+module+`"`) {
			t.Errorf("the image %s has a recipe, but no test uses the module %s", m[1], module)
		}
	}
	if found < 12 {
		t.Errorf("only %d modules were found; has their manual changed its form?", found)
	}
}

func mariaDB() (string, error) {
	server, _, err := installed.MariaDB()
	return server, err
}

// started checks what a module's Run has returned, and returns the address of one of the container's ports.
func started(t *testing.T, c testcontainers.Container, err error, port string) string {
	t.Helper()
	testcontainers.CleanupContainer(t, c)
	check(t, err)
	address, err := c.PortEndpoint(t.Context(), port, "")
	check(t, err)
	return address
}

func dial(t *testing.T, address string) net.Conn {
	t.Helper()
	conn, err := net.Dial("tcp", address)
	check(t, err)
	return conn
}

// expectLine sends some text, and reads until a line comes. It closes the connection.
func expectLine(t *testing.T, conn net.Conn, send, want string) {
	t.Helper()
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(time.Minute))
	_, err := io.WriteString(conn, send)
	check(t, err)
	var got []string
	for lines := bufio.NewScanner(conn); lines.Scan(); got = append(got, lines.Text()) {
		if lines.Text() == want {
			return
		}
	}
	t.Fatalf("the answer to %q is %q; want %q", send, got, want)
}

// expectAnswer sends a request such as "GET localhost:80/".
func expectAnswer(t *testing.T, request, body string, status int, want string) {
	t.Helper()
	method, url, _ := strings.Cut(request, " ")
	r, err := http.NewRequest(method, "http://"+url, strings.NewReader(body))
	check(t, err)
	r.Close = true
	answer, err := http.DefaultClient.Do(r)
	check(t, err)
	defer answer.Body.Close()
	if got, _ := io.ReadAll(answer.Body); answer.StatusCode != status || !strings.Contains(string(got), want) {
		t.Fatalf("%s: got %d %q; want %d %q", request, answer.StatusCode, got, status, want)
	}
}

// expectLog checks how often the log of a container has some texts, once it has had time to print them too often.
func expectLog(t *testing.T, c testcontainers.Container, want map[string]int) {
	t.Helper()
	time.Sleep(time.Second)
	logs, err := c.Logs(t.Context())
	check(t, err)
	defer logs.Close()
	log, err := io.ReadAll(logs)
	check(t, err)
	for text, times := range want {
		if got := strings.Count(string(log), text); got != times {
			t.Errorf("the log has %q %d times; want %d:\n%s", text, got, times, log)
		}
	}
}

const setAndGet = "set item bread\r\nget item\r\n"

func TestRedis(t *testing.T) {
	if !inWorlds(t, TestRedis, installed.Redis) {
		return
	}
	c, err := redis.Run(t.Context(), "redis:7-alpine")
	expectLine(t, dial(t, started(t, c, err, "6379")), setAndGet, "bread")
	expectLog(t, c, map[string]int{"Ready to accept connections": 1, "* Ready to accept connections tcp": 1})
}

func TestRedisWithTLS(t *testing.T) {
	if !inWorlds(t, TestRedisWithTLS, installed.Redis) {
		return
	}
	c, err := redis.Run(t.Context(), "redis:7", redis.WithTLS())
	conn := dial(t, started(t, c, err, "6379"))
	expectLine(t, tls.Client(conn, c.TLSConfig()), setAndGet, "bread")
	expectLog(t, c, map[string]int{"Ready to accept connections": 1, "Ready to accept connections tls": 1})
}

func TestValkey(t *testing.T) {
	if !inWorlds(t, TestValkey, installed.Redis) {
		return
	}
	c, err := valkey.Run(t.Context(), "valkey/valkey:7.2.5")
	expectLine(t, dial(t, started(t, c, err, "6379")), setAndGet, "bread")
	expectLog(t, c, map[string]int{"Ready to accept connections": 1, "Ready to accept connections tcp": 1})
}

func TestMySQL(t *testing.T) {
	if !inWorlds(t, TestMySQL, mariaDB) {
		return
	}
	c, err := mysql.Run(t.Context(), "mysql:8.4", mysql.WithDatabase("shop"))
	started(t, c, err, "3306")
	expectOutput(t, c, "shop", "mysql", "-utest", "-ptest", "-e", "show databases")
	expectLog(t, c, map[string]int{
		"ready for connections": 4, "/usr/sbin/mysqld: ready for connections. Version: '8.4": 2, "port: 3306 ": 1,
	})
}

func TestMariaDB(t *testing.T) {
	if !inWorlds(t, TestMariaDB, mariaDB) {
		return
	}
	c, err := mariadb.Run(t.Context(), "mariadb:11.0.3", mariadb.WithDatabase("shop"))
	started(t, c, err, "3306")
	expectOutput(t, c, "shop", "mariadb", "-utest", "-ptest", "-e", "show databases")
	expectLog(t, c, map[string]int{"ready for connections": 2, "mariadbd: ready for connections": 2, "port: 3306 ": 1})
}

// expectRecord writes a record to the topic orders, and reads it back.
func expectRecord(t *testing.T, broker string) {
	t.Helper()
	client, err := kgo.NewClient(kgo.SeedBrokers(broker), kgo.ConsumeTopics("orders"), kgo.AllowAutoTopicCreation())
	check(t, err)
	defer client.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	check(t, client.ProduceSync(ctx, &kgo.Record{Topic: "orders", Value: []byte("bread")}).FirstErr())
	if got := client.PollFetches(ctx).Records(); len(got) != 1 || string(got[0].Value) != "bread" {
		t.Errorf("the consumer gets %v", got)
	}
}

// The module tells the broker its published port by a script, which it copies into the running container.
func TestKafka(t *testing.T) {
	if !inWorlds(t, TestKafka) {
		return
	}
	// Older versions of the module connect to the port before they copy the script.
	connect := testcontainers.ContainerLifecycleHooks{PostStarts: []testcontainers.ContainerHook{
		func(ctx context.Context, c testcontainers.Container) error {
			return wait.ForListeningPort("9093").SkipInternalCheck().WaitUntilReady(ctx, c)
		},
	}}
	first := testcontainers.CustomizeRequestOption(func(r *testcontainers.GenericContainerRequest) error {
		r.LifecycleHooks = append([]testcontainers.ContainerLifecycleHooks{connect}, r.LifecycleHooks...)
		return nil
	})
	c, err := kafka.Run(t.Context(), "confluentinc/confluent-local:7.5.0", first)
	broker := started(t, c, err, "9093")
	expectOutput(t, c, "orders", "kafka-topics", "--bootstrap-server", "localhost:9092", "--create", "--topic", "orders")
	expectRecord(t, broker)
	expectLog(t, c, map[string]int{"[KafkaRaftServer nodeId=1] Kafka Server started": 1, "[KafkaServer id=": 0})
}

// The module's entry script waits for a file of settings, which has the published port.
func TestRedpanda(t *testing.T) {
	if !inWorlds(t, TestRedpanda) {
		return
	}
	c, err := redpanda.Run(t.Context(), "docker.redpanda.com/redpandadata/redpanda:v25.2.4",
		redpanda.WithAutoCreateTopics())
	expectRecord(t, started(t, c, err, "9092"))
}

func TestWhatRedpandaLacksIsRefused(t *testing.T) {
	if !inWorlds(t, TestWhatRedpandaLacksIsRefused) {
		return
	}
	_, err := redpanda.Run(t.Context(), "redpandadata/redpanda:v25.2.4", redpanda.WithNewServiceAccount("shop", "secret"))
	const want = "Redpanda's admin API is not simulated (POST /v1/security/users); --images runs the image itself"
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("a new user has the error %v; want %q", err, want)
	}
	c, err := redpanda.Run(t.Context(), "redpandadata/redpanda:v25.2.4")
	expectAnswer(t, "GET "+started(t, c, err, "8081")+"/subjects", "", 501, "schema registry is not simulated")
}

func expectObject(t *testing.T, store string) {
	t.Helper()
	expectAnswer(t, "PUT "+store+"/shop", "", 200, "")
	expectAnswer(t, "PUT "+store+"/shop/item", "bread", 200, "")
	expectAnswer(t, "GET "+store+"/shop/item", "", 200, "bread")
}

func TestMinIO(t *testing.T) {
	if !inWorlds(t, TestMinIO) {
		return
	}
	c, err := minio.Run(t.Context(), "minio/minio:RELEASE.2024-01-16T16-07-38Z")
	expectObject(t, started(t, c, err, "9000"))
	expectLog(t, c, map[string]int{"API: http://": 1})
}

// The module always mounts Docker's socket.
func TestLocalStack(t *testing.T) {
	if !inWorlds(t, TestLocalStack) {
		return
	}
	start := func(services string) (testcontainers.Container, error) {
		return localstack.Run(t.Context(), "localstack/localstack:3.8",
			testcontainers.WithEnv(map[string]string{"SERVICES": services}))
	}
	c, err := start("s3")
	expectObject(t, started(t, c, err, "4566"))
	expectLog(t, c, map[string]int{"Ready.": 1})
	_, err = start("s3,lambda")
	for _, want := range []string{"which SERVICES=s3 selects", "it mounts Docker's socket"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("with Lambda the error is %v; want %q", err, want)
		}
	}
}

func TestNATS(t *testing.T) {
	if !inWorlds(t, TestNATS) {
		return
	}
	c, err := nats.Run(t.Context(), "nats:2.11.7")
	const echo = "CONNECT {}\r\nSUB orders 1\r\nPUB orders 5\r\nbread\r\n"
	expectLine(t, dial(t, started(t, c, err, "4222")), echo, "bread")
	expectLog(t, c, map[string]int{"Server is ready": 1, "Listening for client connections on 0.0.0.0:4222": 1})
}

// The module waits for nothing, since etcd's client does.
func TestEtcd(t *testing.T) {
	if !inWorlds(t, TestEtcd) {
		return
	}
	c, err := etcd.Run(t.Context(), "gcr.io/etcd-development/etcd:v3.5.14",
		testcontainers.WithWaitStrategy(wait.ForLog("ready to serve client requests")))
	address := started(t, c, err, "2379")
	expectAnswer(t, "POST "+address+"/v3/kv/put", `{"key": "aXRlbQ==", "value": "YnJlYWQ="}`, 200, "revision")
	expectAnswer(t, "POST "+address+"/v3/kv/range", `{"key": "aXRlbQ=="}`, 200, "YnJlYWQ=")
}

func TestNginx(t *testing.T) {
	if !inWorlds(t, TestNginx, installed.Nginx) {
		return
	}
	c, err := testcontainers.Run(t.Context(), "nginx:alpine", testcontainers.WithExposedPorts("80/tcp"),
		testcontainers.WithWaitStrategy(wait.ForLog("start worker processes"), wait.ForListeningPort("80/tcp")))
	expectAnswer(t, "GET "+started(t, c, err, "80")+"/", "", 200, "Welcome to nginx!")
}

// Tests from before Kafka's module wait for the lines of both servers.
func TestKafkaWithZooKeeper(t *testing.T) {
	if !inWorlds(t, TestKafkaWithZooKeeper) {
		return
	}
	start := func(image, line string, env map[string]string) testcontainers.Container {
		c, err := testcontainers.Run(t.Context(), image, testcontainers.WithEnv(env),
			testcontainers.WithWaitStrategy(wait.ForLog(line)))
		testcontainers.CleanupContainer(t, c)
		check(t, err)
		return c
	}
	start("confluentinc/cp-zookeeper:7.4.0", "binding to port 0.0.0.0/0.0.0.0:2182",
		map[string]string{"ZOOKEEPER_CLIENT_PORT": "2182"})
	broker := start("confluentinc/cp-kafka:7.4.0", "[KafkaServer id=1] started (kafka.server.KafkaServer)",
		map[string]string{"KAFKA_BROKER_ID": "1", "KAFKA_ZOOKEEPER_CONNECT": "cp-zookeeper-1:2182"})
	expectLog(t, broker, map[string]int{"started (kafka.server.": 1})
}
