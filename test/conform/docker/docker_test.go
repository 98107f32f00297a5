package docker

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/moby/moby/api/types/container"
	"github.com/ory/dockertest/v3"
	"github.com/testcontainers/testcontainers-go"
	tcexec "github.com/testcontainers/testcontainers-go/exec"
	"github.com/testcontainers/testcontainers-go/modules/postgres"
	"github.com/testcontainers/testcontainers-go/network"
	"github.com/testcontainers/testcontainers-go/wait"

	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/build/images"
	"github.com/terrella-go/terrella/internal/build/images/imagetest"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/compose"
)

// inWorlds runs the calling test in worlds, and reports false. There it reports true. So no test reaches a real Docker.
func inWorlds(t *testing.T, test func(*testing.T), servers ...func() (string, error)) bool {
	if os.Getenv("IN_WORLD") != "" {
		return true
	}
	need(t, servers...)
	options := []compose.Option{compose.Variable("IN_WORLD", "yes")}
	compose.Integration{Config: sim.Config{Runs: 4}, Options: options}.Existing(t, test)
	return false
}

// need skips a test whose servers can't run.
func need(t *testing.T, servers ...func() (string, error)) {
	if runtime.GOOS != "linux" {
		t.Skip("real programs need Linux")
	}
	for _, find := range servers {
		if _, err := find(); err != nil {
			t.Skip(err)
		}
	}
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func expectOutput(t *testing.T, c testcontainers.Container, want string, command ...string) {
	t.Helper()
	code, output, err := c.Exec(t.Context(), command, tcexec.Multiplexed())
	check(t, err)
	if got, _ := io.ReadAll(output); code != 0 || !strings.Contains(string(got), want) {
		t.Fatalf("%q ends with %d and %q; want %q", command, code, got, want)
	}
}

const schema = "create table orders (id serial primary key, item text not null)"

func startPostgres(t *testing.T) (*postgres.PostgresContainer, string) {
	script := testcontainers.ContainerFile{
		Reader: strings.NewReader(schema), ContainerFilePath: "/docker-entrypoint-initdb.d/schema.sql", FileMode: 0o644,
	}
	db, err := postgres.Run(t.Context(), "postgres:16-alpine",
		postgres.WithDatabase("shop"), postgres.BasicWaitStrategies(), testcontainers.WithFiles(script))
	testcontainers.CleanupContainer(t, db)
	check(t, err)
	return db, db.MustConnectionString(t.Context(), "sslmode=disable")
}

// placeOrders adds so many, and returns how many there are then.
func placeOrders(t testing.TB, url string, n int) (count int) {
	conn, err := pgx.Connect(t.Context(), url)
	check(t, err)
	defer conn.Close(t.Context())
	for range n {
		_, err := conn.Exec(t.Context(), "insert into orders (item) values ($1)", "bread")
		check(t, err)
	}
	check(t, conn.QueryRow(t.Context(), "select count(*) from orders").Scan(&count))
	return count
}

const orders = 300

func TestPostgres(t *testing.T) {
	if inWorlds(t, TestPostgres, installed.Postgres) {
		if _, url := startPostgres(t); placeOrders(t, url, orders) != orders {
			t.Error("orders are missing")
		}
	}
}

// Docker's API is served with the variables of the real process, so its first use there fills caches.
func TestFirstWorldOfAProcessIsLikeTheOthers(t *testing.T) {
	need(t, installed.Postgres)
	worlds := func(flags ...string) []string {
		file := filepath.Join(t.TempDir(), "hashes")
		flags = append(flags, "-test.run=^TestPostgres$", "-sim.hashes="+file)
		if out, err := exec.Command(os.Args[0], flags...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		text, _ := os.ReadFile(file) // the check sees what is missing
		return strings.Split(strings.TrimSpace(string(text)), "\n")
	}
	all := worlds()
	if len(all) < 4 {
		t.Fatalf("the worlds are %q; want four", all)
	}
	for _, later := range all[1:] {
		if alone := worlds("-sim.seed=" + strings.Fields(later)[1]); alone[0] != later {
			t.Errorf("after other worlds it is\n%s\nand alone\n%s", later, alone[0])
		}
	}
}

// Without a driver for database/sql, the module makes its snapshots by running psql in the container.
func TestSnapshotsOfPostgres(t *testing.T) {
	if !inWorlds(t, TestSnapshotsOfPostgres, installed.Postgres) {
		return
	}
	db, url := startPostgres(t)
	placeOrders(t, url, 1)
	time.Sleep(time.Second) // a database that is in use can't be copied
	check(t, db.Snapshot(t.Context()))
	placeOrders(t, url, 2)
	check(t, db.Restore(t.Context()))
	if n := placeOrders(t, url, 0); n != 1 {
		t.Errorf("the snapshot has %d orders; want 1", n)
	}
}

// lines is a consumer of a container's log.
type lines chan string

func (l lines) Accept(line testcontainers.Log) { l <- string(line.Content) }

func TestNetworksAndLogs(t *testing.T) {
	if !inWorlds(t, TestNetworksAndLogs, installed.Redis) {
		return
	}
	shared, err := network.New(t.Context())
	check(t, err)
	testcontainers.CleanupNetwork(t, shared)
	start := func(options ...testcontainers.ContainerCustomizer) testcontainers.Container {
		ready := testcontainers.WithWaitStrategy(wait.ForExec([]string{"redis-cli", "ping"}))
		c, err := testcontainers.Run(t.Context(), "redis:7", append(options, ready)...)
		testcontainers.CleanupContainer(t, c)
		check(t, err)
		return c
	}
	log := make(lines, 100)
	start(network.WithNetwork([]string{"cache"}, shared), testcontainers.WithLogConsumers(log))
	for !strings.Contains(<-log, "Ready to accept connections") {
	}
	expectOutput(t, start(network.WithNetwork(nil, shared)), "PONG", "redis-cli", "-h", "cache", "ping")
	expectOutput(t, start(), "apart", "sh", "-c", "timeout 2 redis-cli -h cache ping || echo apart")
}

func TestExitCodesAndRestarts(t *testing.T) {
	const image = "terrella.test/shell"
	if os.Getenv("IN_WORLD") == "" {
		need(t)
		imagetest.Install(t, image, images.Config{}, imagetest.Programs(t, "dash", "sleep")...)
	}
	if !inWorlds(t, TestExitCodesAndRestarts) {
		return
	}
	start := func(policy container.RestartPolicy, script string) testcontainers.Container {
		c, err := testcontainers.Run(t.Context(), image, testcontainers.WithCmd("dash", "-c", script),
			testcontainers.WithHostConfigModifier(func(h *container.HostConfig) { h.RestartPolicy = policy }))
		testcontainers.CleanupContainer(t, c)
		check(t, err)
		return c
	}
	expectEnd := func(c testcontainers.Container, code, starts int) {
		t.Helper()
		state, err := c.State(t.Context())
		check(t, err)
		logs, err := c.Logs(t.Context())
		check(t, err)
		defer logs.Close()
		text, _ := io.ReadAll(logs) // the count shows what is missing
		if n := strings.Count(string(text), "started"); state.Running || state.ExitCode != code || n != starts {
			t.Errorf("after %d starts the state is %+v; want %d starts and the exit code %d", n, state, starts, code)
		}
	}
	failing := start(container.RestartPolicy{Name: "on-failure", MaximumRetryCount: 2}, "echo started; exit 3")
	obeying := start(container.RestartPolicy{}, "trap 'exit 7' TERM; echo started; while true; do sleep 1; done")
	deaf := start(container.RestartPolicy{}, "trap '' TERM; echo started; while true; do sleep 1; done")
	time.Sleep(time.Minute)
	expectEnd(failing, 3, 3)
	check(t, obeying.Stop(t.Context(), nil))
	expectEnd(obeying, 7, 1)
	check(t, deaf.Stop(t.Context(), nil))
	expectEnd(deaf, 137, 1)
}

func TestDockertest(t *testing.T) {
	if !inWorlds(t, TestDockertest, installed.Postgres) {
		return
	}
	pool, err := dockertest.NewPool("")
	check(t, err)
	check(t, pool.Client.Ping())
	db, err := pool.Run("postgres", "13", []string{"POSTGRES_PASSWORD=secret"})
	check(t, err)
	check(t, db.Expire(120))
	url := "postgres://postgres:secret@" + db.GetHostPort("5432/tcp") + "/postgres?sslmode=disable"
	check(t, pool.Retry(func() error {
		conn, err := pgx.Connect(t.Context(), url)
		if err == nil {
			conn.Close(t.Context())
		}
		return err
	}))
	// Before version 15, any user may create tables in the schema public.
	script := strings.NewReader("create role shop; set role shop; " + schema + "; select 6 * 7;")
	var output strings.Builder
	command := []string{"psql", "-U", "postgres", "-v", "ON_ERROR_STOP=1"}
	code, err := db.Exec(command, dockertest.ExecOptions{StdIn: script, StdOut: &output, StdErr: &output})
	if err != nil || code != 0 || !strings.Contains(output.String(), "42") {
		t.Fatalf("psql ends with %d and %q (%v)", code, &output, err)
	}
	if n := placeOrders(t, url, 1); n != 1 {
		t.Errorf("there are %d orders; want 1", n)
	}
	check(t, pool.Purge(db))
}
