package main

import (
	"errors"
	"io"
	"path/filepath"
	"slices"
	"testing"
)

func TestResumeSkipsOnlyWhatHasPassed(t *testing.T) {
	defer func() { long.on = false }()
	file := filepath.Join(t.TempDir(), "passed")
	all := []step{
		{name: "test sim", run: func(io.Writer) error { return nil }},
		{name: "test", run: func(io.Writer) error { return errors.New("a test has failed") }},
	}
	for i, round := range []struct {
		long bool
		want []string
	}{{false, names(all)}, {false, []string{"test"}}, {true, names(all)}, {true, []string{"test"}}} {
		long.on = round.long
		left, err := resume(io.Discard, all, file)
		if err != nil || !slices.Equal(names(left), round.want) {
			t.Fatalf("round %d has the steps %q and the error %v; want %q", i, names(left), err, round.want)
		}
		for _, s := range left {
			if err := s.run(io.Discard); (err != nil) != (s.name == "test") {
				t.Errorf("%s returns %v", s.name, err)
			}
		}
	}
}
