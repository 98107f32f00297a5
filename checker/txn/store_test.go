package txn

import (
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/base/prng"
)

// An isolation is how a store keeps its transactions apart.
type isolation int

const (
	serial    isolation = iota // a transaction takes effect in one moment
	snapshots                  // reads from a snapshot; the first to commit a key wins
	committed                  // each read sees the latest committed version
	dirty                      // each read sees the latest version
)

// running is a transaction that has begun.
type running struct {
	txn      int
	at       int // its next operation
	snapshot map[string][]int
	began    int // commits before it
	own      map[string][]int
}

// A store holds all versions of each key. Of a register the last one counts.
type store struct {
	how     isolation
	lists   bool
	history []Record
	values  map[string][]int
	changed map[string]int // by key: the last commit that changed it
	commits int
}

// workload runs n transactions of several clients on a store. Lists are appended to, or registers
// written. Now and then a transaction aborts, or its outcome is uncertain.
func workload(how isolation, lists bool, clients, keys, n int, r *prng.Stream) []Record {
	s := &store{how: how, lists: lists, values: map[string][]int{}, changed: map[string]int{}}
	open := make([]*running, clients)
	written := map[string]int{}
	for clock, done := uint64(1), 0; done < n; clock++ {
		c := r.IntN(clients)
		t := open[c]
		switch {
		case t == nil && len(s.history) < n:
			record := Record{ID: len(s.history), Client: c, Begin: clock}
			for range 1 + r.IntN(4) {
				o := Op{Kind: Read, Key: fmt.Sprint("k", len(s.history)/500*keys+r.IntN(keys))}
				if r.Chance(1, 2) {
					written[o.Key]++
					o.Kind, o.Value = Append, written[o.Key]
					if !lists {
						o.Kind = Write
					}
				}
				record.Txn = append(record.Txn, o)
			}
			t = &running{txn: len(s.history), began: s.commits, own: map[string][]int{},
				snapshot: map[string][]int{}}
			for _, o := range record.Txn {
				t.snapshot[o.Key] = s.values[o.Key]
			}
			open[c] = t
			s.history = append(s.history, record)
		case t == nil:
		case how != serial && t.at < len(s.history[t.txn].Txn):
			s.step(t)
		default:
			s.end(t, r)
			s.history[t.txn].End = clock
			open[c] = nil
			done++
		}
	}
	return s.history
}

// step carries out the next operation of a transaction.
func (s *store) step(t *running) {
	o := &s.history[t.txn].Txn[t.at]
	t.at++
	from := s.values[o.Key]
	if s.how == snapshots {
		from = t.snapshot[o.Key]
	}
	switch now := slices.Concat(from, t.own[o.Key]); {
	case o.Kind != Read && s.how == dirty:
		s.values[o.Key] = append(now, o.Value)
	case o.Kind != Read:
		t.own[o.Key] = append(t.own[o.Key], o.Value)
	case s.lists:
		o.List = now
	case len(now) > 0:
		o.Value, o.Found = now[len(now)-1], true
	}
}

// end commits or aborts a transaction.
func (s *store) end(t *running, r *prng.Stream) {
	record := &s.history[t.txn]
	aborts := r.Chance(1, 20)
	for !aborts && t.at < len(record.Txn) {
		s.step(t)
	}
	for key := range t.own {
		aborts = aborts || s.how == snapshots && s.changed[key] > t.began
	}
	if !aborts {
		s.commits++
		for key, own := range t.own {
			s.values[key] = slices.Concat(s.values[key], own) // readers keep what they saw
			s.changed[key] = s.commits
		}
	}
	switch {
	case aborts:
		record.Outcome = Aborted
	case r.Chance(1, 30):
		record.Outcome = Uncertain
	}
	if record.Outcome != Committed {
		for i := range record.Txn {
			if o := &record.Txn[i]; o.Kind == Read {
				o.List, o.Value, o.Found = nil, 0, false
			}
		}
	}
}
