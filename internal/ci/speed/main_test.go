package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestResume(t *testing.T) {
	runs := 0
	run := func(string) (map[string]float64, error) {
		if runs++; runs == 2 {
			return nil, errors.New("interrupted")
		}
		return metrics("BenchmarkStart-2  11  1250 worlds-ms  2.04 worlds/plain"), nil
	}
	chosen := []measurement{
		{rows: []row{{"worlds-ms", "first", milliseconds}}, run: run},
		{rows: []row{{"worlds/plain", "second", ratio}}, run: run},
	}
	name := filepath.Join(t.TempDir(), "rows")
	if err := measure(chosen, name); err == nil {
		t.Fatal("the interrupted run reports no error")
	}
	err := measure(chosen, name)
	if text, _ := os.ReadFile(name); string(text) != "| first | 1.25 s |\n| second | 2.04× |\n" || runs != 3 {
		t.Errorf("got %q, %v after %d runs; want each row once, after 3", text, err, runs)
	}

	if err := os.WriteFile(name, []byte("| first | 2.04 | 1.3 |\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	if err := measure(chosen, name); err == nil || !strings.Contains(err.Error(), "earlier version") {
		t.Errorf("got %v; want the rows with three columns to be refused", err)
	}
}

func TestGrowingCostFailsTheComparison(t *testing.T) {
	for now, fails := range map[float64]bool{1: false, 2.2: false, 3: true} {
		values := map[string][]float64{"earlier": {2, 9, 2}, ".": {now, now, 9}} // each has one disturbed round
		m := measurement{rows: []row{{"cost", "a call", ratio}}, guarded: "cost", rounds: 3}
		m.run = func(tree string) (map[string]float64, error) {
			next := values[tree][0]
			values[tree] = values[tree][1:]
			return map[string]float64{"cost": next}, nil
		}
		var out strings.Builder
		err := m.compare(&out, "earlier")
		if (err != nil) != fails || !strings.HasPrefix(out.String(), "| a call | 2× | "+ratio(now)) {
			t.Errorf("a cost of %v gives %q and the error %v", now, &out, err)
		}
	}
}
