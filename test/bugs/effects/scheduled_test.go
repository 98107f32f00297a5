package effects

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// shipWhenOld returns the work that ships each order once it has some age. Unless it is atomic, it marks all of them in one
// transaction, and adds their shipments in another.
func shipWhenOld(age time.Duration, atomic bool) func(*database) {
	return func(db *database) {
		var marked []*order
		err := db.do(func(d *data) {
			for _, o := range d.Orders {
				if o.Status != "placed" || time.Since(o.Placed) < age {
					continue
				}
				if atomic {
					d.ship(o)
				} else {
					o.Status = "shipped"
					marked = append(marked, o)
				}
			}
		})
		for _, o := range marked {
			if err == nil {
				db.do(func(d *data) { d.Shipments = append(d.Shipments, shipment{Order: o.ID}) })
			}
		}
	}
}

func TestJobThatRunsEachNight(t *testing.T) {
	long(t)
	shop{every: 24 * time.Hour, work: shipWhenOld(0, true)}.test(t, "")
	shop{every: 24 * time.Hour, work: shipWhenOld(0, false)}.test(t, `^partial effect: shipments lacks a row`)
}

// The job works only on the day that the request has stored, so no skip of a fixed length would meet that work.
func TestWorkThatIsDueOnADate(t *testing.T) {
	const term = 50 * 24 * time.Hour
	work := shipWhenOld(term, false)
	shop{every: time.Hour, work: work, order: func(db *database, key string) error {
		return db.do(func(d *data) { d.place(key).Due = time.Now().Add(term).Unix() })
	}}.test(t, `^partial effect: shipments lacks a row`)
}

func TestReplicasThatRunOneJob(t *testing.T) {
	shop{replicas: 2, every: time.Hour, storm: sim.Storm{Kinds: []string{"stall"}}, work: func(db *database) {
		var placed []*order
		db.do(func(d *data) {
			placed = slices.DeleteFunc(slices.Clone(d.Orders), func(o *order) bool { return o.Status != "placed" })
		})
		for _, o := range placed {
			db.do(func(d *data) { o.Status, d.Shipments = "shipped", append(d.Shipments, shipment{Order: o.ID}) })
		}
	}}.test(t, `^duplicated effect: shipments`)
}

func TestRequestThatOvertakesAJob(t *testing.T) {
	s := shop{every: time.Hour, requests: []string{"order = POST /orders/$value", "DELETE /orders/${order.key}"}}
	s.storm = sim.Storm{Kinds: []string{"stall"}}
	s.work = func(db *database) { // it lets orders expire, and puts their goods back
		var open []*order
		db.do(func(d *data) {
			open = slices.DeleteFunc(slices.Clone(d.Orders), func(o *order) bool { return o.Deleted != nil })
		})
		for _, o := range open {
			db.do(func(d *data) {
				now := time.Now()
				o.Deleted, d.Stock = &now, d.Stock+2
			})
		}
	}
	s.test(t, `^(duplicated effect|no serial order): State.stock`)
}

// The job has work without any request. It takes stock, and unless it is careful, it saves an amount that it has read before.
func TestJobThatOverwritesARequest(t *testing.T) {
	stocktaking := func(careful bool) shop {
		return shop{every: 10 * time.Minute, storm: sim.Storm{Kinds: []string{"stall"}}, work: func(db *database) {
			var stock int
			if db.do(func(d *data) { stock = d.Stock }) != nil {
				return
			}
			db.do(func(d *data) {
				d.Counted = time.Now().Unix()
				if !careful {
					d.Stock = stock
				}
			})
		}}
	}
	stocktaking(true).test(t, "")
	stocktaking(false).test(t, `: State.stock is \d+, but \d+ in`)
}

func TestCursorThatSkipsPartOfABatch(t *testing.T) {
	long(t)
	batches := func(skips bool) shop {
		return shop{every: 5 * time.Second, work: func(db *database) {
			var from, to int
			if db.do(func(d *data) { from, to = d.cursor, len(d.Orders) }) != nil {
				return
			}
			for i := from; i < to; i++ {
				next := map[bool]int{true: to, false: i + 1}[skips]
				err := db.do(func(d *data) {
					d.ship(d.Orders[i])
					d.cursor = max(d.cursor, next)
				})
				if err != nil {
					return
				}
			}
		}}
	}
	batches(false).test(t, "")
	batches(true).test(t, `^partial effect: orders.status is placed`)
}

// Only a first fault leads to the job's work, and only a second one shows its bug.
func TestFaultInTheCodeThatRecovers(t *testing.T) {
	shop{every: 5 * time.Second, work: shipWhenOld(10*time.Second, false), order: func(db *database, key string) error {
		err := db.do(func(d *data) { d.place(key) })
		if err == nil {
			db.do(func(d *data) { d.ship(d.place(key)) })
		}
		return err
	}}.test(t, `^partial effect: shipments lacks a row`)
}

// A worker that has started again takes over its own lease. Only then does it mark the order before its usual write.
func TestKillAfterAWriteThatOnlyRecoveryMakes(t *testing.T) {
	work := leasing(10*time.Second, func(db *database, o *order) {
		if o.leases > 1 {
			db.do(func(*data) { o.Status = "shipped" })
		}
		db.do(func(d *data) {
			o.Status = "shipped"
			if own := (shipment{Order: o.ID}); !slices.Contains(d.Shipments, own) {
				d.Shipments = append(d.Shipments, own)
			}
		})
	})
	s := shop{every: 5 * time.Second, work: work, storm: sim.Storm{Kinds: []string{"kill"}}}
	s.test(t, `^partial effect: shipments lacks a row`)
}

