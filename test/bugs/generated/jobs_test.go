package generated

import (
	"context"
	"slices"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// every returns a program that sleeps for a period before each round of work.
func every(period time.Duration, work func()) func(context.Context, *sim.Node) error {
	return func(context.Context, *sim.Node) error {
		for {
			time.Sleep(period)
			work()
		}
	}
}

// onTheClock returns a program that works at each multiple of a period, as cron does.
func onTheClock(period time.Duration, work func()) func(context.Context, *sim.Node) error {
	return func(context.Context, *sim.Node) error {
		for {
			time.Sleep(time.Until(time.Now().Truncate(period).Add(period)))
			work()
		}
	}
}

// invoiceDueRecords is one round of the periodic job. The next round makes up for whatever fails.
func (s *service) invoiceDueRecords() {
	due, err := query(s.db, func(t *tables) (due []id) {
		for _, r := range t.records[s.subject.table] {
			if r.Status == "open" && r.DueAt.hasPassed() {
				due = append(due, r.ID)
			}
		}
		return due
	})
	if err != nil {
		return
	}
	for _, recordID := range due {
		if s.invoice(recordID) != nil {
			return
		}
	}
}

func (s *service) invoice(recordID id) error {
	mark := func(t *tables) { t.record(s.subject.table, recordID).Status = "invoiced" }
	insert := func(t *tables) { t.invoices = append(t.invoices, t.newDocument("invoices", recordID)) }
	switch s.planted.name {
	case jobMarksFirst:
		return s.execBoth(mark, insert)
	case jobMarksLast:
		return s.execBoth(insert, mark)
	}
	return s.db.exec(func(t *tables) {
		if t.record(s.subject.table, recordID).Status == "open" {
			mark(t)
			insert(t)
		}
	})
}

func (s *service) execBoth(first, second func(*tables)) error {
	if err := s.db.exec(first); err != nil {
		return err
	}
	return s.db.exec(second)
}

// sendHeartbeat updates the only row of the table, or appends a row if the design keeps a log.
func (s *service) sendHeartbeat() {
	s.db.exec(func(t *tables) {
		if !s.logsHeartbeats {
			t.heartbeats = nil
		}
		t.heartbeats = append(t.heartbeats, &heartbeat{Node: "monitor", SeenAt: t.preciseNow()})
	})
}

// cleanUp deletes expired sessions and old messages.
func (s *service) cleanUp() {
	s.db.exec(func(t *tables) {
		t.sessions = slices.DeleteFunc(t.sessions, func(row *session) bool { return row.ExpiresAt.hasPassed() })
		deleteDeliveredMessages(t)
	})
}
