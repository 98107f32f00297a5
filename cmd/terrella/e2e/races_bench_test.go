package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/txtar"
)

// The service of the benchmark has these handlers and tests for each of its tables. All of them are correct.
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

// writeOffice returns the directory of a service with 24 routes that write.
func writeOffice(b *testing.B) string {
	archive, err := txtar.ParseFile("testdata/office.txtar")
	if err != nil {
		b.Fatal(err)
	}
	dir, additions := b.TempDir(), map[string]string{"api.go": handlersOfTable, "api_test.go": testsOfTable}
	for _, f := range archive.Files {
		for table := range strings.FieldsSeq("accounts comments events invoices members offers quotes shifts") {
			f.Data = fmt.Append(f.Data[:len(f.Data):len(f.Data)], strings.ReplaceAll(additions[f.Name], "TABLE", table))
		}
		if err := os.WriteFile(filepath.Join(dir, f.Name), f.Data, 0o666); err != nil {
			b.Fatal(err)
		}
	}
	return dir
}

// BenchmarkRaces compares the CPU time of terrella races with that of one world for each test. Both are differences
// between two commands, so that neither includes a build.
func BenchmarkRaces(b *testing.B) {
	dir := writeOffice(b)
	cpuOf := func(want, program string, args ...string) time.Duration {
		cmd := exec.Command(program, args...)
		cmd.Dir = dir
		if out, _ := cmd.CombinedOutput(); cmd.ProcessState == nil || !strings.Contains(string(out), want) {
			b.Fatalf("want %q from %v:\n%s", want, args, out)
		}
		return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}
	command := filepath.Join(host.bin, "terrella")
	build := func() time.Duration { return cpuOf("no tests to run", command, "races", "--", "-test.run=none") }
	inWorlds := func(runs int) time.Duration {
		return cpuOf("24 steady", command, "flaky", "--workers=1", "--limit=1h", fmt.Sprint("--runs=", runs))
	}
	cpuOf("", "go", "mod", "tidy")
	build()
	const moreRuns = 4
	var races, once time.Duration
	for b.Loop() {
		races += cpuOf("through 24 routes, and the search checked 24:", command, "races") - build()
		once += (inWorlds(1+moreRuns) - inWorlds(1)) / moreRuns
	}
	b.ReportMetric(float64(races)/float64(once), "x-tests")
	b.ReportMetric(races.Seconds()/float64(b.N), "cpu-s")
	b.ReportMetric(0, "ns/op")
}
