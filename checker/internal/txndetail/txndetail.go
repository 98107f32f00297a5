// Package txndetail lets package checker see what package txn finds beyond its public results.
package txndetail

// Check is txn.Check for a []txn.Record and a txn.Level, and returns its txn.Result. It also returns
// the anomalies that it came across, whatever level forbids them, gravest first. Package txn sets
// it in an init function.
var Check func(history any, level string) (result any, anomalies []Anomaly, err error)

// An Anomaly is a txn.Anomaly with its details.
type Anomaly struct {
	Class  string
	Breaks string // the weakest level that forbids it
	Txns   []int
	Edges  []Edge // if it is a cycle
	Text   string
}

// An Edge says why one transaction came before another.
type Edge struct {
	From, To   int
	Kind, Text string
	Key        string
	OfRegister bool // the key is a register
}

// An Error says what is wrong with a transaction of a history.
type Error struct {
	Txn  int // its ID
	Text string
}

func (e *Error) Error() string { return e.Text }
