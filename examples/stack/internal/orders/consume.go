package orders

import (
	"context"
	"encoding/json"
	"log"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Consume hands each event of a topic to handle, at least once, until the context ends.
func Consume(ctx context.Context, group, topic string, handle func(context.Context, Event) error) {
	broker := Broker(kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic), kgo.DisableAutoCommit(),
		kgo.SessionTimeout(6*time.Second), kgo.HeartbeatInterval(2*time.Second), kgo.RebalanceTimeout(6*time.Second))
	defer broker.Close()
	for ctx.Err() == nil {
		records := broker.PollFetches(ctx).Records()
		for _, r := range records {
			var e Event
			if err := json.Unmarshal(r.Value, &e); err != nil || e.Order == "" {
				log.Printf("skipping %q: it names no order", r.Value)
				continue
			}
			if !retry(ctx, func(ctx context.Context) error { return handle(ctx, e) }) {
				return
			}
		}
		commit(ctx, broker, records)
	}
}

// retry calls f until it succeeds. It reports false if the context ends before that.
func retry(ctx context.Context, f func(context.Context) error) bool {
	for ctx.Err() == nil {
		attempt, cancel := context.WithTimeout(ctx, Timeout)
		err := f(attempt)
		if cancel(); err == nil {
			return true
		}
		log.Print(err)
		time.Sleep(time.Second)
	}
	return false
}

// commit tells the broker which records are done. If that fails, they come again.
func commit(ctx context.Context, broker *kgo.Client, records []*kgo.Record) {
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	if err := broker.CommitRecords(ctx, records...); err != nil {
		log.Print(err)
	}
}
