package services_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

// holds fails the world unless a check passes at once.
func holds(w *sim.World, check func() error) {
	if err := check(); err != nil {
		w.Fatal(err)
	}
}

func TestPostgresHasItsSchemaAndSettings(t *testing.T) {
	needPostgres(t)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		db := services.Postgres(w, "db", schema,
			services.Setting("port", "6000"), services.Setting("cluster_name", "it's; $x"))
		if want := "postgres://postgres@db:6000/postgres?sslmode=disable"; db.URL() != want {
			w.Errorf("the URL is %s, want %s", db.URL(), want)
		}
		holds(w, answers(db, selectAll, "-1"))
		holds(w, answers(db, "show cluster_name", "it's; $x"))
		holds(w, answers(db, "select now()::date", "2027-01-01"))
	})
}

func TestSchemaAsEditorsSaveIt(t *testing.T) {
	needPostgres(t)
	dir := t.TempDir()
	utf16 := []byte{0xff, 0xfe}
	for _, c := range "copy t from stdin;\r\né\r\n\\.\r\n" {
		utf16 = append(utf16, byte(c), 0)
	}
	os.WriteFile(filepath.Join(dir, "2 it's $first.sql"), []byte("\ufeffcreate table t (a text);"), 0o644)
	os.WriteFile(filepath.Join(dir, "10.sql"), utf16, 0o644)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		holds(w, answers(services.Postgres(w, "db", services.Schema(dir+"/*.sql")), "select a from t", "é"))
	})
}

func TestPromotedReplicaStaysAPrimary(t *testing.T) {
	if testing.Short() {
		t.Skip("long: runs two servers in many worlds")
	}
	for _, kind := range []struct {
		name              string
		need              func(testing.TB)
		start             func(*sim.World, string, ...services.Option) *services.Server
		option            services.Option
		write, read, both string
	}{
		{"Postgres", needPostgres, services.Postgres, schema, insert, "select sum(id) + 1 from log", "3"},
		{"Redis", needRedis, services.Redis, services.AppendOnly("always"), "incrby sum %d", "get sum", "3"},
	} {
		t.Run(kind.name, func(t *testing.T) {
			kind.need(t)
			sim.Config{Runs: runs(2, 20)}.Test(t, func(w *sim.World) {
				primary := kind.start(w, "primary", kind.option)
				replica := kind.start(w, "replica", services.ReplicaOf(primary))
				write := func(s *services.Server, n int) error { _, err := once(s, kind.write, n); return err }
				if write(primary, 1) != nil || write(replica, 2) == nil {
					w.Fatal("the primary refuses a write, or the replica takes one")
				}
				w.Eventually(time.Minute, "the write arrives", answers(replica, kind.read, "1"))
				time.Sleep(time.Second) // Redis may still be making its first log
				primary.Crash()
				replica.Promote()
				holds(w, func() error { return write(replica, 2) })
				primary.Restart()
				replica.Crash()
				replica.Restart()
				time.Sleep(30 * time.Second)
				holds(w, answers(replica, kind.read, kind.both))
			})
		})
	}
}

func TestRedisWithAPassword(t *testing.T) {
	needRedis(t)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		primary := services.Redis(w, "primary", services.Setting("requirepass", "a b@c"))
		replica := services.Redis(w, "replica", services.ReplicaOf(primary))
		replica.Promote()
		if _, err := once(replica, "ping"); err == nil || replica.URL() != "redis://:a%20b%40c@replica:6379" {
			w.Errorf("%s answers a client without a password: %v", replica.URL(), err)
		}
	})
}

// Redis checks a snapshot that it could not read. If the check finds nothing wrong, it exits with code 0.
func TestRedisComesBackAfterAReadOfItsSnapshotFails(t *testing.T) {
	needRedis(t)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		cache := services.Redis(w, "cache")
		holds(w, answers(cache, "set a b", "OK"))
		w.Inject(sim.Plan{"stop cache at 3s for 1ms",
			"io-error cache times=1 at start of 1st read of cache named var/lib/redis/dump.rdb after 3s for 1ms"})
		time.Sleep(10 * time.Second)
		if holds(w, answers(cache, "get a", "b")); cache.Incarnation() != 2 {
			w.Errorf("it was restarted %d times, want twice", cache.Incarnation())
		}
	})
}

func TestRedisStartsWithZerosAtTheEndOfItsLog(t *testing.T) {
	needRedis(t)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		cache := services.Redis(w, "cache", services.AppendOnly("always"))
		holds(w, answers(cache, "set a b", "OK"))
		cache.Kill()
		const dir = "var/lib/redis/appendonlydir"
		log := "var/lib/redis/appendonly.aof"
		entries, _ := cache.Disk().ReadDir(dir) // Redis 6 has none
		for _, e := range entries {
			if strings.HasSuffix(e.Name(), ".incr.aof") {
				log = dir + "/" + e.Name()
			}
		}
		text, err := disk.ReadFile(cache.Disk(), log)
		holds(w, func() error { return err })
		disk.WriteFile(cache.Disk(), log, append(text, make([]byte, 100)...), 0o644)
		cache.Restart()
		w.Eventually(time.Minute, "it has what was synced", answers(cache, "get a", "b"))
	})
}

// inProcess runs the present test in another process, and returns what that prints.
func inProcess(t *testing.T, env ...string) string {
	cmd := exec.Command(os.Args[0], "-test.run=^"+strings.ReplaceAll(t.Name(), "/", "$/^")+"$",
		"-test.v", "-sim.dir=", "-sim.shrinktime=0")
	cmd.Env = append(append(os.Environ(), "TERRELLA_ROLE=child"), env...)
	out, _ := cmd.CombinedOutput() // the caller looks at the text
	return string(out)
}

