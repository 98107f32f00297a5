package images

import (
	"context"
	"errors"
	"net"

	amqp "github.com/rabbitmq/amqp091-go"
)

const queue = "orders"

// Orders is a connection to a durable queue of orders.
type Orders struct {
	socket   net.Conn
	channel  *amqp.Channel
	confirms bool
}

// Dial connects to the broker at an address, and declares the queue.
func Dial(ctx context.Context, address, user, password string) (*Orders, error) {
	socket, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	o := &Orders{socket: socket}
	defer o.closeWith(ctx)()
	login := &amqp.PlainAuth{Username: user, Password: password}
	conn, err := amqp.Open(socket, amqp.Config{SASL: []amqp.Authentication{login}, Vhost: "/", Locale: "en_US"})
	if err == nil {
		o.channel, err = conn.Channel()
	}
	if err == nil {
		const durable = true
		_, err = o.channel.QueueDeclare(queue, durable, false, false, false, nil)
	}
	if err != nil {
		socket.Close()
		return nil, err
	}
	return o, nil
}

// closeWith ends the connection if the context ends first, since the library's calls don't look at it.
func (o *Orders) closeWith(ctx context.Context) (stop func() bool) {
	return context.AfterFunc(ctx, func() { o.Close() })
}

// Close ends the connection.
func (o *Orders) Close() error { return o.socket.Close() }

// PlaceUnconfirmed has a bug. The queue is durable and the message is persistent, but a publish succeeds as soon as it
// is written to the socket. The broker may never get it.
func (o *Orders) PlaceUnconfirmed(ctx context.Context, order string) error {
	defer o.closeWith(ctx)()
	return o.channel.PublishWithContext(ctx, "", queue, false, false, persistent(order))
}

// Place turns publisher confirms on, and waits until the broker has taken responsibility for the order.
func (o *Orders) Place(ctx context.Context, order string) error {
	defer o.closeWith(ctx)()
	if !o.confirms {
		if err := o.channel.Confirm(false); err != nil {
			return err
		}
		o.confirms = true
	}
	confirmation, err := o.channel.PublishWithDeferredConfirmWithContext(ctx, "", queue, false, false, persistent(order))
	if err == nil && !confirmation.Wait() {
		err = errors.New("the broker has not confirmed the order")
	}
	return err
}

func persistent(order string) amqp.Publishing {
	return amqp.Publishing{DeliveryMode: amqp.Persistent, Body: []byte(order)}
}

// All returns the orders in the queue. It has to take them out for that, and then puts them back.
func (o *Orders) All(ctx context.Context) (orders []string, err error) {
	defer o.closeWith(ctx)()
	for {
		m, ok, err := o.channel.Get(queue, false)
		if err != nil {
			return nil, err
		}
		if !ok {
			const allOfThem, requeue = true, true
			return orders, o.channel.Nack(0, allOfThem, requeue)
		}
		orders = append(orders, string(m.Body))
	}
}
