package txn

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"testing"

	"github.com/terrella-go/terrella/internal/base/prng"
)

// histories is how many random histories are judged at each level. 200,000 take some minutes.
func histories(t *testing.T) int {
	text := os.Getenv("TERRELLA_CHECKER_HISTORIES")
	if text == "" {
		return 3000
	}
	n, err := strconv.Atoi(text)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// random makes a small history: a store keeps transactions apart badly, and some answers are
// changed.
func random(seed uint64) []Record {
	r := prng.Seed(seed).Name("txn").Stream()
	lists := r.Chance(1, 2)
	how := []isolation{serial, snapshots, committed, dirty}[r.IntN(4)]
	history := workload(how, lists, 1+r.IntN(4), 1+r.IntN(3), 1+r.IntN(5), r)
	if r.Chance(1, 3) {
		return history
	}
	for range 1 + r.IntN(2) { // another answer, from what was written
		txn := history[r.IntN(len(history))].Txn
		if len(txn) == 0 {
			continue
		}
		o := &txn[r.IntN(len(txn))]
		if o.Kind != Read {
			continue
		}
		var values []int
		for _, w := range history {
			for _, p := range w.Txn {
				if p.Kind != Read && p.Key == o.Key {
					values = append(values, p.Value)
				}
			}
		}
		r.Shuffle(len(values), func(i, j int) { values[i], values[j] = values[j], values[i] })
		values = values[:r.IntN(len(values)+1)]
		o.List, o.Value, o.Found = nil, 0, false
		if lists {
			o.List = values
		} else if len(values) > 0 {
			o.Value, o.Found = values[0], true
		}
	}
	return history
}

// TestAgreesWithBruteForce compares the verdicts on small histories with those of a search over all
// orders.
func TestAgreesWithBruteForce(t *testing.T) {
	for _, level := range levels {
		t.Run(string(level), func(t *testing.T) {
			t.Parallel()
			n, illegal, explained := histories(t), 0, 0
			for seed := range uint64(n) {
				history := random(seed)
				want := met(history, level)
				got, err := Check(history, level)
				if err != nil {
					t.Fatalf("history %d: %v", seed, err)
				}
				if got.Undecided || (got.Breaks == "") != want {
					t.Fatalf("history %d: met is %v, want %v\n%s\n%s",
						seed, got.Breaks == "", want, got, dump(history))
				}
				if want {
					continue
				}
				illegal++
				i := slices.Index(levels, got.Breaks)
				if i > 0 && !met(history, levels[i-1]) || met(history, got.Breaks) {
					t.Fatalf("history %d does not break %s first\n%s\n%s",
						seed, got.Breaks, got, dump(history))
				}
				if got.Anomalies[0].breaks != got.Breaks {
					t.Fatalf("history %d: the anomaly breaks %s\n%s\n%s",
						seed, got.Anomalies[0].breaks, got, dump(history))
				}
				if got.Anomalies[0].Class != classNoOrder {
					explained++
				}
			}
			t.Logf("%d histories, %d illegal, %d of them with an anomaly that has a name",
				n, illegal, explained)
			if illegal < n/50 || illegal > n*49/50 {
				t.Error("too lopsided to show anything")
			}
		})
	}
}

func dump(history []Record) string {
	s := ""
	for _, r := range history {
		s += fmt.Sprintf("T%d client %d [%d, %d] outcome %d %v\n",
			r.ID, r.Client, r.Begin, r.End, r.Outcome, r.Txn)
	}
	return s
}
