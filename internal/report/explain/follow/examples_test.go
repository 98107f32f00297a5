package follow

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// recorded returns the failure of an example with its planted bug, as terrella replay --trace has written it.
func recorded(t *testing.T, name string) *trace.Run {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("testdata", name+".trace"))
	if err != nil {
		t.Fatal(err)
	}
	run, err := trace.ReadRun(bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	return run
}

func TestExamples(t *testing.T) {
	for _, c := range []struct {
		name    string
		finding Finding
		parts   []string
	}{
		{"outbox", Lost, []string{"order 13 was last seen on shop.", "the network splits", "sent 13",
			"missing shop → billing POST /invoices main.go:105"}},
		{"events", Lost, []string{"client3-0 was last seen on log.", "missing page ← log GET /events page.go:51"}},
		{"workflow", Duplicated, []string{"colleague29 went from office to store 4 times.", "office restarted",
			"what=badge", "told to stop", "what=badge"}},
		{"retriedcommit", Duplicated, []string{"invoice 10 went from client1 to db twice.",
			"The response from db took"}},
		{"lostlock", Overwritten, []string{"documents (name=report)", "client2 overwrote what client1 had written.",
			"primary is killed"}},
		{"nethttp", Lost, []string{"client1-2-2 went from client1 to server, and was lost there.",
			"server had already responded.", "writes to counters", "the power fails on server"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			run := recorded(t, c.name)
			check(t, failing(run, run.Failure), c.finding, c.parts...)
		})
	}
}

// These messages have only counts.
func TestExamplesThatNameNoValue(t *testing.T) {
	for _, name := range []string{"retries", "lostupdate"} {
		run := recorded(t, name)
		if trail := failing(run, run.Failure); trail != nil {
			t.Errorf("%s: %s", name, trail.Text())
		}
	}
	check(t, Value(recorded(t, "lostupdate"), "ann"), Overwritten, "wallets (owner=ann)")
}

// The shop has logged that two orders are lost. Nothing is claimed of the others.
func TestOnlyLostOrdersAreLost(t *testing.T) {
	run := recorded(t, "outbox")
	for i := range 40 {
		trail := Value(run, fmt.Sprint("order ", i))
		var want Finding
		if i == 13 || i == 14 {
			want = Lost
		}
		if trail.Finding != want || len(trail.Steps) == 0 {
			t.Error(trail.Text())
		}
	}
}

func TestBytesThatAreNotDecoded(t *testing.T) {
	run := recorded(t, "events")
	run.Messages = nil
	check(t, Value(run, "client3-0"), Lost, "last seen on log", "client3 → log POST /parcels/client3-0")
}

// BenchmarkFollow follows a value in runs of several sizes. The time for an event shows how the work grows. The ratio
// is that of terrella replay --follow to terrella replay on a stored trace, which only reads it.
func BenchmarkFollow(b *testing.B) {
	for _, events := range []int{10_000, 100_000, 1_000_000} {
		b.Run(fmt.Sprint(events), func(b *testing.B) {
			var file bytes.Buffer
			if err := invoices(events / 16).Done().WritePacked(&file); err != nil {
				b.Fatal(err)
			}
			var reading, following time.Duration
			for b.Loop() {
				began := time.Now()
				run, err := trace.ReadRun(bytes.NewReader(file.Bytes()))
				if err != nil {
					b.Fatal(err)
				}
				read := time.Now()
				Value(run, "invoice-18")
				reading, following = reading+read.Sub(began), following+time.Since(read)
			}
			b.ReportMetric(float64(following)/float64(b.N*events), "ns/event")
			b.ReportMetric(float64(reading+following)/float64(reading), "×replay")
		})
	}
}
