package mysql

import "github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"

// These errors can undo a whole transaction. Any other undoes only its statement.
const (
	erCheckread       = 1020
	erLockWaitTimeout = 1205
	erLockDeadlock    = 1213
)

// transactions numbers those of a connection. The words of statements are not enough for that, since MySQL also
// begins and ends transactions by itself. So the status in each answer has the last word.
type transactions struct {
	count   int
	open    []*talk.Message // the messages of the open one
	manual  bool            // autocommit is off
	failure uint64          // the code of the last answer's error
}

func (t *transactions) reset() { t.open, t.manual, t.failure = nil, false, 0 }

// join puts a statement and its answer, which may be nil, into the transaction that they belong to.
func (t *transactions) join(st *statement, request, answer *talk.Message, r *result) {
	known := answer != nil && r.code == 0 // an error has no status
	inside := known && r.status&serverStatusInTrans != 0
	mayBeUndone := t.failure == erCheckread || t.failure == erLockWaitTimeout
	switch {
	case st.verb == "ROLLBACK" && st.ends:
	case t.failure == erLockDeadlock, mayBeUndone && known && !inside && !st.ends:
		t.open = nil // a COMMIT after this would succeed, and commit nothing
	case known && (st.begins || !inside && !st.ends):
		// The server has committed by itself, as it does before CREATE TABLE. With their number but without a
		// COMMIT, the statements would look undone.
		for _, m := range t.open {
			m.Transaction = 0
		}
		t.open = nil
	}
	if t.open == nil && !st.ends && (inside || !known && (st.begins || t.manual)) {
		t.count++
		t.open = []*talk.Message{}
	}
	for _, m := range []*talk.Message{request, answer} {
		if m != nil && t.open != nil {
			m.Transaction, t.open = t.count, append(t.open, m)
		}
	}
	if t.failure = r.code; st.ends {
		t.open = nil
	}
	if known {
		t.manual = r.status&serverStatusAutocommit == 0
	}
}
