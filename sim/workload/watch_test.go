package workload_test

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/terrella-go/terrella/sim/workload"
)

// A revisions store keeps its changes, back to the revision oldest. Revisions have gaps.
type revisions struct {
	*store
	values           map[string]string
	events           []workload.Event
	revision, oldest int64
}

func watch(s *store) loads {
	r := &revisions{store: s, values: make(map[string]string)}
	return loads{
		workload.Watch[*conn]{Put: r.change, Read: r.read, Watch: r.watch,
			Delete: func(ctx context.Context, c *conn, key string) (int64, error) { return r.change(ctx, c, key, "") }},
		workload.Operator[*conn]{"compact": func(ctx context.Context, c *conn) error {
			return tell(ctx, c, func() error {
				r.oldest = r.revision
				r.events = slices.DeleteFunc(r.events, func(e workload.Event) bool {
					return e.Revision < r.oldest || e.Value == "" && s.bug == "compacts the last delete"
				})
				return nil
			})
		}},
	}
}

func (r *revisions) change(ctx context.Context, c *conn, key, value string) (int64, error) {
	return ask(ctx, c, func() (int64, error) {
		if value == "" && (r.values[key] == "" || r.strikes("overlooks a key")) {
			return 0, nil
		}
		if r.strikes("writes twice") {
			r.events = append(r.events, workload.Event{Revision: r.revision + 1, Key: key, Value: value})
		}
		if !r.strikes("forgets to count") {
			r.revision += 2
		}
		r.events = append(r.events, workload.Event{Revision: r.revision, Key: key, Value: value})
		if !r.strikes("drops a write") {
			if r.values[key] = value; value == "" {
				delete(r.values, key)
			}
		}
		return r.revision, r.refusal()
	})
}

func (r *revisions) read(ctx context.Context, c *conn) (map[string]string, int64, error) {
	now, err := ask(ctx, c, func() (revisions, error) {
		now := revisions{values: maps.Clone(r.values), revision: r.revision}
		if r.strikes("reads an old revision") {
			now.revision -= 2
		} else if r.bug == "reads nothing" {
			now = revisions{}
		} else if r.bug == "c stays behind" && c.server == "c" {
			clear(now.values)
		}
		return now, nil
	})
	return now.values, now.revision, err
}

func (r *revisions) watch(ctx context.Context, c *conn, from int64, deliver func(workload.Event)) error {
	if r.bug == "has no history" && from < r.revision-10 {
		return errRefused
	}
	for began, delivered := r.w.Elapsed(), 0; ctx.Err() == nil; time.Sleep(200 * time.Millisecond) {
		if r.bug == "old watches hang" && began < time.Second && r.w.Elapsed() > 4*time.Second {
			<-ctx.Done()
			return ctx.Err()
		}
		next := from
		events, err := ask(ctx, c, func() ([]workload.Event, error) {
			if next < r.oldest {
				return nil, workload.Compacted(r.oldest)
			}
			if r.strikes("goes back") {
				next -= 4
			}
			events := slices.DeleteFunc(slices.Clone(r.events), func(e workload.Event) bool {
				return e.Revision < next || e.Value != "" && r.strikes("skips a put") || r.bug == "delivers nothing"
			})
			if r.bug == "repeats a delete" && len(events) > 1 && events[0].Value == "" {
				again := workload.Event{Revision: events[0].Revision + 1, Key: events[0].Key}
				events = slices.Insert(events, 1, again)
			}
			if r.strikes("sends progress first") {
				return slices.Insert(events, 0, workload.Event{Revision: r.revision}), nil
			} else if r.bug == "delivers nothing" {
				return nil, nil
			}
			return append(events, workload.Event{Revision: r.revision}), nil
		})
		if err != nil {
			return err
		}
		for _, e := range events {
			if r.bug == "hangs after 20 events" && delivered >= 20 {
				<-ctx.Done()
				return ctx.Err()
			}
			deliver(e)
			if e.Key != "" {
				delivered++
			}
			from = max(from, e.Revision+1)
		}
	}
	return ctx.Err()
}
