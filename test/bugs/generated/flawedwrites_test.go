package generated

import (
	"crypto/rand"
	"sync/atomic"
)

// The methods in this file replace service.storeCorrectly. Each has one flaw.

// storeInTwoTransactions does the first part of a write together with the check and the insert, and the second part in
// another transaction.
func (s *service) storeInTwoTransactions(w *write, in input, first, second func(*tables, *record)) (result, error) {
	stored, err := s.transact(func(t *tables) result {
		if checked := w.check(t, in); checked.isFinal() {
			return checked
		}
		r := w.insert(t, in)
		first(t, r)
		return result{id: r.ID}
	})
	if err != nil || stored.isFinal() {
		return stored, err
	}
	return stored, s.db.exec(func(t *tables) { second(t, t.record(w.table, stored.id)) })
}

func (s *service) updateSeparately(w *write, in input) (result, error) {
	update := func(t *tables, r *record) { w.update(t, in, r) }
	return s.storeInTwoTransactions(w, in, w.enqueue, update)
}

func (s *service) enqueueSeparately(w *write, in input) (result, error) {
	update := func(t *tables, r *record) { w.update(t, in, r) }
	return s.storeInTwoTransactions(w, in, update, w.enqueue)
}

func (s *service) swallowError(w *write, in input) (result, error) {
	stored, _ := s.storeCorrectly(w, in)
	return stored, nil
}

func (s *service) refuseAfterError(w *write, in input) (result, error) {
	stored, err := s.storeCorrectly(w, in)
	if err != nil {
		return result{refused: true}, nil
	}
	return stored, nil
}

func (s *service) respondBeforeWrite(w *write, in input) (result, error) {
	go s.storeCorrectly(w, in)
	return result{}, nil
}

func (s *service) retryWithoutKey(w *write, in input) (result, error) {
	in.key = ""
	return s.storeCorrectly(w, in)
}

func (s *service) ignoreClientKey(w *write, in input) (result, error) {
	in.key = rand.Text()
	return s.storeCorrectly(w, in)
}

// updateOnEachAttempt inserts the record only once, but repeats the update.
func (s *service) updateOnEachAttempt(w *write, in input) (result, error) {
	return s.transact(func(t *tables) result {
		stored := w.checkAndApply(t, in)
		if stored.replayed {
			w.update(t, in, t.record(w.table, stored.id))
		}
		return stored
	})
}

// readThenWrite updates copies of the rows that it has read in an earlier transaction.
func (s *service) readThenWrite(w *write, in input) (result, error) {
	type copies struct {
		account account
		product product
	}
	read, err := query(s.db, func(t *tables) copies { return copies{*t.account(), *t.product()} })
	if err != nil {
		return result{}, err
	}
	return s.transact(func(t *tables) result {
		if checked := w.check(t, in); checked.isFinal() {
			return checked
		}
		*t.account() = read.account
		*t.product() = read.product
		return w.apply(t, in)
	})
}

// checkThenAct does not notice if the write has stopped being allowed since its check.
func (s *service) checkThenAct(w *write, in input) (result, error) {
	checked, err := query(s.db, func(t *tables) result { return w.check(t, in) })
	if err != nil || checked.isFinal() {
		return checked, err
	}
	return s.transact(func(t *tables) result {
		if again := w.check(t, in); again.replayed {
			return again
		}
		return w.apply(t, in)
	})
}

// swapLinesOnRetry gives each line the quantity of the other if the first attempt has lost its response.
func (s *service) swapLinesOnRetry(w *write, in input) (result, error) {
	var attempts atomic.Int32
	return s.transact(func(t *tables) result {
		stored := w.checkAndApply(t, in)
		if attempts.Add(1) == 2 && !stored.refused {
			lines := t.record(w.table, stored.id).Lines
			lines[0].Quantity, lines[1].Quantity = lines[1].Quantity, lines[0].Quantity
		}
		return stored
	})
}

// respondWithLatest keeps its result in a variable of all handlers, while it makes one more call.
func (s *service) respondWithLatest(w *write, in input) (result, error) {
	stored, err := s.storeCorrectly(w, in)
	if err != nil {
		return stored, err
	}
	s.latest.Store(&stored)
	s.db.exec(func(*tables) {})
	return *s.latest.Load(), nil
}
