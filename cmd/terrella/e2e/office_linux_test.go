package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// The service in testdata/office.txtar has these handlers and tests for each of its tables. All of them are correct.
const (
	handlersOfTable = `
func init() {
	Mux.HandleFunc("POST /TABLE", func(w http.ResponseWriter, r *http.Request) {
		write(w, "select count(*) from TABLE", "insert into TABLE (n) values (0)")
	})
	Mux.HandleFunc("PUT /TABLE/1", func(w http.ResponseWriter, r *http.Request) {
		write(w, "select n from TABLE where id = 1 for update", "update TABLE set n = n + 1 where id = 1")
	})
	Mux.HandleFunc("DELETE /TABLE/1", func(w http.ResponseWriter, r *http.Request) {
		write(w, "select n from TABLE where id = 1 for update", "delete from TABLE where id = 1")
	})
	Schema += "create table TABLE (id serial primary key, n int);"
}
`
	testsOfTable = `
func TestCreate_TABLE(t *testing.T) { send(t, "POST /TABLE") }
func TestUpdate_TABLE(t *testing.T) { send(t, "POST /TABLE", "PUT /TABLE/1") }
func TestDelete_TABLE(t *testing.T) { send(t, "POST /TABLE", "PUT /TABLE/1", "DELETE /TABLE/1") }
`
)

const tablesOfOffice = "accounts comments events invoices members offers quotes shifts"

// newOffice returns a service with existing tests, and with three routes that write for each of some tables.
func (v version) newOffice(tb testing.TB, tables string) *desk {
	d := v.copyOf(tb, "testdata/office.txtar")
	for table := range strings.FieldsSeq(tables) {
		d.write("api.go", d.read("api.go")+strings.ReplaceAll(handlersOfTable, "TABLE", table))
		d.write("api_test.go", d.read("api_test.go")+strings.ReplaceAll(testsOfTable, "TABLE", table))
	}
	d.run("go", "mod", "tidy")
	return d
}

// BenchmarkRaces compares the CPU time of terrella races with that of one world for each test. Both are differences
// between two commands, so that neither includes a build.
func BenchmarkRaces(b *testing.B) {
	d := ownVersion().newOffice(b, tablesOfOffice)
	cpuOf := func(want string, args ...string) time.Duration {
		printed, cpu, _ := d.try(d.command, args...)
		if !strings.Contains(printed, want) {
			b.Fatalf("want %q from %v:\n%s", want, args, printed)
		}
		return cpu
	}
	build := func() time.Duration { return cpuOf("no tests to run", "races", "--", "-test.run=none") }
	inWorlds := func(runs int) time.Duration {
		return cpuOf("24 steady", "flaky", "--workers=1", "--limit=1h", fmt.Sprint("--runs=", runs))
	}
	build()
	const moreRuns = 4
	var races, once time.Duration
	for b.Loop() {
		races += cpuOf("through 24 routes, and the search checked 24:", "races", "--", "-test.count=1") - build()
		once += (inWorlds(1+moreRuns) - inWorlds(1)) / moreRuns
	}
	b.ReportMetric(float64(races)/float64(once), "x-tests")
	b.ReportMetric(races.Seconds()/float64(b.N), "cpu-s")
	b.ReportMetric(0, "ns/op")
}

func TestRacesReuseOnlyWhatAnEditLeavesAlone(t *testing.T) {
	if testing.Short() {
		t.Skip("long: searches a service with PostgreSQL three times")
	}
	d := ownVersion().newOffice(t, "events offers")
	first, _ := d.run(d.command, "races")
	second, _ := d.run(d.command, "races")
	if reusedWorlds.MatchString(first) || !reusedWorlds.MatchString(second) {
		t.Errorf("only the second run is to reuse worlds:\n%s\n%s", first, second)
	}
	if strings.Contains(first, "runs from the start") {
		t.Errorf("the worlds have not continued from snapshots:\n%s", first)
	}
	d.replace("api.go", ` for update", "update offers set n = n`, `", "update offers set n = (select max(n) from offers)`)
	third, _, err := d.try(d.command, "races")
	if err == nil || !strings.Contains(third, "Two PUT /offers") || !reusedWorlds.MatchString(third) {
		t.Errorf("after the edit, want the race of PUT and some reused worlds:\n%s", third)
	}
	t.Log(reusedWorlds.FindString(second), "and then", reusedWorlds.FindString(third))
}
