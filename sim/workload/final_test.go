package workload_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/checker/txn"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
)

// failingReads returns a workload in which a kind of operation that changes nothing asks fails first.
func failingReads(load workload.Workload[*conn], kind string, fails func(*conn) error) workload.Workload[*conn] {
	type ctx = context.Context
	switch l := load.(type) {
	case workload.Register[*conn]:
		read := l.Read
		l.Read = func(ctx ctx, c *conn, key string) (string, error) {
			return answerAfter(fails(c), func() (string, error) { return read(ctx, c, key) })
		}
		return l
	case workload.Writes[*conn]:
		l.Read = readAfter(fails, l.Read)
		return l
	case workload.Queue[*conn]:
		l.Take = readAfter(fails, l.Take)
		return l
	case workload.Bank[*conn]:
		l.Read = readAfter(fails, l.Read)
		return l
	case workload.Log[*conn]:
		read := l.Read
		l.Read = func(ctx ctx, c *conn, from int64) ([]workload.Record, error) {
			return answerAfter(fails(c), func() ([]workload.Record, error) { return read(ctx, c, from) })
		}
		return l
	case workload.Transactions[*conn]:
		do := l.Do
		l.Do = func(ctx ctx, c *conn, t txn.Txn) error {
			reads := slices.ContainsFunc(t, func(op txn.Op) bool { return op.Kind == txn.Read })
			return after(errorIf(reads, fails(c)), func() error { return do(ctx, c, t) })
		}
		return l
	case workload.Watch[*conn]:
		read, watch := l.Read, l.Watch
		l.Read = func(ctx ctx, c *conn) (map[string]string, int64, error) {
			if err := errorIf(kind == "read", fails(c)); err != nil {
				return nil, 0, err
			}
			return read(ctx, c)
		}
		l.Watch = func(ctx ctx, c *conn, from int64, deliver func(workload.Event)) error {
			return after(errorIf(kind == "watch", fails(c)), func() error { return watch(ctx, c, from, deliver) })
		}
		return l
	}
	panic(fmt.Sprintf("%T has no reads", load))
}

func readAfter[T any](
	fails func(*conn) error, read func(context.Context, *conn) (T, error),
) func(context.Context, *conn) (T, error) {
	return func(ctx context.Context, c *conn) (T, error) {
		return answerAfter(fails(c), func() (T, error) { return read(ctx, c) })
	}
}

var reads = []struct {
	name, kind string
	system     func(*store) loads
}{
	{"register", "read", register}, {"writes", "read", writes}, {"log", "read", log}, {"bank", "read", bank},
	{"queue", "take", queue}, {"queue with acks", "take", ackedQueue},
	{"transactions", "transaction that reads", transactions}, {"watch", "read", watch}, {"watch", "watch", watch},
}

func worldOfReads(system func(*store) loads, kind string, fails func(*conn) error) func(*sim.World) {
	return func(w *sim.World) {
		s := newStore(w, "")
		few := s.system()
		few.Clients, few.Every = 1, 300*time.Millisecond
		workload.Run(w, few, failingReads(system(s)[0], kind, fails))
	}
}

// The last error is another than the most common one.
func TestReadThatNeverSucceeds(t *testing.T) {
	for _, read := range reads {
		t.Run(read.name+"/"+read.kind, func(t *testing.T) {
			want := "^no recovery: no " + read.kind + ` succeeded .*"busy", and the most common error .*: no SELCT$`
			c := sim.Config{Runs: 1, Planted: true, Expect: want}
			c.Test(t, worldOfReads(read.system, read.kind, func(c *conn) error {
				if c.s.w.Elapsed() > 100*time.Second {
					return errors.New("busy")
				}
				return errors.New("no SELCT")
			}))
		})
	}
}

func TestReadThatFailsThroughOneServer(t *testing.T) {
	for _, read := range reads {
		t.Run(read.name+"/"+read.kind, func(t *testing.T) {
			want := "^no recovery: a final " + read.kind + " through b still fails .*: the index is damaged$"
			c := sim.Config{Runs: 1, Planted: true, Expect: want}
			c.Test(t, worldOfReads(read.system, read.kind, func(c *conn) error {
				return errorIf(c.server == "b", errors.New("the index is damaged"))
			}))
		})
	}
}

