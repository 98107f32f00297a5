package effects

import (
	"crypto/rand"
	"testing"
	"time"
)

func TestRetries(t *testing.T) {
	shop{requests: []string{"POST /orders/$value\nIdempotency-Key: $value"}, order: func(db *database, key string) error {
		return db.retry(func(d *data) { d.place(key) })
	}}.test(t, "")
}

func TestOutbox(t *testing.T) {
	shop{work: leasing(10*time.Second, func(db *database, o *order) {
		if charge(o.ID) == nil {
			ship(db, o)
		}
	})}.test(t, "")
}

func TestWorkThatIsTwoHoursLate(t *testing.T) {
	long(t)
	shop{work: leasing(2*time.Hour, ship)}.test(t, "")
}

func TestBatches(t *testing.T) {
	long(t)
	shop{every: 30 * time.Second, work: func(db *database) {
		db.do(func(d *data) {
			batch := rand.Text()
			for o := d.lease(0); o != nil; o = d.lease(0) {
				d.ship(o)
				d.Shipments[len(d.Shipments)-1].Batch = batch
			}
		})
	}}.test(t, "")
}

func TestSoftDeletes(t *testing.T) {
	long(t)
	shop{requests: []string{"order = POST /orders/$value", "DELETE /orders/${order.key}", "GET /stock"}}.test(t, "")
}

func TestCacheWithAShortExpiry(t *testing.T) {
	long(t)
	for _, expiry := range []time.Duration{10 * time.Second, 5 * time.Minute} {
		shop{cacheFor: expiry, requests: []string{"POST /orders/$value", "GET /stock"}}.test(t, "")
	}
}

func countAttempt(db *database, o *order) {
	if db.do(func(*data) { o.Attempts++ }) == nil {
		ship(db, o)
	}
}

func TestCounterOfAttempts(t *testing.T) {
	long(t)
	s := shop{work: leasing(10*time.Second, countAttempt)}
	s.under(resets...).test(t, `^no serial order: orders.attempts is 2`)
	s.ignore = []string{"orders.attempts"}
	s.test(t, "")
}

// queued returns a shop whose orders each get a job. Its worker counts an attempt when it takes the job.
func queued(handle func(db *database, j *job)) shop {
	return shop{
		order: func(db *database, key string) error {
			return db.do(func(d *data) {
				d.add(key)
				d.Jobs = append(d.Jobs, &job{Order: key, State: "waiting", number: len(d.Jobs)})
			})
		},
		work: func(db *database) {
			var taken *job
			err := db.do(func(d *data) {
				for _, j := range d.Jobs {
					if taken == nil && j.State == "waiting" && time.Since(j.taken) > 10*time.Second {
						taken, j.taken = j, time.Now()
						j.Attempts++
					}
				}
			})
			if err == nil && taken != nil {
				handle(db, taken)
			}
		},
	}
}

func TestAttemptsOfAJobQueue(t *testing.T) {
	long(t)
	finish := func(db *database, j *job, err error) {
		db.do(func(*data) {
			if err != nil {
				j.Error = err.Error()
			} else {
				j.State = "done"
			}
		})
	}
	queued(func(db *database, j *job) { finish(db, j, charge(j.key())) }).test(t, "")
	withoutKey := queued(func(db *database, j *job) { finish(db, j, charge(rand.Text())) })
	withoutKey.under(resets...).test(t, `^duplicated effect: POST pay`)
	queued(func(db *database, j *job) { // it does the work, but ends in another state
		if finish(db, j, charge(j.key())); j.Attempts > 1 && j.State == "done" {
			db.retry(func(*data) { j.State = "failed" })
		}
	}).under(resets...).test(t, `^partial effect: jobs\.`)
}

// lead renews the row of a leader all the time, and ships the orders in its own name.
func lead(db *database) error {
	for process := rand.Text(); ; time.Sleep(time.Second) {
		db.do(func(d *data) {
			if d.Leaders == nil {
				d.Leaders = []*leadership{{Name: "default"}}
			}
			d.Leaders[0].Process, d.Leaders[0].Renewed = process, time.Now()
			for _, o := range d.Orders {
				if d.ship(o); d.Shipments[len(d.Shipments)-1].Batch == "" {
					d.Shipments[len(d.Shipments)-1].Batch = process
				}
			}
		})
	}
}

func TestTableOfLeases(t *testing.T) {
	long(t)
	shop{leader: lead}.test(t, "")
	s := inSteps(passOn, func(db *database, _ string) error {
		return db.do(func(d *data) { d.Leaders[0].Orders += 3 })
	})
	s.leader = lead
	s.under(resets...).test(t, `^partial effect: leaders.orders is 0`)
}

func TestNoiseComesAfterGraverFindings(t *testing.T) {
	shop{work: leasing(10*time.Second, countAttempt), order: func(db *database, key string) error {
		return db.retry(func(d *data) { d.add(key) })
	}}.test(t, `^duplicated effect: `)
}

// saga cancels an order whose payment fails, and puts so many of its goods back.
func saga(restocked int) shop {
	return shop{work: leasing(10*time.Second, func(db *database, o *order) {
		if post("http://pay.example/v1/orders/"+o.Key, "Idempotency-Key", o.ID) == nil {
			ship(db, o)
			return
		}
		db.do(func(d *data) {
			if o.Status == "placed" {
				o.Status, d.Stock = "cancelled", d.Stock+restocked
			}
		})
	})}
}

func TestSagaThatCompensates(t *testing.T) {
	long(t)
	correct, forgetful := saga(2), saga(0)
	correct.under(resets...).test(t, `^partial effect: `)
	correct.ignore = []string{"orders.status=cancelled"}
	correct.test(t, "")
	forgetful.ignore = correct.ignore
	forgetful.under(resets...).test(t, `^partial effect: `)
}

func TestRepeatsThatAreHarmless(t *testing.T) {
	long(t)
	notify := func(db *database, o *order) {
		if post("http://pay.example/events", "Order", o.ID) == nil {
			ship(db, o)
		}
	}
	s := shop{work: leasing(10*time.Second, notify), ignore: []string{"repeats of POST pay.example/events"}}
	s.test(t, "")
	s.work = leasing(10*time.Second, func(db *database, o *order) {
		ship(db, o)
		notify(db, o)
	})
	s.under(resets...).test(t, `^partial effect: POST pay.example/events lacks a row`)
}

func TestResponseThatIsAhead(t *testing.T) {
	long(t)
	s := shop{work: leasing(10*time.Second, ship), status: func(db *database, key string) (status string) {
		for db.do(func(d *data) { status = d.place(key).Status }) != nil {
			time.Sleep(3 * time.Second)
		}
		return status
	}}
	s.test(t, "")
	s.status = func(db *database, _ string) string {
		if db.do(func(*data) {}) != nil {
			return "cancelled"
		}
		return "placed"
	}
	s.under(resets...).test(t, `^no serial order: status of response .* is cancelled`)
}
