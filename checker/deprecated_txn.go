package checker

import (
	"slices"

	"github.com/terrella-go/terrella/checker/internal/txndetail"
	"github.com/terrella-go/terrella/checker/txn"
)

// A Micro is one operation of a transaction.
//
// Deprecated: Use [txn.Op].
type Micro = txn.Op

// A TxnResult is a verdict on transactions.
//
// Deprecated: Use [Result].
type TxnResult = Result

// Transactions fails the test, with the reasons, unless the transactions meet a level of isolation.
//
// Deprecated: Use [CheckTransactions] and [Result.Require].
func Transactions(t T, level Level, h *History[Txn, Txn]) Result {
	t.Helper()
	r := CheckTransactions(h.Operations(), level)
	r.Require(t)
	return r
}

// The classes of anomalies of transactions.
//
// Deprecated: Use the Class of [txn.Anomaly].
const (
	ClassDirtyWrite     Class = "dirty write (G0)"
	ClassAbortedRead    Class = "aborted read (G1a)"
	ClassIntermediate   Class = "intermediate read (G1b)"
	ClassCircular       Class = "circular information flow (G1c)"
	ClassFractured      Class = "fractured read (G-single)"
	ClassLostUpdate     Class = "lost update (G-single)"
	ClassReadSkew       Class = "read skew (G-single)"
	ClassLongFork       Class = "long fork (G-nonadjacent)"
	ClassNonadjacent    Class = "G-nonadjacent"
	ClassWriteSkew      Class = "write skew (G2-item)"
	ClassG2             Class = "G2-item"
	ClassInternal       Class = "internal inconsistency"
	ClassIncompatible   Class = "incompatible order"
	ClassDuplicateWrite Class = "duplicate element"
	ClassCyclicVersions Class = "cyclic versions"
)

// An Anomaly is something that went wrong between transactions.
//
// Deprecated: Use [txn.Anomaly].
type Anomaly struct {
	Class  Class     `json:"class"`           // its name in the literature
	Breaks Level     `json:"breaks"`          // the weakest level that forbids it
	Txns   []int     `json:"txns"`            // IDs of the transactions; of a cycle, in its order
	Edges  []TxnEdge `json:"edges,omitempty"` // if it is a cycle
	Text   string    `json:"text"`            // what happened
}

// A TxnEdge says why one transaction came before another.
//
// Deprecated: The Text of [txn.Anomaly] has a line for each edge.
type TxnEdge struct {
	From int    `json:"from"`
	To   int    `json:"to"`
	Kind string `json:"kind"` // ww, wr, rw, atomic or real time
	Text string `json:"text"`
}

// txnClass returns the constant for a class of package txn.
func txnClass(class string) Class {
	if class == "fractured read" {
		return ClassFractured
	}
	return Class(class)
}

// setAnomalies sets Anomalies and Meets.
func (r *Result) setAnomalies(found []txndetail.Anomaly) {
	for _, f := range found {
		a := Anomaly{Class: txnClass(f.Class), Breaks: Level(f.Breaks), Txns: f.Txns, Text: f.Text}
		for _, e := range f.Edges {
			if e.Kind == "time" {
				e.Kind = "real time"
			}
			a.Edges = append(a.Edges, TxnEdge{e.From, e.To, e.Kind, e.Text})
		}
		r.Anomalies = append(r.Anomalies, a)
		other := func(e txndetail.Edge) bool { return !e.OfRegister || e.Key != f.Edges[0].Key }
		if a.Class == ClassDirtyWrite && !slices.ContainsFunc(f.Edges, other) {
			a.Class = ClassCyclicVersions // each version of one register was made from the next
			r.Anomalies = append(r.Anomalies, a)
		}
	}
	if r.Verdict == Unknown {
		return
	}
	r.Meets = StrictSerializable
	if len(r.Anomalies) > 0 {
		levels := []Level{"", ReadUncommitted, ReadCommitted, ReadAtomic, SnapshotIsolation,
			Serializable, StrictSerializable}
		r.Meets = levels[slices.Index(levels, r.Anomalies[0].Breaks)-1]
	}
}
