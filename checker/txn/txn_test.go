package txn

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
)

// parse builds a history from lines such as "0: r x [1 2]; a y 3". A number followed by ! aborted;
// followed by ? it has an uncertain outcome. All lines overlap, unless times are given: "0@3-5: …".
func parse(t *testing.T, text string) []Record {
	t.Helper()
	var history []Record
	for _, line := range strings.Split(strings.TrimSpace(text), "\n") {
		head, body, _ := strings.Cut(strings.TrimSpace(line), ": ")
		r := Record{ID: len(history), Client: len(history), Begin: 1, End: 100}
		switch head[len(head)-1] {
		case '!':
			r.Outcome = Aborted
		case '?':
			r.Outcome = Uncertain
		}
		if _, times, ok := strings.Cut(head, "@"); ok {
			if _, err := fmt.Sscanf(times, "%d-%d", &r.Begin, &r.End); err != nil {
				t.Fatal(line, err)
			}
		}
		for _, part := range strings.Split(body, "; ") {
			o := Op{Key: part[2:3], Kind: map[byte]Kind{'r': Read, 'a': Append, 'w': Write}[part[0]]}
			rest := strings.TrimSpace(part[3:])
			if list, ok := strings.CutPrefix(rest, "["); ok {
				for _, f := range strings.Fields(strings.TrimSuffix(list, "]")) {
					v := 0
					fmt.Sscan(f, &v)
					o.List = append(o.List, v)
				}
			} else if rest != "" {
				fmt.Sscan(rest, &o.Value)
				o.Found = o.Kind == Read
			}
			r.Txn = append(r.Txn, o)
		}
		history = append(history, r)
	}
	return history
}

// planted are histories with one thing wrong, and the weakest level that forbids it.
var planted = []struct {
	class  string
	breaks Level
	text   string
}{
	{classDirtyWrite, ReadUncommitted, "0: a x 1; a y 2\n1: a x 3; a y 4\n2: r x [1 3]; r y [4 2]"},
	{classAbortedRead, ReadCommitted, "0!: a x 1\n1: r x [1]"},
	{classAbortedRead, ReadCommitted, "0!: w x 1\n1: r x 1"},
	{classIntermediate, ReadCommitted, "0: a x 1; a x 2\n1: r x [1]\n2: r x [1 2]"},
	{classIntermediate, ReadCommitted, "0: w x 1; w x 2\n1: r x 1"},
	{classCircular, ReadCommitted, "0: a x 1; r y [2]\n1: a y 2; r x [1]"},
	{classCircular, ReadCommitted, "0: w x 1; r y 2\n1: w y 2; r x 1"},
	{classFractured, ReadAtomic, "0: a x 1; a y 2\n1: r x [1]; r y []"},
	{classFractured, ReadAtomic, "0: w x 1; w y 2\n1: r x 1; r y"},
	{classFractured, ReadAtomic, "0?: a x 1; a y 2\n1: r x [1]; r y []"},
	{classFractured, ReadAtomic, "0?: w x 1; w y 2\n1: r x 1; r y"},
	{classFractured, ReadAtomic, "0: a x 1; a y 2\n1: a x 3\n2: r x [1 3]; r y []"},
	{classInternal, ReadAtomic, "0: a x 1; r x []\n1: r x [1]"},
	{classInternal, ReadAtomic, "0: r x [1]; r x []\n1: a x 1"},
	{classInternal, ReadAtomic, "0: r x [1]; a x 1"},
	{classInternal, ReadAtomic, "0: r x 1; w x 1"},
	{classInternal, ReadAtomic, "0: r x [2 1]; a x 1\n1: a x 2"},
	{classReadSkew, SnapshotIsolation, "0: a x 1\n1: r x [1]; a y 2\n2: r x []; r y [2]"},
	{classLostUpdate, SnapshotIsolation, "0: r x []; a x 1\n1: r x []; a x 2\n2: r x [1 2]"},
	{classLostUpdate, SnapshotIsolation, "0: r x; w x 1\n1: r x; w x 2"},
	{classLostUpdate, SnapshotIsolation, "0: a x 1; r x [1]\n1: a x 2; r x [2]"},
	{classLongFork, SnapshotIsolation, "0: a x 1\n1: a y 2\n2: r x [1]; r y []\n3: r x []; r y [2]"},
	{classWriteSkew, Serializable, "0: r x []; a y 1\n1: r y []; a x 2\n2: r x [2]; r y [1]"},
	{classWriteSkew, Serializable, "0: r x; w y 1\n1: r y; w x 2"},
	{classG2, Serializable,
		"0: r x []; a y 1\n1: r y []; a z 2\n2: r z []; a x 3\n3: r x [3]; r y [1]; r z [2]"},
	{classReadSkew, StrictSerializable, "0@1-2: a x 1\n1@3-4: r x []\n2@5-6: r x [1]"},
	{classNoOrder, StrictSerializable, "0@1-2: w x 1\n1@3-4: w x 2\n2@5-6: r x 1"},
	{classNoOrder, StrictSerializable,
		"0@1-2: w x 1\n1@1-2: w x 2\n2@3-4: r x 1\n3@5-6: r x 2\n4@7-8: r x 1"},
	{classIncompatible, ReadUncommitted, "0: a x 1\n1: a x 2\n2: r x [1 2]\n3: r x [2]"},
	{classDuplicate, ReadUncommitted, "0: a x 1\n1: r x [1 1]"},
	{classPhantom, ReadUncommitted, "0: a x 1\n1: r x [1 9]"},
	{classDirtyWrite, ReadUncommitted, "0: r x 2; w x 1\n1: r x 1; w x 2"},
	{classDirtyWrite, ReadUncommitted, "0: w x 1; r x 10; w x 2; w x 3\n1: r x 1; w x 10; r x 3"},
}

