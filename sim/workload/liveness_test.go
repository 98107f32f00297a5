package workload_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/checker/txn"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
)

// A gate is asked before each operation that changes something. If it returns an error, the operation is not made.
type gate func(kind, key string, c *conn) error

// gated returns a workload whose functions ask a gate first.
func gated(load workload.Workload[*conn], g gate) workload.Workload[*conn] {
	type ctx = context.Context
	one := func(kind string, f func(ctx, *conn, string) error) func(ctx, *conn, string) error {
		if f == nil {
			return nil
		}
		return func(ctx ctx, c *conn, value string) error {
			return after(g(kind, "", c), func() error { return f(ctx, c, value) })
		}
	}
	two := func(kind string, f func(ctx, *conn, string, string) error) func(ctx, *conn, string, string) error {
		return func(ctx ctx, c *conn, key, value string) error {
			return after(g(kind, key, c), func() error { return f(ctx, c, key, value) })
		}
	}
	switch l := load.(type) {
	case workload.Register[*conn]:
		swap := l.Swap
		l.Write = two("write", l.Write)
		l.Swap = func(ctx ctx, c *conn, key, old, value string) (bool, error) {
			return answerAfter(g("swap", key, c), func() (bool, error) { return swap(ctx, c, key, old, value) })
		}
		return l
	case workload.Writes[*conn]:
		l.Write = one("write", l.Write)
		return l
	case workload.Queue[*conn]:
		l.Put, l.Ack = one("put", l.Put), one("ack", l.Ack)
		return l
	case workload.Log[*conn]:
		add := l.Append
		l.Append = func(ctx ctx, c *conn, value string) (int64, error) {
			return answerAfter(g("append", "", c), func() (int64, error) { return add(ctx, c, value) })
		}
		return l
	case workload.Bank[*conn]:
		transfer := l.Transfer
		l.Transfer = func(ctx ctx, c *conn, from, to string, amount int64) error {
			return after(g("transfer", from+to, c), func() error { return transfer(ctx, c, from, to, amount) })
		}
		return l
	case workload.Lock[*conn]:
		acquire := l.Acquire
		l.Release = two("release", l.Release)
		l.Acquire = func(ctx ctx, c *conn, lock, holder string) (int64, error) {
			return answerAfter(g("acquire", lock, c), func() (int64, error) { return acquire(ctx, c, lock, holder) })
		}
		return l
	case workload.Transactions[*conn]:
		do := l.Do
		l.Do = func(ctx ctx, c *conn, t txn.Txn) error {
			for _, op := range t {
				if op.Kind != txn.Append {
					continue
				}
				if err := g("transaction", op.Key, c); err != nil {
					return err
				}
			}
			return do(ctx, c, t)
		}
		return l
	case workload.Watch[*conn]:
		put, remove := l.Put, l.Delete
		l.Put = func(ctx ctx, c *conn, key, value string) (int64, error) {
			return answerAfter(g("put", key, c), func() (int64, error) { return put(ctx, c, key, value) })
		}
		l.Delete = func(ctx ctx, c *conn, key string) (int64, error) {
			return answerAfter(g("delete", key, c), func() (int64, error) { return remove(ctx, c, key) })
		}
		return l
	}
	panic(fmt.Sprintf("%T has no gate", load))
}

func after(err error, f func() error) error {
	if err != nil {
		return err
	}
	return f()
}

func answerAfter[T any](err error, f func() (T, error)) (none T, _ error) {
	if err != nil {
		return none, err
	}
	return f()
}

// world returns a world without faults whose system asks a gate.
func world(system func(*store) loads, g gate) func(*sim.World) {
	return func(w *sim.World) {
		s := newStore(w, "")
		few := s.system()
		few.Clients, few.Every = 1, 300*time.Millisecond
		workload.Run(w, few, gated(system(s)[0], g))
	}
}

var changes = []struct {
	name, kind string
	system     func(*store) loads
	everywhere bool // it is the final operation that has to succeed through each server
}{
	{"register", "write", register, false}, {"register", "swap", register, false},
	{"writes", "write", writes, false}, {"log", "append", log, false},
	{"queue", "put", queue, false}, {"queue with acks", "ack", ackedQueue, false},
	{"bank", "transfer", bank, false}, {"transactions", "transaction", transactions, false},
	{"lock", "acquire", lock, true}, {"lock", "release", lock, false}, {"leases", "release", leases, false},
	{"watch", "put", watch, true}, {"watch", "delete", watch, false},
}

