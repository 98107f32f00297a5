package workload_test

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/terrella-go/terrella/checker/txn"
	"github.com/terrella-go/terrella/sim/workload"
)

type loads = []workload.Workload[*conn]

var errRefused = errors.New("refused")

// refusal returns the error of a write that was made, under the bug "refuses and writes".
func (s *store) refusal() error {
	if s.strikes("refuses and writes") {
		return errRefused
	}
	return nil
}

// idles reports whether a write is to be acknowledged and dropped, as all are that come after the clients' time.
func (s *store) idles() bool {
	return s.bug == "drops writes after healing" && s.w.Elapsed() > 5*time.Second
}

// doubtful returns an error of unknown outcome for each early operation, under a bug that such errors can hide.
func (s *store) doubtful(bug string) error {
	if s.bug == bug && s.w.Elapsed() < 5*time.Second {
		return errors.New("the answer is lost")
	}
	return nil
}

func register(s *store) loads {
	values, old := make(map[string]string), make(map[string]string)
	return loads{workload.Register[*conn]{
		Read: func(ctx context.Context, c *conn, key string) (string, error) {
			return ask(ctx, c, func() (string, error) {
				switch {
				case s.strikes("reads an old value"):
					return old[key], nil
				case s.strikes("damages a value"):
					return values[key] + ".", nil
				case s.bug == "c never answers" && c.server == "c":
					return "", errRefused
				}
				return values[key], nil
			})
		},
		Write: func(ctx context.Context, c *conn, key, value string) error {
			return tell(ctx, c, func() error {
				if !s.strikes("drops a write") && !s.idles() {
					old[key], values[key] = values[key], value
				}
				return nil
			})
		},
		Swap: func(ctx context.Context, c *conn, key, old, value string) (bool, error) {
			return ask(ctx, c, func() (bool, error) {
				if values[key] != old && s.bug != "always swaps" || s.strikes("refuses a swap") {
					return false, nil
				}
				values[key] = value
				return true, nil
			})
		},
	}}
}

// writes reach the other servers after 20 seconds.
func writes(s *store) loads {
	type write struct {
		value, server string
		at            time.Duration
	}
	var all []write
	return loads{workload.Writes[*conn]{
		Write: func(ctx context.Context, c *conn, value string) error {
			return tell(ctx, c, func() error {
				if !s.strikes("drops a write") && !s.idles() {
					all = append(all, write{value, c.server, s.w.Elapsed()})
				}
				return s.refusal()
			})
		},
		Read: func(ctx context.Context, c *conn) ([]string, error) {
			return ask(ctx, c, func() (values []string, _ error) {
				for _, w := range all {
					if w.server == c.server || s.w.Elapsed() > w.at+20*time.Second && s.bug != "does not replicate" {
						values = append(values, w.value)
					}
				}
				return values, nil
			})
		},
	}}
}

// log has gaps between its offsets.
func log(s *store) loads {
	var all []workload.Record
	next := int64(0)
	return loads{workload.Log[*conn]{
		Append: func(ctx context.Context, c *conn, value string) (int64, error) {
			return ask(ctx, c, func() (int64, error) {
				record := workload.Record{Offset: next, Value: value}
				next += 2
				switch {
				case s.strikes("drops a write"), s.idles():
					return record.Offset, nil
				case s.strikes("forgets to count"):
					next -= 2
				case s.strikes("writes twice"):
					all = append(all, workload.Record{Offset: record.Offset + 1, Value: value})
				case s.strikes("fills a gap"):
					record.Offset -= 3
				}
				all = append(all, record)
				slices.SortStableFunc(all, func(a, b workload.Record) int { return int(a.Offset - b.Offset) })
				return record.Offset, s.refusal()
			})
		},
		Read: func(ctx context.Context, c *conn, from int64) ([]workload.Record, error) {
			return ask(ctx, c, func() ([]workload.Record, error) {
				found := slices.DeleteFunc(slices.Clone(all), func(r workload.Record) bool {
					return r.Offset < from || s.bug == "c stays behind" && c.server == "c" && r.Offset > 4
				})
				found = found[:min(len(found), 50)]
				if len(found) > 1 && s.strikes("skips a record") {
					found = found[1:]
				} else if s.strikes("reads backwards") {
					slices.Reverse(found)
				}
				return found, nil
			})
		},
	}}
}

func queue(s *store) loads {
	var all []string
	return loads{workload.Queue[*conn]{
		Put: func(ctx context.Context, c *conn, value string) error {
			return tell(ctx, c, func() error {
				if !s.strikes("drops a write") {
					all = append(all, value)
				}
				return s.refusal()
			})
		},
		Take: func(ctx context.Context, c *conn) (string, error) {
			if err := s.doubtful("never delivers"); err != nil {
				return "", err
			}
			return ask(ctx, c, func() (value string, _ error) {
				if len(all) > 0 && s.bug != "never delivers" {
					if value = all[0]; !s.strikes("keeps a value") {
						all = all[1:]
					}
				}
				return value, nil
			})
		},
	}}
}

