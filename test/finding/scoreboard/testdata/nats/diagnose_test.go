//go:build ignore

package nats

import (
	"context"
	"errors"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
)

// accept lets the world go on to diagnose when the workload has failed.
func accept(w *sim.World) {
	for _, property := range []string{
		"lost write", "replicas differ", "offset reused", "duplicate record", "wrong order", "read skips a record",
		"phantom value", "duplicate delivery", "no recovery", "never succeeded",
	} {
		w.Accept(property, "several bugs break it, and the test tells them apart")
	}
}

// diagnose looks at a cluster whose workload has failed, and names what is wrong with it. Several bugs break the
// same properties, and this tells them apart. It finds nothing by itself.
func (c *cluster) diagnose(w *sim.World) {
	err := c.try(w, func(ctx context.Context, conn *client) error {
		_, err := conn.js.Stream(ctx, "events")
		return err
	})
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		w.Fatalf("the stream is gone %s", c.power())
	}
	if err != nil {
		return
	}
	views := c.views(w)
	for _, a := range views {
		for _, b := range views {
			i := 0
			for i < min(len(a), len(b)) && a[i] == b[i] {
				i++
			}
			switch {
			case i == min(len(a), len(b)):
			case a[i].Offset < b[i].Offset && i > 0:
				w.Fatalf("a replica lacks records in mid-stream %s: it goes from %v to %v, without %v",
					c.power(), b[i-1], b[i], a[i])
			case a[i].Offset <= b[i].Offset:
				w.Fatalf("replicas stay apart %s: one has %v, and another %v", c.power(), a[i], b[i])
			}
		}
	}
}

// views adds one more record, and returns the records of the replicas that have got it. The others may only be cut
// off. Any replica may answer a read, so it takes many to hear them all.
func (c *cluster) views(w *sim.World) (views [][]workload.Record) {
	const last = "the last"
	c.try(w, func(ctx context.Context, conn *client) error {
		_, err := publish(ctx, conn, last)
		return err
	})
	time.Sleep(10 * time.Second)
	reads := 0
	c.try(w, func(ctx context.Context, conn *client) error {
		for ; reads < 16; reads++ {
			records, err := read(ctx, conn, 0)
			if err != nil {
				return err
			}
			if len(records) > 0 && records[len(records)-1].Value == last {
				views = append(views, records)
			}
		}
		return nil
	})
	return views
}
