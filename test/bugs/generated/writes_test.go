package generated

// A write is a kind of request. It inserts a record, and updates other rows.
//
// No write reads or changes a column that a worker or a job changes. So the final data does not depend on how late the
// background work is done.
type write struct {
	table string
	// allowed reports whether the write may be done. If allowed is nil, the write is never refused.
	allowed func(t *tables, in input) bool
	update  func(t *tables, in input, r *record)
}

// An input holds the parameters of a request.
type input struct {
	Note  string `json:"note"`
	Order string `json:"order"`

	key string // the idempotency key, or ""
}

const (
	withdrawalAmount = 80
	itemsPerOrder    = 2
)

var (
	order = &write{
		table:  "orders",
		update: func(t *tables, _ input, _ *record) { t.product().Stock -= itemsPerOrder },
	}
	// A refund needs the response to an order.
	refund = &write{
		table: "refunds",
		allowed: func(t *tables, in input) bool {
			original := t.record("orders", in.Order)
			return original != nil && !original.Refunded
		},
		update: func(t *tables, in input, r *record) {
			original := t.record("orders", in.Order)
			original.Refunded = true
			r.Order = original.ID
			t.product().Stock += itemsPerOrder
		},
	}
	deposit = &write{
		table:  "deposits",
		update: func(t *tables, _ input, _ *record) { t.account().Balance += 7 },
	}
	withdrawal = &write{
		table:   "withdrawals",
		allowed: func(t *tables, _ input) bool { return t.account().Balance >= withdrawalAmount },
		update:  func(t *tables, _ input, _ *record) { t.account().Balance -= withdrawalAmount },
	}
	renewal = &write{
		table:  "renewals",
		update: func(t *tables, _ input, _ *record) { t.account().PaidUntil = t.account().PaidUntil.add(30 * day) },
	}
	pick = &write{
		table:  "picks",
		update: func(t *tables, _ input, _ *record) { t.account().CartItems++ },
	}
	// A checkout needs only the effect of a pick, which puts an item into the cart.
	checkout = &write{
		table:   "checkouts",
		allowed: func(t *tables, _ input) bool { return t.account().CartItems > 0 },
		update: func(t *tables, _ input, r *record) {
			r.Items = t.account().CartItems
			t.product().Stock -= r.Items
			t.account().CartItems = 0
		},
	}
)

// writeLists has the lists of requests that a service can have.
var writeLists = [][]*write{
	{order}, {deposit}, {withdrawal}, {renewal},
	{order, refund}, {pick, checkout}, {deposit, withdrawal}, {order, renewal},
}

// A result is what a transaction returns for a request.
type result struct {
	id       id
	refused  bool
	replayed bool // an earlier attempt with the same key has done the write
}

// isFinal reports whether the request needs no further work.
func (r result) isFinal() bool { return r.refused || r.replayed }

// check returns a final result if the write is already done or is not allowed.
func (w *write) check(t *tables, in input) result {
	if r := t.recordWithKey(w.table, in.key); r != nil {
		return result{id: r.ID, replayed: true}
	}
	return result{refused: w.allowed != nil && !w.allowed(t, in)}
}

func (w *write) insert(t *tables, in input) *record {
	r := &record{ID: t.newID(w.table), Account: t.account().ID, Key: in.key, Note: in.Note, CreatedAt: t.now()}
	if t.design.hasLines {
		r.Lines = t.newLines()
	}
	if t.design.hasJob() && w == t.design.subject {
		r.Status = "open"
		r.DueAt = t.now().add(t.design.job.dueAfter)
	}
	t.records[w.table] = append(t.records[w.table], r)
	return r
}

// enqueue adds a message about a record to the outbox, if the service has one.
func (w *write) enqueue(t *tables, r *record) {
	if !t.design.hasQueue() {
		return
	}
	m := &message{ID: t.newID("outbox"), Topic: w.table, Record: r.ID, CreatedAt: t.now()}
	if t.design.queue.kind == cursorQueue {
		t.enqueued++
		m.Position = t.enqueued
	}
	t.outbox = append(t.outbox, m)
}

// apply does the write without a check.
func (w *write) apply(t *tables, in input) result {
	r := w.insert(t, in)
	w.update(t, in, r)
	w.enqueue(t, r)
	return result{id: r.ID}
}

// checkAndApply is the correct transaction for a request.
func (w *write) checkAndApply(t *tables, in input) result {
	if checked := w.check(t, in); checked.isFinal() {
		return checked
	}
	return w.apply(t, in)
}
