package measure

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
)

func seedOf(test string, number uint64) plan.Number {
	return plan.Number(prng.Worlds(0, test).Num(number).Uint64())
}

// The subtests share one binary, because linking it takes longest.
func TestWorker(t *testing.T) {
	program, err := Package{Dir: "testdata/worlds"}.Build(filepath.Join(t.TempDir(), "worlds.test"))
	if err != nil {
		t.Fatal(err)
	}
	start := func(t *testing.T, test string, call int) *Worker {
		w := &Worker{Program: program, Test: test, Call: call}
		t.Cleanup(w.Stop)
		return w
	}
	fails := func(o *results.Outcome) bool { return o.Failure != nil }

	t.Run("each call of a test is reached", func(t *testing.T) {
		calls, err := Calls(t.Context(), program, "^TestSecondCallFails$")
		if err != nil || len(calls) != 2 {
			t.Fatalf("got %v, %v; want two calls", calls, err)
		}
		for after, call := range calls {
			f, err := start(t, call.Test, call.Call).FirstFailure(t.Context(), Seeds{Count: 3}, fails)
			if f.After != after || err != nil {
				t.Errorf("call %d: got %+v, %v; want After to be %d", call.Call, f, err, after)
			}
		}
	})
	// Each world of TestFresh uses up its process, in the middle of a batch too.
	for _, test := range []string{"TestSecondCallFails", "TestFresh"} {
		t.Run("no world is skipped or repeated in "+test, func(t *testing.T) {
			var got, want []plan.Number
			for i := range uint64(7) {
				want = append(want, seedOf(test, 100+16*i))
			}
			f, err := start(t, test, 0).FirstFailure(t.Context(), Seeds{100, 16, 50}, func(o *results.Outcome) bool {
				got = append(got, o.Seed)
				return len(got) >= 5
			})
			if f != (Failure{5, want[4]}) || !slices.Equal(got, want) {
				t.Errorf("got %+v, %v after the seeds %v; want the fifth of %v", f, err, got, want)
			}
		})
	}
	t.Run("a crash is an error, and the next world gets a new process", func(t *testing.T) {
		w := start(t, "TestSecondCallFails", 1)
		run := func() error { return w.Run(t.Context(), Seeds{Count: 1}, func(*results.Outcome) {}) }
		if err := run(); err != nil {
			t.Fatal(err)
		}
		w.process.Kill("a planted crash")
		var crash *Crash
		if err := run(); !errors.As(err, &crash) || !strings.Contains(crash.Text, "a planted crash") {
			t.Errorf("got %v; want the crash", err)
		}
		if err := run(); err != nil {
			t.Error(err)
		}
	})
	t.Run("a missing test is neither a pass nor a crash", func(t *testing.T) {
		_, err := start(t, "TestMissing", 0).FirstFailure(t.Context(), Seeds{Count: 1}, fails)
		if crash := new(Crash); err == nil || errors.As(err, &crash) {
			t.Errorf("got %v; want an error that there was no world", err)
		}
	})
	t.Run("an interrupt is no crash", func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		err := start(t, "TestSecondCallFails", 1).Run(ctx, Seeds{Count: 2}, func(*results.Outcome) { cancel() })
		if !errors.Is(err, context.Canceled) {
			t.Errorf("got %v; want the context's error", err)
		}
	})
}

func TestModulePinsItsLibraries(t *testing.T) {
	name := filepath.Join(t.TempDir(), "store_test.go")
	if err := os.WriteFile(name, []byte(Ignore+"package worlds\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	m := Module{Requires: []string{"example.com/store v1.2.3"}}
	if err := m.Add(name); err != nil || string(m.Files["store_test.go"]) != "package worlds\n" {
		t.Errorf("got %q, %v; want the test without its build constraint", m.Files, err)
	}
	for _, want := range []string{`terrella => "/a clone"`, "replace example.com/store => example.com/store v1.2.3"} {
		if text := string(m.goMod("/a clone")); !strings.Contains(text, want) {
			t.Errorf("want %s in\n%s", want, text)
		}
	}
}
