package generated

import (
	cryptorand "crypto/rand"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"time"
)

// tables holds the data of a service. Serial compares what MarshalJSON returns, in the layout of the design.
type tables struct {
	design    *design
	idOffset  int64
	sequences map[string]int64
	shortIDs  map[id]bool // that are in use

	accounts   []*account // requests change only the first
	products   []*product // requests change only the first
	records    map[string][]*record
	outbox     []*message
	enqueued   int // the position of the latest message
	cursor     int // the position of the latest acknowledged message
	receipts   []*document
	invoices   []*document
	sessions   []*session
	logins     []*login
	heartbeats []*heartbeat
}

type account struct {
	ID        id         `json:"id"`
	Name      string     `json:"name"`
	Balance   int        `json:"balance"`
	CartItems int        `json:"cart_items"`
	PaidUntil *timestamp `json:"paid_until"`
}

type product struct {
	ID    id     `json:"id"`
	SKU   string `json:"sku"`
	Stock int    `json:"stock"`
}

// A record is the row that a write request inserts, such as an order.
type record struct {
	ID        id         `json:"id"`
	Account   id         `json:"account_id"`
	Order     id         `json:"order_id,omitempty"`
	Key       string     `json:"key,omitempty"`
	Note      string     `json:"note,omitempty"`
	Items     int        `json:"items,omitempty"`
	Lines     []*line    `json:"lines,omitempty"`
	Refunded  bool       `json:"refunded"`
	Status    string     `json:"status,omitempty"`
	CreatedAt *timestamp `json:"created_at"`
	DueAt     *timestamp `json:"due_at,omitempty"`
}

// A message is a row of the outbox.
type message struct {
	ID          id         `json:"id"`
	Position    int        `json:"position,omitempty"`
	Topic       string     `json:"topic"`
	Record      id         `json:"record_id"`
	Done        bool       `json:"done"`
	CreatedAt   *timestamp `json:"created_at"`
	LeasedUntil *timestamp `json:"leased_until"`
}

// A document is a receipt or an invoice for a record.
type document struct {
	ID       id         `json:"id"`
	Record   id         `json:"record_id"`
	IssuedAt *timestamp `json:"issued_at"`
}

// A login is a session of the test's client, if the service keeps its sessions in the database.
type login struct {
	ID      id     `json:"id"`
	Account id     `json:"account_id"`
	Token   string `json:"token"`
}

// A session is a sample row of no client. The cleanup job deletes it when it has expired.
type session struct {
	ID        id         `json:"id"`
	ExpiresAt *timestamp `json:"expires_at"`
}

type heartbeat struct {
	Node   string     `json:"node"`
	SeenAt *timestamp `json:"seen_at"`
}

// newTables returns the tables with their sample rows.
func newTables(d *design) *tables {
	t := &tables{design: d, idOffset: d.idOffset, sequences: map[string]int64{}, records: map[string][]*record{}}
	t.shortIDs = make(map[id]bool)
	if d.idOffset == randomOffset {
		t.idOffset = rand.Int64N(5_000_000)
	}
	t.addSamples("ann", "mug", d.samples == allRandom)
	if d.samples != fixedSamples {
		for range 3 {
			t.addSamples(cryptorand.Text(), cryptorand.Text(), true)
		}
	}
	if d.cleanupPeriod > 0 {
		for _, lifetime := range []time.Duration{10 * time.Minute, 2 * time.Hour, 2 * day} {
			t.sessions = append(t.sessions, &session{ID: t.newID("sessions"), ExpiresAt: t.preciseNow().add(lifetime)})
		}
	}
	return t
}

// addSamples inserts an account and a product. The balance always covers one withdrawal, but not two.
func (t *tables) addSamples(name, sku string, random bool) {
	a := &account{ID: t.newID("accounts"), Name: name, Balance: withdrawalAmount + 20, PaidUntil: t.now().add(100 * day)}
	p := &product{ID: t.newID("products"), SKU: sku, Stock: 200}
	if random {
		a.Balance += rand.IntN(40)
		a.PaidUntil = a.PaidUntil.add(time.Duration(rand.IntN(200)) * day)
		p.Stock += rand.IntN(500)
	}
	t.accounts = append(t.accounts, a)
	t.products = append(t.products, p)
}

// newID returns an id for a row of a table. A counter begins at a high number that depends on the table's name.
func (t *tables) newID(table string) id {
	switch t.design.ids {
	case randomText:
		return cryptorand.Text()
	case uuids:
		return newUUID()
	}
	for short := t.design.ids.drawShort(); short != nil; short = t.design.ids.drawShort() {
		if !t.shortIDs[short] {
			t.shortIDs[short] = true
			return short
		}
	}
	if t.sequences[table] == 0 {
		for i, letter := range table {
			t.sequences[table] += 100 * int64(i+1) * int64(letter)
		}
	}
	t.sequences[table]++
	return t.idOffset + t.sequences[table]
}

func (t *tables) now() *timestamp { return t.design.times.stamp(time.Now()) }

func (t *tables) preciseNow() *timestamp { return t.design.times.precise().stamp(time.Now()) }

func (t *tables) account() *account { return t.accounts[0] }

func (t *tables) product() *product { return t.products[0] }

// recordWithKey returns the record that an earlier attempt with the same idempotency key has inserted, or nil.
func (t *tables) recordWithKey(table, key string) *record {
	if key == "" {
		return nil
	}
	for _, r := range t.records[table] {
		if r.Key == key {
			return r
		}
	}
	return nil
}

// record returns the record with an id, or nil. An id that is a number may be given as text.
func (t *tables) record(table string, recordID id) *record {
	for _, r := range t.records[table] {
		if fmt.Sprint(r.ID) == fmt.Sprint(recordID) {
			return r
		}
	}
	return nil
}

func (t *tables) newDocument(table string, recordID id) *document {
	return &document{ID: t.newID(table), Record: recordID, IssuedAt: t.now()}
}

// MarshalJSON returns an object with a list of rows for each table.
func (t *tables) MarshalJSON() ([]byte, error) {
	all := map[string]any{
		"accounts":   rows(t.accounts),
		"products":   rows(t.products),
		"outbox":     rows(t.outbox),
		"receipts":   rows(t.receipts),
		"invoices":   rows(t.invoices),
		"sessions":   rows(t.sessions),
		"heartbeats": rows(t.heartbeats),
	}
	for _, w := range t.design.writes {
		all[w.table] = rows(t.records[w.table])
	}
	if t.design.login.storage == inDatabase {
		all["logins"] = rows(t.logins)
	}
	if t.design.queue.kind == cursorQueue {
		all["cursors"] = []map[string]any{{"consumer": "receipts", "position": t.cursor}}
	}
	return json.Marshal(all)
}

// rows returns a table as a slice that is never nil, so an empty table is an empty list in JSON.
func rows[T any](table []T) []T { return append([]T{}, table...) }
