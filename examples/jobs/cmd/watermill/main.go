// Command watermill sends the invoices of a topic in PostgreSQL, and notes each in the table sent.
package main

import (
	"context"
	"flag"
	"log"
	"os"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/terrella-go/terrella/examples/jobs"
)

var hasty = flag.Bool("hasty", false, "have the bug: acknowledge a message even if its invoice was not sent")

func main() {
	flag.Parse()
	db, err := pgxpool.New(context.Background(), os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	subscriber, err := sql.NewSubscriber(sql.BeginnerFromPgx(db), sql.SubscriberConfig{
		SchemaAdapter: sql.DefaultPostgreSQLSchema{}, OffsetsAdapter: sql.DefaultPostgreSQLOffsetsAdapter{},
	}, watermill.NewStdLogger(false, false))
	if err != nil {
		log.Fatal(err)
	}
	messages, err := subscriber.Subscribe(context.Background(), jobs.Topic)
	if err != nil {
		log.Fatal(err)
	}
	for m := range messages {
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		_, err := db.Exec(ctx, "insert into sent (invoice) values ($1)", m.UUID)
		if cancel(); err == nil || *hasty {
			m.Ack()
		} else {
			m.Nack()
		}
	}
}
