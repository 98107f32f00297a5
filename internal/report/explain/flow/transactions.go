package flow

import (
	"cmp"
	"slices"
	"time"
)

// A Transaction is the requests that a server applies together. A request that stands alone is a transaction too.
type Transaction struct {
	// Statements is never empty, and includes any BEGIN and COMMIT.
	Statements []*Item
	// Explicit is false for a single request and for a pipeline of PostgreSQL, which both commit by themselves.
	Explicit bool
}

// An Outcome says how a transaction has ended, as far as its messages show.
type Outcome string

// These are the outcomes.
const (
	Open       Outcome = "open"     // The server has not been asked to end the transaction.
	InDoubt    Outcome = "in doubt" // The server has received the commit, but has sent no response.
	Committed  Outcome = "committed"
	RolledBack Outcome = "rolled back"
)

// Last returns the latest statement of a transaction.
func (t *Transaction) Last() *Item { return t.Statements[len(t.Statements)-1] }

// Outcome returns how a transaction has ended.
func (t *Transaction) Outcome() Outcome {
	switch last := t.Last(); {
	case !last.Arrived(), last.NeedsCommit(), last.SQL.ToSavepoint:
		return Open
	case last.Failed(), last.isRollback():
		return RolledBack
	case last.Response == nil:
		return InDoubt
	}
	return Committed
}

func (it *Item) isCommit() bool   { return it.Verb == "COMMIT" || it.Verb == "EXEC" }
func (it *Item) isRollback() bool { return it.Verb == "ROLLBACK" || it.Verb == "DISCARD" }

// EndsTransaction reports whether a request is a commit or a rollback.
func (it *Item) EndsTransaction() bool { return it.isCommit() || it.isRollback() }

// NeedsCommit reports whether a request takes effect only when a later statement commits it.
func (it *Item) NeedsCommit() bool {
	return it.Transaction != nil && it.Transaction.Explicit && !it.EndsTransaction()
}

// Pending reports whether a request was neither committed nor rolled back, although it needs a commit.
func (it *Item) Pending() bool { return it.NeedsCommit() && it.Ending == nil }

// Final returns the request whose response tells the client what became of this one: its Ending, or else itself.
func (it *Item) Final() *Item { return cmp.Or(it.Ending, it) }

// VisibleAt returns when other clients could first see a write, as far as the messages show.
func (it *Item) VisibleAt() time.Duration { return cmp.Or(it.Final().Response, it.Final()).At }

func (r *Run) linkTransactions() {
	byNumber := make(map[int]*Transaction)
	for _, it := range r.Items {
		if !it.IsRequest() {
			continue
		}
		number := it.Decoded.Transaction
		if number == 0 || byNumber[number] == nil {
			pipeline := it.Speaks("postgres") && it.Verb != "BEGIN"
			byNumber[number] = &Transaction{Explicit: number != 0 && !pipeline}
			r.Transactions = append(r.Transactions, byNumber[number])
		}
		it.Transaction = byNumber[number]
		it.Transaction.Statements = append(it.Transaction.Statements, it)
	}
	for _, t := range r.Transactions {
		t.linkEndings()
	}
}

func (t *Transaction) linkEndings() {
	for i, it := range t.Statements {
		if t.rollsBackAt(i) {
			undo(t.Statements[:i], it)
		}
	}
	for _, it := range t.Statements {
		if it.Pending() && t.Last().EndsTransaction() {
			it.Ending = t.Last()
		}
	}
}

// rollsBackAt reports whether the statement at an index undoes earlier ones. A commit that fails does so too, unless a
// driver of MongoDB tries it again.
func (t *Transaction) rollsBackAt(i int) bool {
	it, rest := t.Statements[i], t.Statements[i+1:]
	if it.Speaks("mongodb") && len(rest) > 0 && rest[0].Verb == "COMMIT" {
		return false
	}
	return it.Verb == "ROLLBACK" || it.Verb == "COMMIT" && !it.TookEffect()
}

// undo links a rollback to those of the earlier statements that it undoes.
func undo(earlier []*Item, rollback *Item) {
	var cause *Item
	for _, it := range slices.Backward(earlier) {
		if it.Verb == "SAVEPOINT" && rollback.SQL.ToSavepoint {
			return
		}
		if it.Failed() {
			cause = it
		}
		if it.Pending() {
			it.Ending, it.RollbackCause = rollback, cause
		}
	}
}
