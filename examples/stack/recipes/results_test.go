// Package recipes has three tests to copy: of an outbox, a consumer and an idempotent request.
package recipes

import (
	"context"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/terrella-go/terrella/sim/services"
	"github.com/twmb/franz-go/pkg/kgo"
)

// column returns the rows of a query that selects one column of text.
func column(ctx context.Context, db *services.Server, query string) ([]string, error) {
	conn, err := pgx.Connect(ctx, db.URL())
	if err != nil {
		return nil, err
	}
	defer conn.Close(ctx)
	rows, _ := conn.Query(ctx, query) // rows has the error
	return pgx.CollectRows(rows, pgx.RowTo[string])
}

// keys reads a topic from its start for a second, and returns the key of each record. If that is
// not enough to get all of them, the workload asks again.
func keys(ctx context.Context, kafka *services.Server, topic string) (all []string, err error) {
	c, err := kgo.NewClient(kgo.SeedBrokers(kafka.Addr()), kgo.ConsumeTopics(topic))
	if err != nil {
		return nil, err
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	for ctx.Err() == nil {
		c.PollFetches(ctx).EachRecord(func(r *kgo.Record) { all = append(all, string(r.Key)) })
	}
	return all, nil
}

func skipIfShort(t *testing.T) {
	if testing.Short() {
		t.Skip("long: runs PostgreSQL in each world")
	}
}
