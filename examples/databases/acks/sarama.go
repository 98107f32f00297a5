package acks

import (
	"context"
	"errors"

	"github.com/IBM/sarama"
)

type saramaOrders struct {
	client   sarama.Client
	producer sarama.SyncProducer
}

// Sarama returns a client that uses sarama, whose default is [Leader].
func Sarama(broker string, acks Acks) (Orders, error) {
	config := sarama.NewConfig()
	config.Producer.RequiredAcks, config.Producer.Return.Successes = sarama.RequiredAcks(acks), true
	client, err := sarama.NewClient([]string{broker}, config)
	if err != nil {
		return nil, err
	}
	producer, err := sarama.NewSyncProducerFromClient(client)
	if err != nil {
		return nil, errors.Join(err, client.Close())
	}
	return saramaOrders{client, producer}, nil
}

func (s saramaOrders) Place(_ context.Context, order string) error {
	text := sarama.StringEncoder(order)
	_, _, err := s.producer.SendMessage(&sarama.ProducerMessage{Topic: topic, Key: text, Value: text})
	return err
}

func (s saramaOrders) All(ctx context.Context) (orders []string, err error) {
	consumer, err := sarama.NewConsumerFromClient(s.client)
	if err := errors.Join(err, s.client.RefreshMetadata(topic)); err != nil {
		return nil, err
	}
	defer consumer.Close()
	for p := range int32(partitions) {
		end, err := s.client.GetOffset(topic, p, sarama.OffsetNewest)
		if err != nil {
			return nil, err
		}
		messages, err := consumer.ConsumePartition(topic, p, sarama.OffsetOldest)
		if err != nil {
			return nil, err
		}
		defer messages.Close()
		for range end {
			select {
			case m := <-messages.Messages():
				orders = append(orders, string(m.Value))
			case <-ctx.Done():
				return nil, ctx.Err()
			}
		}
	}
	return orders, nil
}

func (s saramaOrders) Close() error { return errors.Join(s.producer.Close(), s.client.Close()) }
