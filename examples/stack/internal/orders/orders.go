// Package orders has what the programs of the shop share: their messages, and their connections.
package orders

import (
	"context"
	"encoding/json"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/twmb/franz-go/pkg/kgo"
)

// The topics.
const (
	Placed = "placed"
	Billed = "billed"
)

// An Event says that an order has come a step further.
type Event struct {
	Order   string `json:"order"`
	Invoice string `json:"invoice,omitempty"` // the name of its object
}

// Timeout limits each call of another service.
const Timeout = 5 * time.Second

// Context returns a context that ends when the program is told to stop.
func Context() context.Context {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	context.AfterFunc(ctx, stop)
	return ctx
}

// Database returns a pool of connections.
func Database(ctx context.Context) *pgxpool.Pool {
	config, err := pgxpool.ParseConfig(os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	config.ConnConfig.ConnectTimeout = Timeout
	// A client that has vanished must not keep its locks.
	config.ConnConfig.RuntimeParams["idle_in_transaction_session_timeout"] = "10s"
	pool, err := pgxpool.NewWithConfig(ctx, config)
	if err != nil {
		log.Fatal(err)
	}
	return pool
}

// Broker returns a client of Kafka.
func Broker(options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(os.Getenv("KAFKA")), kgo.AllowAutoTopicCreation(),
		kgo.DisableIdempotentWrite(), kgo.ProducerLinger(0), kgo.MetadataMinAge(time.Second))...)
	if err != nil {
		log.Fatal(err)
	}
	return client
}

// Publish returns when the broker has an event.
func Publish(ctx context.Context, broker *kgo.Client, topic string, e Event) error {
	value, err := json.Marshal(e)
	if err != nil {
		return err
	}
	return broker.ProduceSync(ctx, &kgo.Record{Topic: topic, Key: []byte(e.Order), Value: value}).FirstErr()
}
