// Package acks loses a record that Kafka has acknowledged, and then doesn't. It does so with franz-go, sarama and
// kafka-go. The code doesn't import Terrella.
package acks

import "context"

// The topic of orders.
const topic, partitions = "orders", 3

// Acks says who must have a record before it counts as written.
type Acks int

// With Leader, an order is lost if the leader changes before the followers have fetched it.
const (
	Leader Acks = 1
	All    Acks = -1
)

// Orders are a client of Kafka.
type Orders interface {
	Place(ctx context.Context, order string) error
	// All returns the orders in the topic.
	All(ctx context.Context) ([]string, error)
	Close() error
}
