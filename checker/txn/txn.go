package txn

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// A Txn is a transaction: its operations, in their order.
type Txn []Op

// An Op is one operation of a transaction. Each value is written or appended at most once to a key,
// so a read shows whose writes it saw.
type Op struct {
	Kind  Kind   `json:"kind"`
	Key   string `json:"key"`
	Value int    `json:"value,omitzero"`
	List  []int  `json:"list,omitempty"` // what a read of a list found
	Found bool   `json:"found,omitzero"` // a read of a register found Value
}

// A Kind names what an operation does. Package checker has more kinds, for other objects.
type Kind string

// The kinds of operations.
const (
	Read   Kind = "read"   // of a register or a list
	Write  Kind = "write"  // of a register
	Append Kind = "append" // to a list
)

// String returns the operation as a call, such as "append(x, 3)".
func (o Op) String() string {
	switch {
	case o.Kind != Read:
		return fmt.Sprintf("%s(%s, %d)", o.Kind, o.Key, o.Value)
	case o.Found:
		return fmt.Sprintf("read(%s) -> %d", o.Key, o.Value)
	}
	return fmt.Sprintf("read(%s) -> %s", o.Key, listText(o.List))
}

// listText returns the text of a list, without the middle of a long one.
func listText(list []int) string {
	const ends = 5
	if len(list) <= 2*ends {
		return fmt.Sprint(list)
	}
	head, tail := fmt.Sprint(list[:ends]), fmt.Sprint(list[len(list)-ends:])
	return fmt.Sprintf("%s … %s (%d values)", head[:len(head)-1], tail[1:], len(list))
}

// An Outcome says whether a transaction took effect.
type Outcome uint8

// The outcomes.
const (
	Committed Outcome = iota
	Aborted           // it did nothing
	Uncertain         // it counts as committed if somebody saw one of its writes
)

// A Record is a transaction and what became of it.
type Record struct {
	ID, Client int
	Txn        Txn // with what was read, if it committed
	Outcome    Outcome
	Begin, End uint64 // moments; equal ones overlap

	whole Txn // what Txn was before a part was left out
}

// A Level is a level of isolation. Package checker has more levels, for single operations.
type Level string

// The levels. Each implies those before it.
const (
	ReadUncommitted    Level = "read uncommitted"    // writes of two transactions do not mix
	ReadCommitted      Level = "read committed"      // only committed values are read
	ReadAtomic         Level = "read atomic"         // all writes of a transaction are seen, or none
	SnapshotIsolation  Level = "snapshot isolation"  // reads are from one moment; no update is lost
	Serializable       Level = "serializable"        // as if one after the other
	StrictSerializable Level = "strict serializable" // and in the order of time
)

var levels = []Level{
	ReadUncommitted, ReadCommitted, ReadAtomic, SnapshotIsolation, Serializable, StrictSerializable,
}

// A Result says whether a history meets a level.
type Result struct {
	Breaks    Level     // the weakest level that the history breaks; empty if it meets the one checked
	Undecided bool      // the search for an order took too many steps
	Anomalies []Anomaly // what is wrong
}

// An Anomaly is something that transactions must not do at the level that a history breaks.
type Anomaly struct {
	Class string // its name in the literature, such as "write skew (G2-item)"
	Txns  []int  // IDs of the transactions
	Text  string // what happened

	breaks Level // the weakest level that forbids it
}

// String returns the anomalies, or nothing.
func (r Result) String() string {
	var b strings.Builder
	for _, a := range r.Anomalies {
		fmt.Fprintf(&b, "%s breaks the level %s\n%s\n", a.Class, a.breaks, a.Text)
	}
	if i := slices.Index(levels, r.Breaks); i > 0 {
		fmt.Fprintf(&b, "the strongest level that the history meets: %s\n", levels[i-1])
	}
	return strings.TrimRight(b.String(), "\n")
}

// Check decides whether a history meets a level. It returns an error if the history is malformed,
// for instance if a value was written twice.
func Check(history []Record, level Level) (Result, error) {
	if !slices.Contains(levels, level) {
		return Result{}, fmt.Errorf("%q is not a level of isolation", level)
	}
	f, err := newFacts(history)
	if err != nil {
		return Result{}, err
	}
	r := Result{Anomalies: append(f.anomalies, f.cycles()...)}
	broken, undecided := r.broken(level), false
	if !broken {
		broken, undecided = f.breaks(level)
	}
	if !broken {
		return Result{Undecided: undecided}, nil
	}
	// Which level does it break first? The anomalies found may not be the gravest.
	for _, r.Breaks = range levels {
		if r.Breaks == level || r.broken(r.Breaks) {
			break
		}
		if broken, _ := f.breaks(r.Breaks); broken {
			break
		}
	}
	if !r.broken(r.Breaks) {
		r.Anomalies = append(r.Anomalies, f.core(r.Breaks))
	}
	r.Anomalies = slices.DeleteFunc(r.Anomalies, func(a Anomaly) bool { return !within(a.breaks, level) })
	slices.SortStableFunc(r.Anomalies, func(a, b Anomaly) int { // the gravest first
		return cmp.Compare(slices.Index(levels, a.breaks), slices.Index(levels, b.breaks))
	})
	return r, nil
}

// within reports whether level a is not above level b.
func within(a, b Level) bool { return slices.Index(levels, a) <= slices.Index(levels, b) }

func (r *Result) broken(level Level) bool {
	return slices.ContainsFunc(r.Anomalies, func(a Anomaly) bool { return within(a.breaks, level) })
}
