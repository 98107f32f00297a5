package generated

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"
)

// A worker delivers each message of the outbox at least once. For each message it may charge through the outside API,
// and it issues a receipt. Both effects are idempotent, so neither a second replica nor an expired lease repeats them.

const paymentsURL = "http://pay.example"

// drainOutbox is one round of a worker. It stops at the first error.
func (s *service) drainOutbox() {
	if s.queue.kind == cursorQueue {
		s.deliverBatch()
		return
	}
	for {
		leased, err := query(s.db, s.leaseMessage)
		if err != nil || leased == nil {
			return
		}
		if s.deliver(*leased) != nil {
			return
		}
	}
}

// A delivery is an attempt to handle a message.
type delivery struct {
	message
	takeover bool // an earlier lease of the message has expired
}

// leaseMessage leases the first available message. It returns nil if there is none.
func (s *service) leaseMessage(t *tables) *delivery {
	for _, m := range t.outbox {
		wasLeased := m.LeasedUntil != nil
		expired := wasLeased && m.LeasedUntil.hasPassed() && s.planted.name != endlessLease
		available := !wasLeased || expired
		if available && !m.Done {
			m.LeasedUntil = t.preciseNow().add(s.queue.lease)
			return &delivery{message: *m, takeover: wasLeased}
		}
	}
	return nil
}

// deliverBatch delivers the messages after the cursor, in order.
func (s *service) deliverBatch() {
	batch, err := query(s.db, func(t *tables) (batch []message) {
		for _, m := range t.outbox {
			if m.Position > t.cursor {
				batch = append(batch, *m)
			}
		}
		return batch
	})
	if err != nil {
		return
	}
	for _, m := range batch {
		if s.planted.name == cursorSkipsBatch {
			m.Position = batch[len(batch)-1].Position
		}
		if s.deliver(delivery{message: m}) != nil {
			return
		}
	}
}

func (s *service) deliver(d delivery) error {
	flawedTakeover := d.takeover && s.planted.name == takeoverAcksFirst
	if s.planted.name == ackBeforeWork || flawedTakeover {
		if err := s.db.exec(d.acknowledge); err != nil {
			return err
		}
	}
	if s.queue.charges {
		if err := s.charge(d); err != nil && s.planted.name != swallowedChargeError {
			return err
		}
	}
	if s.planted.name == repeatedReceipt {
		if err := s.db.exec(d.insertReceipt); err != nil {
			return err
		}
	}
	return s.db.exec(func(t *tables) {
		if !d.hasReceipt(t) {
			d.insertReceipt(t)
		}
		d.acknowledge(t)
	})
}

func (d delivery) hasReceipt(t *tables) bool {
	return slices.ContainsFunc(t.receipts, func(receipt *document) bool { return receipt.Record == d.Record })
}

func (d delivery) insertReceipt(t *tables) {
	t.receipts = append(t.receipts, t.newDocument("receipts", d.Record))
}

// acknowledge moves the cursor forward, or marks the message as done. It clears the lease, which would otherwise show
// how late the last attempt was.
func (d delivery) acknowledge(t *tables) {
	if t.design.queue.kind == cursorQueue {
		t.cursor = max(t.cursor, d.Position)
		return
	}
	for _, m := range t.outbox {
		if m.ID == d.ID {
			m.Done = true
			m.LeasedUntil = nil
		}
	}
}

// charge calls the outside API once.
func (s *service) charge(d delivery) error {
	body := fmt.Sprintf(`{"reference": "%v", "amount": 30}`, d.Record)
	url := paymentsURL + "/v1/charges"
	if s.chargesByPath {
		url = fmt.Sprintf("%s/v1/references/%v/charges", paymentsURL, d.Record)
	}
	request, err := http.NewRequest("POST", url, strings.NewReader(body))
	if err != nil {
		return err
	}
	request.Close = true // package http would repeat a request that fails on a reused connection
	if key := s.chargeKey(d); key != "" {
		request.Header.Set("Idempotency-Key", key)
	}
	client := http.Client{Timeout: callTimeout}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	return response.Body.Close()
}

// chargeKey returns the idempotency key of a charge, or "" for none.
func (s *service) chargeKey(d delivery) string {
	switch {
	case s.planted.name == missingChargeKey:
		return ""
	case s.planted.name == takeoverChangesKey && d.takeover:
		return rand.Text()
	}
	return fmt.Sprint(d.ID)
}

// outboxRetention is how long the cleanup job keeps a delivered message.
const outboxRetention = time.Hour

func deleteDeliveredMessages(t *tables) {
	t.outbox = slices.DeleteFunc(t.outbox, func(m *message) bool {
		delivered := m.Done
		if t.design.queue.kind == cursorQueue {
			delivered = m.Position <= t.cursor
		}
		return delivered && m.CreatedAt.add(outboxRetention).hasPassed()
	})
}