func TestPlantedAnomalies(t *testing.T) {
	for _, tt := range planted {
		t.Run(tt.class, func(t *testing.T) {
			for _, level := range levels {
				r, err := Check(parse(t, tt.text), level)
				if err != nil {
					t.Fatal(err)
				}
				want := Level("")
				if within(tt.breaks, level) {
					want = tt.breaks
				}
				if r.Breaks != want || r.Undecided {
					t.Errorf("%q at %s: it breaks %q, want %q\n%s", tt.text, level, r.Breaks, want, r)
				}
				named := slices.ContainsFunc(r.Anomalies, func(a Anomaly) bool {
					return a.Class == tt.class
				})
				if want != "" && !named {
					t.Errorf("%q at %s: want %s\n%s", tt.text, level, tt.class, r)
				}
			}
		})
	}
}

// TestCorrectStores checks that stores meet their levels, and that what they allow beyond is found.
func TestCorrectStores(t *testing.T) {
	for _, tt := range []struct {
		how    isolation
		level  Level
		allows []string // found in some run
	}{
		{serial, StrictSerializable, nil},
		{snapshots, SnapshotIsolation, []string{classWriteSkew}},
		{committed, ReadCommitted, []string{classLostUpdate, classFractured}},
	} {
		for _, lists := range []bool{true, false} {
			t.Run(fmt.Sprintf("%s/lists=%v", tt.level, lists), func(t *testing.T) {
				found := map[string]int{}
				for seed := range uint64(60) {
					history := workload(tt.how, lists, 6, 4, 200, prng.Seed(seed).Stream())
					r, err := Check(history, tt.level)
					if err != nil || r.Breaks != "" || r.Undecided {
						t.Fatalf("seed %d: %v, undecided %v, %s", seed, err, r.Undecided, r)
					}
					if r, _ = Check(history, StrictSerializable); r.Undecided {
						t.Errorf("seed %d: undecided at %s", seed, StrictSerializable)
					}
					for _, a := range r.Anomalies {
						found[a.Class]++
					}
				}
				for _, class := range tt.allows {
					if found[class] == 0 {
						t.Errorf("%s was never found; found %v", class, found)
					}
				}
				t.Logf("above its level: %v", found)
			})
		}
	}
}

func TestMalformed(t *testing.T) {
	for text, want := range map[string]string{
		"0: a x 1\n1: a x 1":   "values of a key must be unique",
		"0: a x 1\n1: w x 2":   "as a register, but it is a list",
		"0: a x 1\n1: r x 1":   "as a register, but it is a list",
		"0: w x 1\n1: r x [1]": "as a register, but it is a list",
	} {
		_, err := Check(parse(t, text), Serializable)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
	if _, err := Check(nil, "best"); err == nil {
		t.Error("an unknown level was accepted")
	}
}

// TestGrowth prints time against length if TERRELLA_CHECKER_GROWTH is set. It always checks the
// verdicts, on short histories.
func TestGrowth(t *testing.T) {
	lengths := []int{1000}
	if os.Getenv("TERRELLA_CHECKER_GROWTH") != "" {
		lengths = []int{1000, 10_000, 100_000, 1_000_000}
	}
	for _, lists := range []bool{true, false} {
		for _, level := range levels[3:] {
			for _, n := range lengths {
				history := workload(serial, lists, 20, 10, n, prng.Seed(1).Stream())
				start := time.Now()
				r, err := Check(history, level)
				if err != nil || r.Breaks != "" || r.Undecided {
					t.Errorf("%d transactions: undecided %v, %v\n%s", n, r.Undecided, err, r)
				}
				t.Logf("%8d transactions, lists %v, %s: %.2f s", n, lists, level, time.Since(start).Seconds())
			}
		}
	}
}
