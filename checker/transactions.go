package checker

import (
	"errors"
	"fmt"
	"math"
	"strings"

	"github.com/terrella-go/terrella/checker/txn"
	"github.com/terrella-go/terrella/internal/world/hooks/checkerclock"
)

// A Txn is a transaction of a history for [CheckTransactions]. As an input it holds what the
// transaction does, as an output also what it read.
type Txn = txn.Txn

// The levels for [CheckTransactions]. Each implies those before it; package txn describes them.
const (
	ReadUncommitted    = txn.ReadUncommitted
	ReadCommitted      = txn.ReadCommitted
	ReadAtomic         = txn.ReadAtomic
	SnapshotIsolation  = txn.SnapshotIsolation
	Serializable       = txn.Serializable
	StrictSerializable = txn.StrictSerializable
)

// CheckTransactions decides whether transactions meet a level of isolation. An operation that
// failed is an aborted transaction. One of unknown outcome counts if somebody saw what it wrote.
func CheckTransactions(ops []Operation[Txn, Txn], level Level) Result {
	defer checkerclock.Checking("the checker of transactions")()
	r := Result{Verdict: Unknown, Model: "transactional store", Level: level, Operations: len(ops)}
	if r.Err = validate(refsTo(ops)); r.Err != nil {
		return r
	}
	history := make([]txn.Record, len(ops))
	for i := range ops {
		o := &ops[i]
		t := txn.Record{ID: o.ID, Client: o.Client, Txn: o.In, Begin: o.Call.Order, End: math.MaxUint64}
		switch o.Outcome {
		case OutcomeOK:
			t.Txn, t.End = o.Out, o.Return.Order
			if problem := unlike(o.In, o.Out); problem != "" {
				r.Err = &HistoryError{Op: o.ID, Problem: problem}
				return r
			}
		case OutcomeFailed:
			t.Outcome = txn.Aborted
		case OutcomeUnknown:
			t.Outcome = txn.Uncertain
		}
		history[i] = t
	}
	found, err := txn.Check(history, level)
	switch {
	case err != nil:
		r.Err = fmt.Errorf("checker: %w", err)
		var bad interface{ TxnID() int }
		if errors.As(err, &bad) {
			r.Err = foreignError{r.Err, &HistoryError{Op: bad.TxnID(), Problem: err.Error()}}
		}
	case found.Undecided:
		r.summary = fmt.Sprintf("Unknown: the search for an order of %d transactions at the level %s "+
			"took too many steps\n  what would help: append to lists instead of writing registers",
			len(ops), level)
	case found.Breaks != "":
		r.Verdict = Illegal
		r.explain = func() *Explanation {
			summary, details, _ := strings.Cut(found.String(), "\n")
			return &Explanation{Summary: summary, Suspects: found.Anomalies[0].Txns, details: details,
				Verdict: Illegal, Class: txnClass(found.Anomalies[0].Class), Model: r.Model, Of: len(ops)}
		}
	default:
		r.Verdict = Ok
		r.summary = fmt.Sprintf("Ok: %d transactions meet the level %s", len(ops), level)
	}
	return r
}

// txnClass returns the class of an explanation for a class of package txn.
func txnClass(class string) Class {
	if class == "fractured read" {
		return "fractured read (G-single)" // the signatures of stored failures have this name
	}
	return Class(class)
}

// unlike says how the output of a transaction differs from its input, other than by what was read.
func unlike(in, out Txn) string {
	if len(in) != len(out) {
		return fmt.Sprintf("has %d operations, but its output %d", len(in), len(out))
	}
	for i := range in {
		if in[i].Kind != out[i].Kind || in[i].Key != out[i].Key ||
			in[i].Kind != txn.Read && in[i].Value != out[i].Value {
			return fmt.Sprintf("was to %v, but its output is %v", in[i], out[i])
		}
	}
	return ""
}