func TestWritesEverywhere(t *testing.T) {
	world := func(system func(*store) loads, servers int, g gate) func(*sim.World) {
		return func(w *sim.World) {
			s := newStore(w, "")
			few := s.system()
			few.Servers, few.Clients, few.Every = few.Servers[:servers], 1, 300*time.Millisecond
			few.WritesEverywhere = true
			workload.Run(w, few, gated(system(s)[0], g))
		}
	}
	for _, change := range changes {
		refuses := func(until time.Duration) gate {
			return func(kind, _ string, c *conn) error {
				refuses := kind == change.kind && c.server == "b" && c.s.w.Elapsed() < until
				return errorIf(refuses, checker.Failed(errReadOnly))
			}
		}
		t.Run(change.name+"/"+change.kind+"/for a minute", func(t *testing.T) {
			sim.Config{Runs: 1}.Test(t, world(change.system, 2, refuses(time.Minute)))
		})
		if change.kind == "ack" { // the queue decides which server gets a value to confirm
			continue
		}
		t.Run(change.name+"/"+change.kind+"/for good", func(t *testing.T) {
			want := "^no recovery: a final " + change.kind + ".* through b still fails .*read-only$"
			sim.Config{Runs: 1, Planted: true, Expect: want}.Test(t, world(change.system, 3, refuses(24*time.Hour)))
		})
	}
}

// Without WritesEverywhere, only the history tells a follower from a server that has not recovered.
func TestServerThatStopsTakingWrites(t *testing.T) {
	world := func(refuses func(server string, at time.Duration) bool) func(*sim.World) {
		return func(w *sim.World) {
			s := newStore(w, "")
			all := s.system()
			all.Clients = 6
			workload.Run(w, all, gated(writes(s)[0], func(_, _ string, c *conn) error {
				return errorIf(refuses(c.server, w.Elapsed()), checker.Failed(errReadOnly))
			}))
		}
	}
	const turn = 3 * time.Second
	t.Run("for good", func(t *testing.T) {
		config := sim.Config{Planted: true, Expect: "^no recovery: a final write through b still fails .*read-only$"}
		config.Test(t, world(func(server string, at time.Duration) bool { return server == "b" && at > turn }))
	})
	for name, refuses := range map[string]func(string, time.Duration) bool{
		"for a minute": func(server string, at time.Duration) bool {
			return server == "b" && at > turn && at < time.Minute
		},
		"as a follower": func(server string, _ time.Duration) bool { return server != "a" },
		"as the leader changes": func(server string, at time.Duration) bool {
			return server != servers[min(at/time.Second, 4)%3]
		},
	} {
		t.Run(name, func(t *testing.T) { sim.Config{Runs: 8}.Test(t, world(refuses)) })
	}
}

func TestServerThatStopsAcceptingARequest(t *testing.T) {
	world := func(refuses func(server string, at time.Duration) bool) func(*sim.World) {
		return func(w *sim.World) {
			for _, name := range servers {
				w.Node(name, func(context.Context, *sim.Node) error {
					return http.ListenAndServe(":80", http.HandlerFunc(func(rw http.ResponseWriter, _ *http.Request) {
						if refuses(name, w.Elapsed()) {
							rw.WriteHeader(http.StatusForbidden)
						}
					}))
				})
			}
			all := workload.System[*workload.HTTP]{Servers: servers, Connect: workload.ConnectHTTP}
			all.Clients, all.Every, all.Duration = 6, 200*time.Millisecond, 4*time.Second
			workload.Run(w, all, workload.Requests{"POST /orders"})
		}
	}
	const turn = 3 * time.Second
	t.Run("for good", func(t *testing.T) {
		config := sim.Config{Planted: true, Expect: "^no recovery: .* through b still fails .*403"}
		config.Test(t, world(func(server string, at time.Duration) bool { return server == "b" && at > turn }))
	})
	for name, refuses := range map[string]func(string, time.Duration) bool{
		"as a follower": func(server string, _ time.Duration) bool { return server != "a" },
		"as the others do later": func(server string, at time.Duration) bool {
			return server == "b" && at > turn || at > 20*time.Second
		},
	} {
		t.Run(name, func(t *testing.T) { sim.Config{Runs: 4}.Test(t, world(refuses)) })
	}
}
