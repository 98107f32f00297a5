package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/examples/internal/loopback"
	"github.com/terrella-go/terrella/examples/internal/planted"
	"github.com/terrella-go/terrella/examples/internal/shared"
	"github.com/terrella-go/terrella/examples/internal/web"
	"github.com/terrella-go/terrella/sim"
)

// TestRetries: each deposit that was confirmed is booked once, and each that was not at most once.
//
// With RETRIES_BUG=1 the edge draws another key for each try.
func TestRetries(t *testing.T) { sim.Test(t, world(os.Getenv("RETRIES_BUG") != "")) }

// TestFix runs one world of TestRetries on both forms. Only the one with the mistake may fail.
func TestFix(t *testing.T) { planted.Compare(t, "TestRetries", "RETRIES_BUG=1") }

// TestKeyPerTry is TestRetries with the mistake. Its worlds have to find it.
func TestKeyPerTry(t *testing.T) {
	sim.Config{Planted: true, Expect: symptom, Runs: 300}.Test(t, world(true))
}

func world(keyPerTry bool) func(*sim.World) {
	return func(w *sim.World) {
		w.Program("leader", main, "-listen=:80", "leader")
		w.Program("edge", main, "-listen=:80", "-leader=http://leader", fmt.Sprint("-key-per-try=", keyPerTry), "edge")
		var confirmed shared.Value[[]bool] // for each deposit that was begun
		w.Client(func(ctx context.Context, _ *sim.Node) {
			for i := 0; ctx.Err() == nil; i++ {
				_, err := web.Ask(ctx, 10*time.Second, http.MethodPost, "http://edge/deposits?note="+note(i), "")
				confirmed.Set(append(confirmed.Get(), err == nil))
				time.Sleep(500 * time.Millisecond)
			}
		})
		w.Inject(sim.Storm{})
		w.Run(20 * time.Second)
		w.Heal()
		result := shared.Of(errors.New("the leader has not answered yet"))
		w.Node("auditor", func(ctx context.Context, _ *sim.Node) error {
			for ctx.Err() == nil {
				result.Set(audit(ctx, "http://leader", confirmed.Get()))
				time.Sleep(time.Second)
			}
			return nil
		})
		w.Eventually(time.Minute, "each deposit is booked once", result.Get)
	}
}

func note(deposit int) string { return fmt.Sprint("deposit-", deposit) }

// audit names a deposit that is on the statement too often, or is missing there.
func audit(ctx context.Context, leader string, confirmed []bool) error {
	statement, err := web.Ask(ctx, 2*time.Second, http.MethodGet, leader+"/statement", "")
	if err != nil {
		return err
	}
	for i, ok := range confirmed {
		if n := strings.Count(statement, strconv.Quote(note(i))); n > 1 || n == 0 && ok {
			return fmt.Errorf("%s is booked %d times", note(i), n)
		}
	}
	return nil
}

// The same programs on this machine's own loopback and in a folder of its own.
func TestForReal(t *testing.T) {
	addresses := loopback.Addresses(t, 2)
	leader, edge := "http://"+addresses[0], "http://"+addresses[1]
	loopback.Start(t, run, "-listen="+addresses[0], "-data="+filepath.Join(t.TempDir(), "deposits"), "leader")
	loopback.Start(t, run, "-listen="+addresses[1], "-leader="+leader, "edge")
	loopback.Await(t, func() bool { return post(t.Context(), edge+"/deposits") == nil })
	if _, err := web.Ask(t.Context(), time.Minute, http.MethodPost, edge+"/deposits?note="+note(0), ""); err != nil {
		t.Fatal(err)
	}
	if err := audit(t.Context(), leader, []bool{true}); err != nil {
		t.Error(err)
	}
}

// symptom is the failure that TestKeyPerTry expects.
const symptom = `^each deposit is booked once: .* is booked ([2-9]|\d\d+) times`
