package effects

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
)

// TestTallyInDirectory is what the next test runs. Its service counts votes in a file, which it never syncs. With
// TALLY=late it also responds before it writes.
func TestTallyInDirectory(t *testing.T) {
	form := os.Getenv("TALLY")
	if form == "" {
		t.Skip("TestKnownLossByPowerFailureHidesNoLossByRestart runs this one in processes of its own")
	}
	vote := func() error {
		f, err := os.OpenFile("votes", os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
		if err != nil {
			return err
		}
		defer f.Close()
		_, err = f.WriteString("|")
		return err
	}
	sim.Test(t, func(w *sim.World) {
		w.Node("tally", func(context.Context, *sim.Node) error {
			mux := http.NewServeMux()
			mux.HandleFunc("POST /votes", func(rw http.ResponseWriter, _ *http.Request) {
				if form == "late" {
					time.AfterFunc(time.Second, func() { _ = vote() })
				} else if err := vote(); err != nil {
					http.Error(rw, err.Error(), http.StatusInternalServerError)
				}
			})
			mux.HandleFunc("GET /votes", func(rw http.ResponseWriter, _ *http.Request) {
				votes, _ := os.ReadFile("votes") // there are none before the first
				fmt.Fprintf(rw, `{"votes":%d}`, len(votes))
			})
			return http.ListenAndServe(":80", mux)
		})
		workload.Run(w, workload.System[*workload.HTTP]{Servers: []string{"tally:80"}, Connect: workload.ConnectHTTP},
			workload.Serial[*workload.HTTP]{Requests: []string{"POST /votes", "GET /votes"}})
	})
}

func TestKnownLossByPowerFailureHidesNoLossByRestart(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("package net is simulated only on Linux")
	}
	dir := t.TempDir()
	run := func(form string, flags ...string) (string, bool) {
		return runIn(dir, "TestTallyInDirectory", "TALLY="+form, flags...)
	}
	if out, passed := run("unsynced"); passed {
		t.Fatalf("the test passes without a baseline:\n%s", out)
	}
	// That run has saved its failure, which the baseline has to cover too.
	out, passed := run("unsynced", "-sim.baseline=update")
	text, _ := os.ReadFile(filepath.Join(dir, "testdata/sim/TestTallyInDirectory.baseline"))
	if !passed || !strings.Contains(string(text), "needs power failure") {
		t.Fatalf("the baseline is\n%s\n%s", text, out)
	}
	if out, passed := run("unsynced", "-sim.runs=12"); !passed {
		t.Errorf("the sweep and some storms fail in spite of this baseline:\n%s\n%s", text, out)
	}
	if out, passed := run("late"); passed || !strings.Contains(out, "lost effect") {
		t.Errorf("want a lost effect in spite of this baseline:\n%s\n%s", text, out)
	}
}
