package effects

import (
	"crypto/rand"
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

const forEver = 1000 * time.Hour

func TestResponseBeforeTheWrite(t *testing.T) {
	shop{order: func(db *database, key string) error {
		go db.retry(func(d *data) { d.place(key) })
		return nil
	}}.test(t, `^lost effect: .*although the server has accepted POST /orders`)
}

func TestRetryOfATransactionThatHasWorked(t *testing.T) {
	shop{order: func(db *database, key string) error {
		return db.retry(func(d *data) { d.add(key) })
	}}.test(t, `^duplicated effect: State.stock is 96, but 98 in any serial order`)
}

func TestIdempotencyKeyThatIsIgnored(t *testing.T) {
	s := shop{order: func(db *database, key string) error { return db.do(func(d *data) { d.add(key) }) }}
	s.test(t, "")
	s.requests = []string{"POST /orders/$value\nIdempotency-Key: $value"}
	s.test(t, `^duplicated effect: `)
}

// The request has no key, but has one effect when it is repeated without faults.
func TestCheckThenInsert(t *testing.T) {
	shop{requests: []string{"POST /orders/first"}, order: func(db *database, key string) error {
		var exists bool
		if err := db.do(func(d *data) { exists = len(d.Orders) > 0 }); err != nil || exists {
			return err
		}
		return db.do(func(d *data) { d.add(key) })
	}}.test(t, `^duplicated effect: `)
}

// The data is right for an hour, until the lease of a worker that has died runs out.
func TestDuplicateThatComesLate(t *testing.T) {
	shop{ignore: []string{"orders.status", "shipments"}, work: leasing(time.Hour, func(db *database, o *order) {
		if charge(rand.Text()) == nil {
			ship(db, o)
		}
	})}.test(t, `^duplicated effect: POST pay.example/v1/charges has a row with amount=30 more often`)
}

func TestLeaseThatNeverEnds(t *testing.T) {
	long(t)
	s := shop{work: leasing(forEver, ship)}
	s.test(t, `^partial effect: orders.status is placed .*, but shipped in any serial order`)
	s.accept = "partial effect"
	s.test(t, "")
}

// The worker has done all of its work when it stops, so only a further request shows the bug.
func TestWorkerThatStopsAfterItsWork(t *testing.T) {
	shop{work: leasing(time.Second, func(db *database, o *order) {
		ship(db, o)
		if db.do(func(*data) {}) != nil {
			time.Sleep(forEver)
		}
	})}.test(t, `^partial effect: orders.status is placed in the row with key=value-3`)
}

func TestErrorThatIsTakenForARefusal(t *testing.T) {
	shop{order: func(db *database, key string) error {
		if db.do(func(d *data) { d.place(key) }) != nil {
			return errRefused
		}
		return nil
	}}.test(t, `^refused but applied: `)
}

func readThenWrite(db *database, key string) error {
	var stock int
	if err := db.do(func(d *data) { stock = d.Stock }); err != nil {
		return err
	}
	return db.do(func(d *data) {
		d.Stock = stock
		d.add(key)
	})
}

func TestLostUpdate(t *testing.T) {
	shop{order: readThenWrite}.test(t, `^no serial order: State.stock is 98, but 96 in any serial order`)
}

func TestAcceptedKindHidesNoOther(t *testing.T) {
	s := shop{order: readThenWrite, work: leasing(forEver, ship), accept: "partial effect"}
	s.test(t, `^no serial order: State.stock`)
}

func TestLastItemSoldTwice(t *testing.T) {
	shop{order: func(db *database, key string) error {
		var sold bool
		if err := db.do(func(d *data) { sold = d.Stock < 100 }); err != nil {
			return err
		}
		if sold {
			return errRefused
		}
		return db.do(func(d *data) { d.add(key) })
	}}.test(t, `^no serial order: State.stock is 96, but 98`)
}

func TestShipmentOfAnotherOrder(t *testing.T) {
	shop{order: func(db *database, key string) error {
		return db.do(func(d *data) { d.add(key) })
	}, work: leasing(time.Second, func(db *database, o *order) {
		db.do(func(d *data) {
			if o.Status == "placed" {
				d.ship(o)
				d.Shipments[len(d.Shipments)-1].Order = d.Orders[len(d.Orders)-1].ID
			}
		})
	})}.test(t, `^no serial order: shipments.order (refers to|is .* in several rows)`)
}

func TestCacheThatIsNeverCleared(t *testing.T) {
	s := shop{cacheFor: time.Hour, requests: []string{"POST /orders/$value", "GET /stock"}}
	s.test(t, `^stale read: stock of GET /stock is 100, but 98 in any serial order`)
}

// A new process may wait that long for a lock of the one that has died. No result of its GET request is stale.
func TestOutageIsNoStaleRead(t *testing.T) {
	s := shop{restartTakes: 30 * time.Minute, requests: []string{"POST /orders/$value", "GET /stock"}}
	s.test(t, `^no recovery: GET /stock still gets no response$`)
}

func TestLockThatIsNeverReleased(t *testing.T) {
	shop{ignore: []string{"audit"}, order: func(db *database, key string) error {
		var locked bool
		if err := db.do(func(d *data) { locked, d.Audit = d.Audit != nil, []string{"locked"} }); err != nil {
			return err
		}
		if locked {
			return errRefused
		}
		return db.do(func(d *data) {
			d.place(key)
			d.Audit = nil
		})
	}}.test(t, `^no recovery: .* a final POST /orders/\$value still fails: 422`)
}

// After an hour the row is gone from the references too.
func TestLostRowThatWouldHaveExpired(t *testing.T) {
	shop{every: time.Hour, work: func(db *database) { db.do(func(d *data) { d.Audit = nil }) },
		order: func(db *database, key string) error {
			if err := db.do(func(d *data) { d.add(key) }); err != nil {
				return err
			}
			return db.do(func(d *data) { d.Audit = append(d.Audit, key) })
		}}.test(t, `^partial effect: audit lacks a row`)
}

// The next order would write the missing row, but that order may never come.
func TestLostRowThatAnotherRequestWouldWrite(t *testing.T) {
	shop{order: func(db *database, key string) error {
		if err := db.do(func(d *data) { d.place(key) }); err != nil {
			return err
		}
		db.do(func(d *data) { d.Audit = []string{"welcome"} })
		return nil
	}}.test(t, `^partial effect: audit lacks a row`)
}

func TestReservationWithoutItsOrder(t *testing.T) {
	shop{order: func(db *database, key string) error {
		if err := db.do(func(d *data) { d.Audit = append(d.Audit, "reserved") }); err != nil {
			return err
		}
		return db.do(func(d *data) { d.Audit = append(d.Audit, d.add(key).Key) })
	}}.test(t, `^partial effect: .*, although the request has had its effect on audit$`)
}

// Workers that poll at the same moment would both get the order, and one would make up for the other.
func TestReplicasThatStartTogether(t *testing.T) {
	shop{replicas: 2, work: func(db *database) {
		var placed []*order
		db.do(func(d *data) {
			placed = slices.DeleteFunc(slices.Clone(d.Orders), func(o *order) bool { return o.Status != "placed" })
		})
		for _, o := range placed {
			time.Sleep(50 * time.Millisecond)
			ship(db, o)
			charge(o.ID)
		}
	}}.test(t, `^partial effect: POST pay.example/v1/charges lacks a row`)
}

// Two orders for one product wait for its lock, so only those for different products can race.
func TestRaceThatNeedsOtherData(t *testing.T) {
	s := shop{requests: []string{"POST /orders/$value?product=0", "POST /orders/$value?product=1"}}
	s.order = readThenWrite
	s.test(t, `^no serial order: State.stock`)
}

// A single reset does no harm here, as with a library that retries.
func TestErrorThatIsDroppedAfterRetries(t *testing.T) {
	shop{order: func(db *database, key string) error {
		for range 3 {
			if db.do(func(d *data) { d.place(key) }) == nil {
				break
			}
		}
		return nil
	}}.test(t, `^lost effect: `)
}

// An outage that outlasts the retries of both calls fails the request, so only a shorter one shows the bug.
func TestErrorThatIsDroppedBeforeAnotherCall(t *testing.T) {
	counting := func(dropsError bool) shop {
		return shop{storm: sim.Storm{Kinds: []string{"resets"}}, order: func(db *database, key string) error {
			patiently := func(transaction func(*data)) (err error) {
				for tries := 1; tries <= 5; tries++ {
					if err = db.do(transaction); err == nil {
						break
					}
					time.Sleep(50 * time.Millisecond)
				}
				return err
			}
			if err := patiently(func(d *data) { d.Counted = 1 }); err != nil && !dropsError {
				return err
			}
			return patiently(func(d *data) { d.place(key) })
		}, accept: "unfinished request"}
	}
	counting(true).test(t, `^partial effect: State.counted is NULL`)
	counting(false).test(t, "")
}
