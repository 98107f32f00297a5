package acks

import (
	"context"
	"time"

	"github.com/segmentio/kafka-go"
)

type kafkaGo struct {
	writer    *kafka.Writer
	transport *kafka.Transport
	broker    string
}

// KafkaGo returns a client that uses kafka-go.
func KafkaGo(broker string, acks Acks) (Orders, error) {
	transport := new(kafka.Transport)
	return kafkaGo{&kafka.Writer{
		Addr: kafka.TCP(broker), Topic: topic, Transport: transport,
		RequiredAcks: kafka.RequiredAcks(acks), BatchTimeout: time.Millisecond,
	}, transport, broker}, nil
}

func (k kafkaGo) Place(ctx context.Context, order string) error {
	return k.writer.WriteMessages(ctx, kafka.Message{Value: []byte(order)})
}

func (k kafkaGo) All(ctx context.Context) (orders []string, err error) {
	for p := range partitions {
		conn, err := kafka.DialLeader(ctx, "tcp", k.broker, topic, p)
		if err != nil {
			return nil, err
		}
		defer conn.Close()
		deadline, _ := ctx.Deadline()
		conn.SetDeadline(deadline)
		end, err := conn.ReadLastOffset()
		for ; end > 0 && err == nil; end-- {
			var m kafka.Message
			m, err = conn.ReadMessage(1000)
			orders = append(orders, string(m.Value))
		}
		if err != nil {
			return nil, err
		}
	}
	return orders, nil
}

func (k kafkaGo) Close() error {
	defer k.transport.CloseIdleConnections()
	return k.writer.Close()
}