// The job first runs between the two requests of a serial order, and so ships more orders if both come at once. The
// serial order catches up a quarter of an hour later.
func TestJobThatIsAheadIsNoDuplicate(t *testing.T) {
	long(t)
	shop{storm: sim.Storm{Kinds: []string{"stall"}}, leader: func(db *database) error {
		for time.Sleep(200 * time.Second); ; time.Sleep(15 * time.Minute) {
			shipWhenOld(0, true)(db)
		}
	}}.test(t, "")
}

// cleaning returns a shop that deletes its orders after some time. Unless it is atomic, their status may get lost.
func cleaning(kept time.Duration, atomic bool) shop {
	return shop{every: time.Minute, ignore: []string{"State.stock"}, work: func(db *database) {
		isOld := func(o *order) bool { return time.Since(o.Placed) > kept }
		db.do(func(d *data) { d.Orders = slices.DeleteFunc(d.Orders, isOld) })
	}, order: func(db *database, key string) error {
		if atomic {
			return db.do(func(d *data) { d.place(key).Status = "paid" })
		}
		err := db.do(func(d *data) { d.place(key) })
		if err == nil {
			db.do(func(d *data) { d.place(key).Status = "paid" })
		}
		return err
	}}
}

func TestCleanupIsNoRepair(t *testing.T) {
	long(t)
	for _, kept := range []time.Duration{4 * time.Minute, time.Hour} {
		cleaning(kept, true).test(t, "")
		cleaning(kept, false).test(t, `^partial effect: orders.status is placed`)
	}
}

// A row of sample data expires, and the job that deletes it may miss a run. But a request must not delete another earlier row.
func TestEarlierRowsThatExpire(t *testing.T) {
	long(t)
	expiring := func(wipes bool) shop {
		s := shop{every: time.Hour, audit: []string{"session", "contract"}, storm: sim.Storm{Kinds: []string{"kill", "resets"}}}
		s.work = func(db *database) { db.do(func(d *data) { d.Audit = slices.DeleteFunc(d.Audit, isSession) }) }
		s.order = func(db *database, key string) error {
			err := db.do(func(d *data) { d.place(key) })
			if err != nil && wipes {
				db.retry(func(d *data) {
					d.Audit = slices.DeleteFunc(d.Audit, func(entry string) bool { return !isSession(entry) })
				})
			}
			return err
		}
		return s
	}
	expiring(false).test(t, "")
	expiring(true).test(t, `audit lacks a row with body=contract`)
}

func isSession(entry string) bool { return entry == "session" }

// The lost row is made by the job's next run, which comes only after the first of the long skips.
func TestJobThatMakesUpForItsLastRun(t *testing.T) {
	shop{every: 10 * time.Minute, work: func(db *database) {
		db.do(func(d *data) { d.Audit = []string{"alive"} })
	}}.test(t, "")
}

// Unless it is careful, a job leaves a lock behind once an order is an hour old. No fault is needed for that.
func TestJobThatBlocksAllRequests(t *testing.T) {
	long(t)
	blocking := func(careful bool) shop {
		return shop{every: 20 * time.Minute, ignore: []string{"audit"}, storm: sim.Storm{Kinds: []string{"stall"}},
			work: func(db *database) {
				db.do(func(d *data) {
					if len(d.Orders) > 0 && time.Since(d.Orders[0].Placed) > time.Hour && !careful {
						d.Audit = []string{"locked"}
					}
				})
			},
			order: func(db *database, key string) error {
				for locked := true; locked; time.Sleep(100 * time.Millisecond) {
					db.do(func(d *data) { locked = d.Audit != nil })
				}
				return db.do(func(d *data) { d.place(key) })
			}}
	}
	blocking(true).test(t, "")
	blocking(false).test(t, `^no recovery: 3 hours after POST /orders/\$value, another such request hangs`)
}

// leader returns a shop with a node that gives up if it could not renew its lease, or after some time in any case.
func leader(life time.Duration) shop {
	return shop{leader: func(db *database) error {
		began := time.Now()
		for renewed := began; time.Since(renewed) < 3*time.Minute && time.Since(began) < life; time.Sleep(20 * time.Second) {
			if db.do(func(*data) {}) == nil {
				renewed = time.Now()
			}
		}
		return errors.New("the lease is lost")
	}}
}

func TestSkippedTimeEndsNoProcess(t *testing.T) {
	leader(forEver).test(t, "")
	leader(4*time.Minute).test(t, `^node leader returned an error: the lease is lost`)
}

// The only trace of the work is a timer, which no reading shows.
func TestDelayedWorkThatAKillLoses(t *testing.T) {
	shop{storm: onlyKills, order: func(db *database, key string) error {
		time.AfterFunc(20*time.Hour, func() { db.retry(func(d *data) { d.ship(d.place(key)) }) })
		return db.retry(func(d *data) { d.place(key) })
	}}.test(t, `^partial effect: `)
}
