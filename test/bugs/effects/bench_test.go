package effects

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
)

// An office has many handlers, each of which writes two tables of its own.
type office struct {
	db     database
	tables map[string][]string
	flawed []string // the handlers that use no transaction
}

// handlers has a function for each route, so that a change concerns only one of them.
var handlers = []func(o *office, key string) error{
	func(o *office, key string) error { return o.create("accounts", key) },
	func(o *office, key string) error { return o.create("bookings", key) },
	func(o *office, key string) error { return o.create("comments", key) },
	func(o *office, key string) error { return o.create("devices", key) },
	func(o *office, key string) error { return o.create("events", key) },
	func(o *office, key string) error { return o.create("files", key) },
	func(o *office, key string) error { return o.create("groups", key) },
	func(o *office, key string) error { return o.create("holidays", key) },
	func(o *office, key string) error { return o.create("invoices", key) },
	func(o *office, key string) error { return o.create("journals", key) },
	func(o *office, key string) error { return o.create("keys", key) },
	func(o *office, key string) error { return o.create("labels", key) },
	func(o *office, key string) error { return o.create("members", key) },
	func(o *office, key string) error { return o.create("notes", key) },
	func(o *office, key string) error { return o.create("offers", key) },
	func(o *office, key string) error { return o.create("projects", key) },
	func(o *office, key string) error { return o.create("quotes", key) },
	func(o *office, key string) error { return o.create("reviews", key) },
	func(o *office, key string) error { return o.create("shifts", key) },
	func(o *office, key string) error { return o.create("tickets", key) },
}

// create makes two calls in either version. In a transaction, the first has no effect before the second commits it.
func (o *office) create(table, key string) error {
	insert := func(table string) { o.tables[table] = append(o.tables[table], key) }
	isFlawed := slices.Contains(o.flawed, table)
	err := o.db.do(func(*data) {
		if isFlawed {
			insert(table)
		}
	})
	if err != nil {
		return err
	}
	return o.db.do(func(*data) {
		if !isFlawed {
			insert(table)
		}
		insert(table + "_history")
	})
}

// TestOfficeInDirectory is what the benchmarks run.
func TestOfficeInDirectory(t *testing.T) {
	flawed, ok := os.LookupEnv("FLAWED_HANDLERS")
	if !ok {
		t.Skip("the benchmarks run this test in processes of its own")
	}
	sim.Test(t, func(w *sim.World) {
		o := &office{tables: make(map[string][]string), flawed: strings.Fields(flawed)}
		mux, requests := http.NewServeMux(), []string(nil)
		for i, handler := range handlers {
			requests = append(requests, fmt.Sprintf("POST /%d/$value", i))
			mux.HandleFunc(fmt.Sprintf("POST /%d/{key}", i), func(w http.ResponseWriter, r *http.Request) {
				if handler(o, r.PathValue("key")) != nil {
					w.WriteHeader(http.StatusServiceUnavailable)
				}
			})
		}
		w.Node("db", func(context.Context, *sim.Node) error { return http.ListenAndServe(":80", &o.db) }).MarkExternal()
		w.Node("api", func(context.Context, *sim.Node) error { return http.ListenAndServe(":80", mux) })
		state := func(context.Context, *workload.HTTP) (any, error) {
			o.db.mu.Lock()
			defer o.db.mu.Unlock()
			return json.Marshal(o.tables)
		}
		workload.Run(w, workload.System[*workload.HTTP]{Servers: []string{"api"}, Connect: workload.ConnectHTTP},
			workload.Serial[*workload.HTTP]{Requests: requests, State: state})
	})
}

// runOffice returns the CPU time of one run, whose output has to contain some text.
func runOffice(b *testing.B, dir, flawed, want string, flags ...string) time.Duration {
	self, _ := os.Executable() // without it, the command fails
	cmd := exec.Command(self, "-test.run=^TestOfficeInDirectory$", "-test.v", "-sim.dir=none", "-sim.parallel=1")
	cmd.Args = append(cmd.Args, flags...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "FLAWED_HANDLERS="+flawed)
	if out, _ := cmd.CombinedOutput(); !strings.Contains(string(out), want) {
		b.Fatalf("want %q in the output:\n%s", want, out)
	}
	return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
}

// BenchmarkKnownFindings compares the complete sweep of a test that has ten known findings with that of its fixed
// version.
func BenchmarkKnownFindings(b *testing.B) {
	const ten = "accounts comments events groups invoices keys members offers quotes shifts"
	dir := b.TempDir()
	runOffice(b, dir, ten, "which has 10 findings", "-sim.baseline=update")
	var known, fixed time.Duration
	for b.Loop() {
		known += runOffice(b, dir, ten, "and this run met 10", "-sim.sweep")
		fixed += runOffice(b, b.TempDir(), "", "--- PASS", "-sim.sweep")
	}
	b.ReportMetric(float64(known)/float64(fixed), "x-fixed")
	b.ReportMetric(0, "ns/op")
}

// BenchmarkChangedHandler compares the whole report of a bug in the last of twenty handlers, which has changed, with
// the complete sweep.
func BenchmarkChangedHandler(b *testing.B) {
	source, err := os.ReadFile("bench_test.go")
	if err != nil {
		b.Fatal(err)
	}
	dir := b.TempDir()
	save := func(text string) {
		if err := os.WriteFile(filepath.Join(dir, "bench_test.go"), []byte(text), 0o666); err != nil {
			b.Fatal(err)
		}
	}
	save(strings.Replace(string(source), `"tickets"`, `"tasks"`, 1))
	commit := exec.Command("sh", "-c",
		"git init -q && git add . && git -c user.name=a -c user.email=a@example.com commit -qm first")
	commit.Dir = dir
	if out, err := commit.CombinedOutput(); err != nil {
		b.Fatalf("%v\n%s", err, out)
	}
	save(string(source))
	var changed, complete time.Duration
	for b.Loop() {
		changed += runOffice(b, dir, "tickets", "rows missing from tickets_history", "-sim.since=HEAD")
		complete += runOffice(b, dir, "", "--- PASS", "-sim.sweep")
	}
	b.ReportMetric(float64(changed)/float64(complete), "x-sweep")
	b.ReportMetric(0, "ns/op")
}