// ackedQueue delivers a value again ten seconds after it was taken.
func ackedQueue(s *store) loads {
	due := make(map[string]time.Duration)
	return loads{workload.Queue[*conn]{
		Put: func(ctx context.Context, c *conn, value string) error {
			return tell(ctx, c, func() error {
				if !s.strikes("drops a write") {
					due[value] = 0
				}
				return nil
			})
		},
		Take: func(ctx context.Context, c *conn) (string, error) {
			return ask(ctx, c, func() (string, error) {
				for value, at := range due {
					if at <= s.w.Elapsed() {
						due[value] = s.w.Elapsed() + 10*time.Second
						if s.bug == "confirms by itself" {
							delete(due, value)
						}
						return value, nil
					}
				}
				return "", nil
			})
		},
		Ack: func(ctx context.Context, c *conn, value string) error {
			return tell(ctx, c, func() error {
				if s.bug == "ignores acks" {
					return nil
				}
				if delete(due, value); s.strikes("keeps a value") {
					due[value] = 0
				}
				return nil
			})
		},
	}}
}

func bank(s *store) loads {
	start := map[string]int64{"x": 10, "y": 10, "z": 0}
	now := maps.Clone(start)
	return loads{workload.Bank[*conn]{
		Accounts: start,
		Transfer: func(ctx context.Context, c *conn, from, to string, amount int64) error {
			if err := s.doubtful("never transfers"); err != nil {
				return err
			}
			return tell(ctx, c, func() error {
				if now[from] < amount && s.bug != "overdraws" {
					return errRefused
				}
				if !s.strikes("drops a write") && s.bug != "never transfers" {
					if now[from] -= amount; !s.strikes("only withdraws") {
						now[to] += amount
					}
				}
				return nil
			})
		},
		Read: func(ctx context.Context, c *conn) (map[string]int64, error) {
			return ask(ctx, c, func() (map[string]int64, error) {
				if s.bug == "c stays behind" && c.server == "c" {
					return start, nil
				}
				if s.strikes("borrows from a stranger") {
					return map[string]int64{"x": 21, "stranger": -1}, nil
				}
				return maps.Clone(now), nil
			})
		},
	}}
}

func lock(s *store) loads   { return locks(s, 0) }
func leases(s *store) loads { return locks(s, 500*time.Millisecond) }

func locks(s *store, lease time.Duration) loads {
	holders, since, tokens := make(map[string]string), make(map[string]time.Duration), make(map[string]int64)
	return loads{workload.Lock[*conn]{
		Lease: lease,
		Acquire: func(ctx context.Context, c *conn, lock, holder string) (int64, error) {
			return ask(ctx, c, func() (int64, error) {
				expired := lease > 0 && s.w.Elapsed() >= since[lock]+lease && s.bug != "never expires"
				if holders[lock] != "" && !expired && !s.strikes("forgets the holder") {
					return 0, errRefused
				}
				holders[lock], since[lock] = holder, s.w.Elapsed()
				if !s.strikes("forgets to count") {
					tokens[lock] += 2
				}
				if s.strikes("fills a gap") {
					return tokens[lock] - 3, nil
				} else if s.strikes("gives no token") {
					return 0, nil
				}
				return tokens[lock], nil
			})
		},
		Release: func(ctx context.Context, c *conn, lock, holder string) error {
			return tell(ctx, c, func() error {
				if holders[lock] == holder && s.bug != "never releases" {
					delete(holders, lock)
				}
				return nil
			})
		},
	}}
}

func transactions(s *store) loads {
	lists := make(map[string][]int)
	return loads{workload.Transactions[*conn]{Level: txn.StrictSerializable,
		Do: func(ctx context.Context, c *conn, t txn.Txn) error {
			var snapshot map[string][]int
			if s.bug == "reads a snapshot" {
				snapshot, _ = ask(ctx, c, func() (map[string][]int, error) { return maps.Clone(lists), nil })
				time.Sleep(100 * time.Millisecond)
			}
			asked := slices.Clone(t)
			done, err := ask(ctx, c, func() (txn.Txn, error) {
				view := snapshot
				if view == nil {
					view = maps.Clone(lists)
				}
				for _, op := range asked {
					if op.Kind == txn.Append && len(view[op.Key]) != len(lists[op.Key]) {
						return nil, errRefused
					}
				}
				drops := s.strikes("drops a write") || s.idles()
				for i, op := range asked {
					if op.Kind == txn.Read {
						asked[i].List = view[op.Key]
					} else if view[op.Key] = append(slices.Clone(view[op.Key]), op.Value); !drops {
						lists[op.Key] = view[op.Key]
					}
				}
				if s.bug == "c stays behind" && c.server == "c" && len(asked) == 1 {
					asked[0].List = nil
				}
				return asked, s.refusal()
			})
			copy(t, done)
			return err
		},
	}}
}

func withLevel(l workload.Workload[*conn], level txn.Level) workload.Workload[*conn] {
	t := l.(workload.Transactions[*conn])
	t.Level = level
	return t
}
