package e2e

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"
)

// These tests show that the work which a sweep leaves out changes none of its findings.

var editCount = flag.Int("edits", 8, "how many edits TestCacheGivesTheVerdictOfAFreshRun makes")

// deskEdits can each be made and undone. About half of them plant a bug.
var deskEdits = []struct{ file, old, new string }{
	{"handlers.go", "ignoresErrors = false", "ignoresErrors = true"},
	{"handlers.go", "seatsPerTicket = 1\n", "seatsPerTicket = 300\n"},
	{"handlers.go", "{inTransaction: true}", "{inTransaction: false}"},
	{"handlers.go", "type cents int32", "type cents int8"},
	{"handlers.go", `"a note"`, `"another note"`},
	{"handlers.go", `errors.Join(errors.New("no note"), err)`, `errors.Unwrap(errors.New("no note"))`},
	{"handlers.go", "//go:embed", "// This line moves all later ones.\n//go:embed"},
	{"queries/note.sql", "values ($1, $2)", "values ($1 || random(), $2)"},
	{"migrations/1.sql", "key text unique,", "key text /* not unique */,"},
	{"migrations/1.sql", "invoice int primary key,", "invoice int not null,"},
	{"middleware.go", "http.StatusServiceUnavailable", "http.StatusAccepted"},
	{"job.go", "err != nil {\n\t\treturn\n", "err != nil {\n\t\tprintln()\n"},
	{"job.go", "1500 * time", "1100 * time"},
	{"settings.env", "LOCK_CLAUSE=for update", "LOCK_CLAUSE=limit 1"},
	{"settings.env", "GREETING=hello", "GREETING=dear customer"},
}

var (
	scheduleHash = regexp.MustCompile(`schedule hash \w+`)
	reusedWorlds = regexp.MustCompile(`reused \d+ of \d+`)
)

func TestCacheGivesTheVerdictOfAFreshRun(t *testing.T) {
	if testing.Short() {
		t.Skip("long: sweeps a service with PostgreSQL twice for each edit")
	}
	d, random := ownVersion().newDesk(t), rand.New(rand.NewPCG(1, 2))
	d.sweep()
	isMade := make(map[int]bool)
	var order []int
	verdicts, reuses := make(map[string]bool), 0
	for round := range *editCount {
		if round%len(deskEdits) == 0 {
			order = random.Perm(len(deskEdits))
		}
		i := order[round%len(deskEdits)]
		e := deskEdits[i]
		if isMade[i] = !isMade[i]; !isMade[i] {
			e.old, e.new = e.new, e.old
		}
		d.replace(e.file, e.old, e.new)
		got, printed := d.sweep()
		want, fresh := d.sweep("-count=1")
		if got != want || scheduleHash.FindString(printed) != scheduleHash.FindString(fresh) {
			t.Fatalf("after %q, the cache gives\n%s\n%s\nand a fresh run\n%s\n%s", e, got, printed, want, fresh)
		}
		if verdicts[got] = true; reusedWorlds.MatchString(printed) {
			reuses++
		}
		t.Logf("%q: %d findings; %s", e.new, strings.Count(got, "\nfinding "), reusedWorlds.FindString(printed))
	}
	if len(verdicts) < 2 || reuses == 0 {
		t.Errorf("the edits have led to %d verdicts, and %d runs have reused worlds", len(verdicts), reuses)
	}
}

func TestKilledUpdatesEndAsAWholeOne(t *testing.T) {
	if testing.Short() {
		t.Skip("long: sweeps a service with PostgreSQL")
	}
	d, random := ownVersion().newDesk(t), rand.New(rand.NewPCG(3, 4))
	d.replace("handlers.go", "ignoresErrors = false", "ignoresErrors = true")
	d.replace("settings.env", "=for update", "=limit 1")
	d.sweep("-count=1") // it builds the test
	began := time.Now()
	want, _ := d.sweep("-count=1")
	took := time.Since(began)

	d.must(os.RemoveAll(filepath.Join(d.dir, "e2e/testdata")))
	d.env = append(d.env, "TMPDIR="+t.TempDir()) // a killed process leaves its files
	for range 10 {
		cmd := d.start(d.command, append(updateOfDesk, "-count=1")...)
		cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
		d.must(cmd.Start())
		time.Sleep(time.Duration(random.Float64() * float64(took) * 0.6))
		syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
		cmd.Wait()
	}
	printed, _ := d.run(d.command, append(updateOfDesk, "-count=1")...)
	if got := d.read(baselineOfDesk); got != want || !strings.Contains(want, "\nfinding ") {
		t.Errorf("the updates have left\n%s\nwant\n%s\n%s", got, want, printed)
	}
	t.Log(reusedWorlds.FindString(printed))
}