// Each world has to fail, whether or not the error says that the operation did nothing.
func TestOperationThatNeverSucceeds(t *testing.T) {
	typo := errors.New(`syntax error at "INSRT"`)
	for _, change := range changes {
		for seed, err := range []error{typo, checker.Failed(typo)} {
			t.Run(change.name+"/"+change.kind, func(t *testing.T) {
				property := "never succeeded"
				if change.everywhere {
					property = "no recovery"
				} else if change.kind == "ack" { // unless the queue happens to be empty when the time runs out
					property = "(never succeeded|no recovery)"
				}
				want := "^" + property + ": no " + change.kind + " .*succeeded .*most common error .*INSRT"
				c := sim.Config{Runs: 1, Seed: uint64(seed), Planted: true, Expect: want}
				c.Test(t, world(change.system, func(kind, _ string, _ *conn) error {
					return errorIf(kind == change.kind, err)
				}))
			})
		}
	}
}

func errorIf(fails bool, err error) error {
	if fails {
		return err
	}
	return nil
}

var errReadOnly = errors.New("the server is read-only")

func TestOperationThatStopsSucceeding(t *testing.T) {
	for _, change := range changes {
		t.Run(change.name+"/"+change.kind, func(t *testing.T) {
			want := "^no recovery: a final " + change.kind + " .*most common error .*read-only"
			c := sim.Config{Runs: 1, Planted: true, Expect: want}
			c.Test(t, world(change.system, func(kind, _ string, c *conn) error {
				return errorIf(kind == change.kind && c.s.w.Elapsed() > 4500*time.Millisecond, errReadOnly)
			}))
		})
	}
}

func TestKeyThatStaysLocked(t *testing.T) {
	for key, system := range map[string]func(*store) loads{
		"register-2": register, "z": bank, "list-2": transactions, "lock-2": lock,
	} {
		t.Run(key, func(t *testing.T) {
			c := sim.Config{Planted: true, Expect: "^no recovery: .*is locked"}
			c.Test(t, world(system, func(_, keys string, c *conn) error {
				locked := strings.Contains(keys, key) && c.s.w.Elapsed() > 4*time.Second
				return errorIf(locked, checker.Failed(errors.New("the row is locked")))
			}))
		})
	}
}

// No operation succeeds under the storm, nor in the minute after it. Then only one server takes them.
func TestSlowRecoveryOfOneLeaderPasses(t *testing.T) {
	for _, change := range changes {
		t.Run(change.name+"/"+change.kind, func(t *testing.T) {
			sim.Config{Runs: 2}.Test(t, world(change.system, func(kind, _ string, c *conn) error {
				follows := c.server != "b" && !change.everywhere && kind != "ack"
				refuses := kind == change.kind && (follows || c.s.w.Elapsed() < time.Minute)
				return errorIf(refuses, checker.Failed(errReadOnly))
			}))
		})
	}
}

func TestReportShowsTheErrorOfTheLeader(t *testing.T) {
	const want = `^never succeeded: .* b says "no table", .*most common error .*: request \d+: not the leader$`
	sim.Config{Runs: 1, Planted: true, Expect: want}.Test(t, world(log, func(_, _ string, c *conn) error {
		if c.server == "b" {
			return errors.New("no table")
		}
		return fmt.Errorf("request %d: not the leader", c.s.w.Elapsed())
	}))
}

func TestAcceptedFailureHidesNoOther(t *testing.T) {
	never := func(string, string, *conn) error { return errReadOnly }
	sim.Config{Runs: 1, Planted: true, Expect: "^never succeeded: no append"}.Test(t, func(w *sim.World) {
		w.Accept("lost write", "it is planted")
		w.Accept("no recovery", "a typo is another matter")
		s := newStore(w, "drops a write")
		workload.Run(w, s.system(), slices.Concat(queue(s), loads{gated(log(s)[0], never)})...)
	})
}

// The answer to an append is lost, others read its number, and then the system forgets that number.
func TestNumberThatWasReadHasToStay(t *testing.T) {
	seen := broken(t, []string{"lost write"}, func(w *sim.World) {
		s, lists, healed := newStore(w, ""), make(map[string][]int), false
		workload.Run(w, s.system(), workload.Transactions[*conn]{Level: txn.ReadCommitted,
			Do: func(_ context.Context, _ *conn, t txn.Txn) error {
				s.mu.Lock()
				defer s.mu.Unlock()
				if w.Elapsed() > 5*time.Second && !healed {
					clear(lists)
					healed = true
				}
				var err error
				for i, op := range t {
					if op.Kind == txn.Read {
						t[i].List = lists[op.Key]
					} else if lists[op.Key] = append(lists[op.Key], op.Value); !healed {
						err = errors.New("the answer is lost")
					}
				}
				return err
			},
		})
	})
	if !strings.Contains(seen["lost write"], " was read at ") {
		t.Errorf("got %q; want a lost write of a number that was read", seen)
	}
}
