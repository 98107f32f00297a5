package acks

import (
	"context"
	"errors"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

type franz struct {
	client *kgo.Client
	broker string
}

// Franz returns a client that uses franz-go.
func Franz(broker string, acks Acks) (Orders, error) {
	options := []kgo.Opt{kgo.SeedBrokers(broker)}
	if acks == Leader {
		options = append(options, kgo.RequiredAcks(kgo.LeaderAck()), kgo.DisableIdempotentWrite())
	}
	c, err := kgo.NewClient(options...)
	return franz{c, broker}, err
}

func (f franz) Place(ctx context.Context, order string) error {
	return f.client.ProduceSync(ctx, &kgo.Record{Topic: topic, Key: []byte(order), Value: []byte(order)}).FirstErr()
}

func (f franz) All(ctx context.Context) (orders []string, err error) {
	c, err := kgo.NewClient(kgo.SeedBrokers(f.broker), kgo.ConsumeTopics(topic))
	if err != nil {
		return nil, err
	}
	defer c.Close()
	ends, err := kadm.NewClient(c).ListEndOffsets(ctx, topic)
	if err := errors.Join(err, ends.Error()); err != nil {
		return nil, err
	}
	var count int64
	ends.Each(func(end kadm.ListedOffset) { count += end.Offset })
	for int64(len(orders)) < count && err == nil {
		fetches := c.PollFetches(ctx)
		fetches.EachRecord(func(r *kgo.Record) { orders = append(orders, string(r.Value)) })
		err = fetches.Err()
	}
	return orders, err
}

func (f franz) Close() error {
	f.client.Close()
	return nil
}
