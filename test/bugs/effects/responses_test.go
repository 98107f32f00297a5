package effects

import (
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
)

// sellLast has two orders of the last item both succeed. The second one overwrites the first, so the data is right.
func sellLast(db *database, _ string) error {
	var stock int
	if err := db.do(func(d *data) { stock = d.Stock }); err != nil {
		return err
	}
	if stock < 100 {
		return errRefused
	}
	return db.do(func(d *data) { d.Stock = stock - 2 })
}

func TestTwoSuccessesForOneEffect(t *testing.T) {
	const expect = `^no serial order: POST /orders/\S+ was accepted, but in a serial order it is refused: 422`
	shop{order: sellLast, requests: []string{"POST /orders/last"}}.test(t, expect)
	// With one key, the two are one request. With two keys they are not.
	shop{order: sellLast, requests: []string{"POST /orders/last\nIdempotency-Key: one"}}.test(t, "")
	shop{order: sellLast, requests: []string{"POST /orders/$value\nIdempotency-Key: $value"}}.test(t, expect)
}

// Each of two concurrent requests may see the commit of the other. A request that is alone has no such excuse.
func TestResponseThatHasSeenAnotherCommit(t *testing.T) {
	long(t)
	s := shop{status: func(db *database, _ string) (status string) {
		db.retry(func(d *data) { status = time.Duration(d.Stock).String() })
		return status
	}}
	s.test(t, "")
	s.status = func(db *database, _ string) string {
		var stock int
		db.do(func(d *data) { stock = d.Stock })
		return time.Duration(stock).String()
	}
	s.test(t, `^no serial order: status of response`)
}

func TestErrorWithAStatusOfSuccess(t *testing.T) {
	for _, c := range []struct{ success, failure, expect string }{
		{`{"data": {"placed": true}}`, `{"data": null, "errors": [{"message": "x"}]}`, ""},
		{`{"ok": true}`, `{"ok": false}`, ""},
		{`{"code": 0}`, `{"code": 7}`, ""},
		{`{"data": {"placed": true}}`, `{"data": {"placed": true}}`, `^lost effect`},
		{`{"data": {"placed": true}}`, ``, `^lost effect|^no serial order`},
		{`{"total": 30, "name": "mug"}`, `{"total": 0, "name": ""}`, `^lost effect|^no serial order`},
	} {
		shop{bodies: []string{c.success, c.failure}, storm: sim.Storm{Kinds: []string{"resets"}}}.test(t, c.expect)
	}
}

// The order is refused within a minute after another. A fault delays the final request for longer than that.
func TestCooldownThatEndsDuringAFault(t *testing.T) {
	long(t)
	coolingDown := func(d *data) bool {
		return len(d.Orders) > 0 && time.Since(d.Orders[len(d.Orders)-1].Placed) < 40*time.Second
	}
	shop{order: func(db *database, key string) error {
		var refused bool
		err := db.do(func(d *data) {
			if refused = coolingDown(d); !refused {
				d.add(key)
			}
		})
		if refused && err == nil {
			return errRefused
		}
		return err
	}}.test(t, "")
	shop{order: func(db *database, key string) error {
		var refused bool
		if err := db.do(func(d *data) { refused = coolingDown(d) }); err != nil {
			return err
		}
		if refused {
			return errRefused
		}
		return db.do(func(d *data) { d.add(key) })
	}}.test(t, `^no serial order: `)
}

func TestRequestThatARetryCompletes(t *testing.T) {
	long(t)
	chargeAndPlace := func(hidesErrors bool) shop {
		return shop{order: func(db *database, key string) error {
			if err := charge(key); err != nil && !hidesErrors {
				return err
			}
			return db.do(func(d *data) { d.place(key) })
		}}
	}
	correct, flawed := chargeAndPlace(false), chargeAndPlace(true)
	correct.test(t, `^unfinished request: `)
	flawed.test(t, `^partial effect: POST pay.example/v1/charges lacks a row`)
	for _, correct.accept = range []string{"unfinished request", "partial effect"} {
		correct.test(t, "")
	}
	flawed.accept = "unfinished request"
	flawed.test(t, `^partial effect: `)
}

func TestRequestThatNeverWorks(t *testing.T) {
	shop{requests: []string{"POST /orders/$value", "POST /nowhere"}}.test(t, `^failing request: POST /nowhere .*404`)
}

// The second request does nothing until the first has placed an order, and takes nothing from its response.
func TestRequestThatNeedsAnEarlierOne(t *testing.T) {
	shop{requests: []string{"POST /orders/$value", "POST /orders/checkout"}, order: func(db *database, key string) error {
		if key != "checkout" {
			return db.do(func(d *data) { d.place(key) })
		}
		shipWhenOld(0, false)(db)
		return nil
	}}.test(t, `^lost effect: orders.status is placed .* has accepted POST /orders/checkout`)
}

func TestDeclaredActions(t *testing.T) {
	long(t)
	event := func(status string) workload.Action[*workload.HTTP] {
		return workload.Action[*workload.HTTP]{Request: "POST /orders/" + status, Commutes: true}
	}
	events := func(keepsLater bool) shop {
		s := shop{actions: []workload.Action[*workload.HTTP]{event("loaded"), event("delivered")}}
		s.order = func(db *database, status string) error {
			return db.do(func(d *data) {
				if o := d.place("parcel"); o.Status != "delivered" || !keepsLater {
					o.Status = status
				}
			})
		}
		return s
	}
	events(true).test(t, "")
	events(false).test(t, `^order matters: if POST /orders/delivered comes before POST /orders/loaded, orders.status is loaded`)

	s := shop{actions: []workload.Action[*workload.HTTP]{{Request: "POST /orders/$value", Idempotent: true}}}
	s.test(t, "")
	s.order = func(db *database, key string) error { return db.do(func(d *data) { d.add(key) }) }
	s.test(t, `^duplicated effect: `)
}