func TestMistakesAreNamed(t *testing.T) {
	long(t)
	needPostgres(t)
	needRedis(t)
	postgres := func(o services.Option) func(*sim.World) { return func(w *sim.World) { services.Postgres(w, "db", o) } }
	onRDS := func(o services.Option) func(*sim.World) {
		return func(w *sim.World) { services.Postgres(w, "db", services.Platform("rds-multi-az"), o).Reader() }
	}
	redis := func(o services.Option) func(*sim.World) { return func(w *sim.World) { services.Redis(w, "db", o) } }
	for name, c := range map[string]struct {
		world func(*sim.World)
		want  string
	}{
		"no schema": {postgres(services.Schema("none/*.sql")), `the schema "none/*.sql" names no file`},
		"directory": {postgres(services.Schema("testdata")), `name its files, as in "testdata/*.sql"`},
		"wrong schema": {postgres(services.Schema("testdata/wrong.sql")),
			`wrong.sql:2: ERROR:  syntax error at or near "tabel"`},
		"unknown setting":  {postgres(services.Setting("fsink", "off")), `unrecognized configuration parameter "fsink"`},
		"no setting":       {postgres(services.Setting("a=b", "c")), `"a=b" is no name of a setting`},
		"log":              {postgres(services.AppendOnly("always")), "PostgreSQL has no option AppendOnly"},
		"sync":             {redis(services.AppendOnly("yes")), `want "always", "everysec" or "no"`},
		"own setting":      {redis(services.Setting("dir", "/tmp")), "the setting dir belongs to this package"},
		"schema of Redis":  {redis(schema), "Redis has no option Schema; it has Setting, AppendOnly"},
		"empty option":     {redis(services.Option{}), "an option is empty"},
		"no standbys":      {redis(services.Standbys(0)), "want a number from 1 to 8"},
		"synchronous":      {redis(services.SynchronousStandbys(1)), "has no option SynchronousStandbys"},
		"wrong platform":   {redis(services.Platform("aurora")), `"aurora" is no platform of Redis; want one of`},
		"two platforms":    {onRDS(services.Platform("aurora")), `names both "rds-multi-az" and "aurora"`},
		"asynchronous RDS": {onRDS(services.Standbys(1)), "has exactly one standby, which is synchronous"},
		"larger RDS":       {onRDS(services.SynchronousStandbys(2)), "has exactly one standby"},
		"own standbys":     {onRDS(services.Setting("synchronous_standby_names", "*")), "leave out the setting"},
		"reader of RDS":    {onRDS(schema), "the standby of rds-multi-az serves no clients"},
		"no query":         {postgres(services.Invariant("books", " ")), "needs a name and a query"},
		"no reader":        {func(w *sim.World) { services.Redis(w, "db").Reader() }, "give it the option Standbys"},
		"pooled Redis": {func(w *sim.World) { services.PgBouncer(w, "pool", services.Redis(w, "db")) },
			"PgBouncer needs a server of PostgreSQL"},
		"no replica": {func(w *sim.World) { services.Redis(w, "db").Promote() },
			"node db can't be promoted: it is no replica"},
		"other kind": {func(w *sim.World) { services.Postgres(w, "db", services.ReplicaOf(services.Redis(w, "cache"))) },
			"its primary cache is another kind of server"},
	} {
		t.Run(name, func(t *testing.T) {
			if os.Getenv("TERRELLA_ROLE") != "" {
				sim.Config{Runs: 1}.Test(t, c.world)
			} else if out := inProcess(t); !strings.Contains(out, c.want) || !strings.Contains(out, "--- FAIL") {
				t.Errorf("want a failure with %q, got\n%s", c.want, out)
			}
		})
	}
}

// A world is the same whether it has to run initdb, finds its result, or finds that damaged.
func TestCacheLeavesNoMark(t *testing.T) {
	needPostgres(t)
	if os.Getenv("TERRELLA_ROLE") != "" {
		sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
			w.Log(once(services.Postgres(w, "db"), "select system_identifier from pg_control_system()"))
		})
		return
	}
	if testing.Short() {
		t.Skip("long: runs initdb twice")
	}
	dir := t.TempDir()
	hashes := func() string {
		out := inProcess(t, "XDG_CACHE_HOME="+dir)
		_, rest, ok := strings.Cut(out, "schedule hash")
		if !ok {
			t.Fatal(out)
		}
		line, _, _ := strings.Cut(rest, "\n")
		return line
	}
	made, found := hashes(), hashes()
	files, _ := filepath.Glob(filepath.Join(dir, "terrella", "servers", "*", "*"))
	if len(files) != 3 { // the server's version, the result of initdb, and that of the setup
		t.Fatalf("the cache has %v", files)
	}
	whole := make(map[string]string)
	for _, name := range files {
		if data, _ := os.ReadFile(name); len(data) > 1<<20 { // a data directory
			whole[name] = string(data)
			data[len(data)/2] ^= 1
			os.WriteFile(name, data, 0o644)
		}
	}
	if mended := hashes(); found != made || mended != made || len(whole) != 2 {
		t.Errorf("with %d data directories, the hashes are\n%s\n%s\n%s", len(whole), made, found, mended)
	}
	for name, want := range whole {
		if again, _ := os.ReadFile(name); string(again) != want {
			t.Errorf("%s is not made again as it was", name)
		}
	}
}
