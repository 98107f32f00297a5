// Command river sends the invoices of a queue in PostgreSQL, and notes each in the table sent.
package main

import (
	"context"
	"flag"
	"log"
	"os"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"

	"github.com/terrella-go/terrella/examples/jobs"
)

var repeats = flag.Bool("repeats", false, "have the bug: note an invoice again when its job is run again")

func main() {
	flag.Parse()
	ctx := context.Background()
	db, err := pgxpool.New(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	workers := river.NewWorkers()
	river.AddWorker(workers, river.WorkFunc(func(ctx context.Context, job *river.Job[jobs.Invoice]) error {
		return pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error { return send(ctx, tx, job.Args.Name) })
	}))
	client, err := river.NewClient(riverpgxv5.New(db), &river.Config{
		Queues: map[string]river.QueueConfig{river.QueueDefault: {MaxWorkers: 4}}, Workers: workers,
		JobTimeout: 10 * time.Second, RescueStuckJobsAfter: 30 * time.Second,
	})
	if err == nil {
		err = client.Start(ctx)
	}
	if err != nil {
		log.Fatal(err)
	}
	<-client.Stopped()
}

// send notes an invoice. River marks the job as done only afterwards, so a crash in between has it run again.
func send(ctx context.Context, tx pgx.Tx, invoice string) error {
	statement := "insert into sent (invoice, once) values ($1, $1) on conflict do nothing"
	if *repeats {
		statement = "insert into sent (invoice) values ($1)"
	}
	_, err := tx.Exec(ctx, statement, invoice)
	return err
}