// Each of these pairs lets a side join only while the other side has not. They look for each other in different ways.
// Neither request races with itself, and they write no common table.
const (
	rivalsSchema = `
create view seen_c as select * from c; create view seen_d as select * from d;
create function count_e() returns bigint language sql as 'select count(*) from e';
create function count_of(name text) returns bigint language plpgsql as
	$$declare n bigint; begin execute 'select count(*) from ' || name into n; return n; end$$;
`
	rivalsSource = `package main

import (
	"context"
	"errors"
	"os"
	"sync"
)

func join(table string, isFree func(context.Context) (bool, error)) handler {
	return func(ctx context.Context, value string) error {
		free, err := isFree(ctx)
		if err != nil || !free {
			return err
		}
		_, err = db.Exec(ctx, "insert into "+table+" values ($1)", value)
		return err
	}
}

func isZero(query string, args ...any) func(context.Context) (bool, error) {
	return func(ctx context.Context) (free bool, err error) {
		return free, db.QueryRow(ctx, "select ("+query+") = 0", args...).Scan(&free)
	}
}

var (
	mu   sync.Mutex
	name string
)

// byMemory leaves its table's name in a variable while it waits for the database.
func byMemory(table string) handler {
	return func(ctx context.Context, value string) error {
		mu.Lock()
		name = table
		mu.Unlock()
		_, err := db.Exec(ctx, "select 1")
		mu.Lock()
		own := name
		mu.Unlock()
		_, failed := db.Exec(ctx, "insert into "+table+" values ($1)", own)
		return errors.Join(err, failed)
	}
}

func init() {
	os.Mkdir("/tmp/scratch", 0o777) // as some libraries do
	routes["POST /a"] = join("a", isZero("select count(*) from b"))
	routes["POST /b"] = join("b", isZero("select count(*) from a"))
	routes["POST /c"] = join("c", isZero("select count(*) from seen_d"))
	routes["POST /d"] = join("d", isZero("select count(*) from seen_c"))
	routes["POST /e"], routes["POST /f"] = join("e", isZero("count_of($1)", "f")), join("f", isZero("count_e()"))
	routes["POST /g"], routes["POST /h"] = byMemory("g"), byMemory("h")
}
`
)

func TestRacesOfRequestsWithoutACommonWrite(t *testing.T) {
	if testing.Short() {
		t.Skip("long: sweeps a service with PostgreSQL")
	}
	d, tables := ownVersion().newDesk(t), strings.Fields("a b c d e f g h")
	schema := ""
	for _, table := range tables {
		schema += fmt.Sprintf("create table %s (value text);\n", table)
	}
	d.write("migrations/2.sql", schema+rivalsSchema)
	d.write("rivals.go", rivalsSource)
	d.listOnly(tables...)
	got, printed := d.sweep("-count=1")
	want, all := d.sweep("-count=1", "-sim.prune=false")
	if got != want {
		t.Errorf("the findings are\n%s\nand without pruning\n%s", got, want)
	}
	for _, pair := range []string{"ab", "cd", "ef", "gh"} {
		race := regexp.MustCompile(`request POST /[` + pair + `].*\n\twith POST /[` + pair + `]`)
		if !race.MatchString(got) {
			t.Errorf("the race of %s is not among the findings:\n%s", pair, got)
		}
	}
	// The dynamic SQL of e conflicts with all 7 others, so 10 of the 28 pairs overlap.
	if !strings.Contains(printed, "the races of 18 pairs of requests without a conflict") {
		t.Errorf("it has not left out the other pairs:\n%s", printed)
	}
	worlds := regexp.MustCompile(`the sweep ran \d+ worlds`)
	t.Logf("%s, and without pruning %s", worlds.FindString(printed), worlds.FindString(all))
}

// Both services copy a rate from its table into memory, where another request uses it.
const (
	ratesSchema = "create table rates as select 'none' as rate; create table bills (rate text); create table taxes (rate text);"
	ratesSource = `package main

import (
	"context"
	"sync/atomic"
	"time"
)

var cached atomic.Pointer[string]

func refresh(ctx context.Context) error {
	rate := new(string)
	err := db.QueryRow(ctx, "select rate from rates").Scan(rate)
	if err == nil {
		db.Exec(ctx, "select 1") // a sweep stalls a request at its calls
		cached.Store(rate)
	}
	return err
}

func setRate(ctx context.Context, value string) error {
	_, err := db.Exec(ctx, "update rates set rate = $1", value)
	return err
}

// The two rows of a bill may get different rates, since a poller refreshes the cache.
func withPoller() {
	cached.Store(new("none"))
	go func() {
		for range time.Tick(500 * time.Millisecond) {
			refresh(context.Background())
		}
	}()
	routes["POST /rates"] = setRate
	routes["POST /bills"] = func(ctx context.Context, _ string) error {
		db.Exec(ctx, "insert into bills values ($1)", *cached.Load())
		_, err := db.Exec(ctx, "insert into taxes values ($1)", *cached.Load())
		return err
	}
}

// A slow refresh may store the old rate after the cache was emptied. Only the next bill shows that.
func withCacheAside() {
	routes["POST /rates"] = func(ctx context.Context, value string) error {
		defer cached.Store(nil)
		return setRate(ctx, value)
	}
	routes["POST /bills"] = func(ctx context.Context, _ string) error {
		if cached.Load() == nil {
			if err := refresh(ctx); err != nil {
				return err
			}
		}
		_, err := db.Exec(ctx, "insert into bills values (coalesce($1, (select rate from rates)))", cached.Load())
		return err
	}
}
`
)

func TestRacesThroughACacheInMemory(t *testing.T) {
	if testing.Short() {
		t.Skip("long: sweeps a service with PostgreSQL")
	}
	for _, setUp := range []string{"withPoller", "withCacheAside"} {
		t.Run(setUp, func(t *testing.T) {
			d := ownVersion().newDesk(t)
			d.write("migrations/2.sql", ratesSchema)
			d.write("rates.go", ratesSource)
			d.replace("main.go", "\tfor pattern", "\t"+setUp+"()\n\tfor pattern")
			d.listOnly("bills", "rates") // the first one is the final request of a race
			race := regexp.MustCompile(`request POST /(rates.*\n\twith POST /bills|bills.*\n\twith POST /rates)`)
			if got, printed := d.sweep("-count=1"); !race.MatchString(got) {
				t.Errorf("the race is not among the findings:\n%s\n%s", got, printed)
			}
		})
	}
}
