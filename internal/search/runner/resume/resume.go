// Package resume keeps the outcomes of a long sweep, so that an interrupted one continues where it has stopped.
//
// A sweep plans its worlds from the outcomes of earlier ones. So it simply begins again, and gets the kept outcome of
// each world that has run before. Those outcomes are in a journal in the user's cache, together with all that the
// process has read. If any of that has changed, or if the journal is damaged, the worlds run.
package resume

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"iter"
	"os"

	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// A Sweep is the part of one sweep that has run. One goroutine at a time may use it.
type Sweep struct {
	entry   cache.Entry
	journal *os.File // is nil once it is closed
	watch   *watch
	kept    map[string]json.RawMessage // by the keys of tasks
	// common has what all outcomes share, and what the journal therefore leaves out.
	common *results.Serial
	reused int
}

// Open returns the sweep of a test in a directory. The key has all that decides its worlds, apart from this program,
// its files and its variables. First is a world of workload.Serial that this process has run.
func Open(dir string, key any, first *pool.Outcome) (*Sweep, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	checksum, err := cache.FileChecksum(program)
	if err != nil {
		return nil, err
	}
	s := &Sweep{watch: newWatch(dir), common: first.Serial}
	// The hashes of a whole world also stand for what only other programs have read.
	s.entry, err = cache.Use("sweeps", hashOf(dir, key, checksum, first.Steps, first.Schedule, first.Events))
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(s.entry.Dir, 0o700); err != nil {
		return nil, err
	}
	s.kept = readJournals(s.entry.Dir, s.watch.holds)
	s.journal, err = os.CreateTemp(s.entry.Dir, "journal")
	return s, err
}

func hashOf(parts ...any) string {
	text, _ := json.Marshal(parts) // they are plain data
	sum := sha256.Sum256(text)
	return fmt.Sprintf("%x", sum[:16])
}

// keyOf leaves out the options that only say where and how often a world runs.
func keyOf(t pool.Task) string {
	t.Verify, t.SharesBeginning, t.References = false, false, ""
	return hashOf(t.Case, t.Options)
}

// Kept returns how many outcomes earlier runs have left.
func (s *Sweep) Kept() int { return len(s.kept) }

// Reused returns how many of them Each has yielded. The sweep may be nil.
func (s *Sweep) Reused() int {
	if s == nil {
		return 0
	}
	return s.reused
}

// Each yields the outcomes of some tasks in their order. It runs only those that have none yet, and keeps theirs.
func (s *Sweep) Each(tasks []pool.Task, run pool.Batch) iter.Seq[*pool.Outcome] {
	keys := make([]string, len(tasks))
	var missing []pool.Task
	for i, t := range tasks {
		if keys[i] = keyOf(t); s.kept[keys[i]] == nil {
			missing = append(missing, t)
		}
	}
	return func(yield func(*pool.Outcome) bool) {
		next := 0
		yieldKept := func() (goOn bool) {
			for ; next < len(tasks) && s.kept[keys[next]] != nil; next++ {
				s.reused++
				if !yield(s.restore(tasks[next], s.kept[keys[next]])) {
					return false
				}
			}
			return true
		}
		if !yieldKept() || missing == nil {
			return
		}
		for o := range run(missing) {
			s.keep(keys[next], o)
			next++
			if !yield(o) || !yieldKept() {
				return
			}
		}
	}
}

func (s *Sweep) restore(t pool.Task, text json.RawMessage) *pool.Outcome {
	var a worker.Answer
	_ = json.Unmarshal(text, &a.Outcome) // this very program has written it, and the journal has checked it
	a.Serial.Scenarios, a.Serial.Comparison = s.common.Scenarios, s.common.Comparison
	return pool.Received(t, &a)
}

// keep adds an outcome to the journal, unless a report may need its world, or more than its inputs have decided it.
func (s *Sweep) keep(key string, o *pool.Outcome) {
	switch {
	case o.BranchDiffered: // earlier branches may be wrong too
		s.Discard()
	case s.journal == nil, o.Serial == nil:
	case o.Failure != nil, o.Divergence != "":
	case o.Escaped, o.Uncontrolled != "":
	default:
		own, serial := o.Outcome, *o.Serial
		serial.Scenarios, serial.Comparison, own.Serial = nil, nil, &serial
		if err := s.write(key, own); err != nil {
			s.Close()
		}
	}
}

func (s *Sweep) write(key string, o results.Outcome) error {
	read, err := s.watch.unrecorded()
	if err != nil {
		return err
	}
	text, err := json.Marshal(o)
	if err != nil {
		return err
	}
	return record{Read: read, Key: key, Outcome: text}.appendTo(s.journal)
}

// Close leaves the journal for the next run. The sweep may be nil.
func (s *Sweep) Close() {
	if s != nil && s.journal != nil {
		s.journal.Close()
		s.journal = nil
		s.entry.Release()
	}
}

// Discard is like Close, but deletes the journals of all runs.
func (s *Sweep) Discard() {
	if s != nil {
		_ = os.RemoveAll(s.entry.Dir) // otherwise the cache trims it
		s.Close()
	}
}
