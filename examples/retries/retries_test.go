package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/terrella-go/terrella/examples/internal/loopback"
	"github.com/terrella-go/terrella/examples/internal/planted"
	"github.com/terrella-go/terrella/examples/internal/shared"
	"github.com/terrella-go/terrella/sim"
)

// TestRetries: each deposit that was confirmed is booked once, and each that was not at most once.
//
// With RETRIES_BUG=1 the edge draws another key for each try.
func TestRetries(t *testing.T) { sim.Test(t, world(os.Getenv("RETRIES_BUG") != "")) }

// TestFix runs one world of TestRetries on both forms. Only the one with the mistake may fail.
func TestFix(t *testing.T) { planted.Compare(t, "TestRetries", "RETRIES_BUG=1") }

// TestKeyPerTry is TestRetries with the mistake. Its worlds have to find it.
func TestKeyPerTry(t *testing.T) { sim.Config{Planted: true, Runs: 300}.Test(t, world(true)) }

func world(keyPerTry bool) func(*sim.World) {
	return func(w *sim.World) {
		w.Program("leader", main, "-listen=:80", "leader")
		w.Program("edge", main, "-listen=:80", "-leader=http://leader", fmt.Sprint("-key-per-try=", keyPerTry), "edge")
		var begun, confirmed shared.Value[int]
		w.Client(func(ctx context.Context, _ *sim.Node) {
			client := &http.Client{Timeout: 10 * time.Second}
			for ctx.Err() == nil {
				begun.Set(begun.Get() + 1)
				resp, err := client.Post("http://edge/deposits", "", nil)
				if err == nil {
					resp.Body.Close()
				}
				if err == nil && resp.StatusCode == http.StatusOK {
					confirmed.Set(confirmed.Get() + 1)
				}
				time.Sleep(500 * time.Millisecond)
			}
		})
		w.Inject(sim.Storm{})
		w.Run(20 * time.Second)
		w.Heal()
		type answer struct {
			balance int
			err     error
		}
		last := shared.Of(answer{err: errors.New("the leader has not answered yet")})
		w.Node("auditor", func(ctx context.Context, _ *sim.Node) error {
			for ctx.Err() == nil {
				balance, err := ask("http://leader")
				last.Set(answer{balance, err})
				time.Sleep(time.Second)
			}
			return nil
		})
		w.Eventually(time.Minute, "each deposit is booked once", func() error {
			a, begun, confirmed := last.Get(), begun.Get(), confirmed.Get()
			if a.err == nil && (a.balance < confirmed || a.balance > begun) {
				return fmt.Errorf("%d deposits were begun and %d confirmed, and the balance is %d", begun, confirmed, a.balance)
			}
			return a.err
		})
	}
}

func ask(leader string) (balance int, err error) {
	resp, err := (&http.Client{Timeout: 2 * time.Second}).Get(leader + "/balance")
	if err != nil {
		return 0, err
	}
	defer resp.Body.Close()
	_, err = fmt.Fscan(resp.Body, &balance)
	return balance, err
}

// The same programs on this machine's own loopback and in a folder of its own.
func TestForReal(t *testing.T) {
	addresses := loopback.Addresses(t, 2)
	leader, edge := "http://"+addresses[0], "http://"+addresses[1]
	loopback.Start(t, run, "-listen="+addresses[0], "-data="+filepath.Join(t.TempDir(), "deposits"), "leader")
	loopback.Start(t, run, "-listen="+addresses[1], "-leader="+leader, "edge")
	loopback.Await(t, func() bool { return post(t.Context(), edge+"/deposits") == nil })
	if balance, err := ask(leader); err != nil || balance < 1 {
		t.Errorf("the balance is %d, %v", balance, err)
	}
}
