//go:build ignore

// Package paho tests the MQTT client of Eclipse Paho, with a broker that only takes messages.
package paho

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	mqtt "github.com/eclipse/paho.mqtt.golang"
	"github.com/eclipse/paho.mqtt.golang/packets"
	"github.com/terrella-go/terrella/sim"
)

// TestAtLeastOnce checks that each message of QoS 1 reaches the broker, unless Publish has refused it at once. The
// client keeps its session in memory, so the messages of its earlier processes don't count.
func TestAtLeastOnce(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		var arrived, accepted sync.Map // by the numbers of the messages
		var published atomic.Int64
		w.Node("broker", func(ctx context.Context, _ *sim.Node) error { return broker(ctx, &arrived) })
		w.Node("sensor", func(ctx context.Context, _ *sim.Node) error {
			accepted.Clear()
			client := mqtt.NewClient(mqtt.NewClientOptions().AddBroker("tcp://broker:1883").SetClientID("sensor").
				SetCleanSession(false).SetMaxReconnectInterval(5 * time.Second))
			for token := client.Connect(); token.Wait() && token.Error() != nil; token = client.Connect() {
				time.Sleep(time.Second)
			}
			for ; ctx.Err() == nil; time.Sleep(250 * time.Millisecond) {
				number := fmt.Sprint(published.Add(1))
				if client.Publish("readings", 1, false, number).Error() == nil {
					accepted.Store(number, true)
				}
			}
			return nil
		})
		w.Inject(sim.Storm{})
		w.Run(30 * time.Second)
		w.Heal()
		last := published.Load()
		w.Eventually(2*time.Minute, "new messages arrive", func() error {
			for n := last + 1; n <= published.Load(); n++ {
				if _, ok := arrived.Load(fmt.Sprint(n)); ok {
					return nil
				}
			}
			return errors.New("none has arrived")
		})
		if w.Failed() {
			return
		}
		w.Eventually(time.Minute, "old messages arrive", func() error {
			for n := range last + 1 {
				_, owed := accepted.Load(fmt.Sprint(n))
				if _, ok := arrived.Load(fmt.Sprint(n)); owed && !ok {
					return fmt.Errorf("message %d was never delivered", n)
				}
			}
			return nil
		})
	})
}

// broker notes each message before it acknowledges it. No crash takes these notes.
func broker(ctx context.Context, arrived *sync.Map) error {
	l, err := net.Listen("tcp", ":1883")
	if err != nil {
		return err
	}
	context.AfterFunc(ctx, func() { l.Close() })
	for {
		conn, err := l.Accept()
		if err != nil {
			return err
		}
		go session(conn, arrived)
	}
}

func session(conn net.Conn, arrived *sync.Map) {
	defer conn.Close()
	for {
		var answer packets.ControlPacket
		request, err := packets.ReadPacket(conn)
		switch p := request.(type) {
		case *packets.ConnectPacket:
			answer = packets.NewControlPacket(packets.Connack)
		case *packets.PingreqPacket:
			answer = packets.NewControlPacket(packets.Pingresp)
		case *packets.PublishPacket:
			arrived.Store(string(p.Payload), true)
			answer = packets.NewControlPacket(packets.Puback)
			answer.(*packets.PubackPacket).MessageID = p.MessageID
		}
		if err != nil || answer == nil || answer.Write(conn) != nil {
			return
		}
	}
}
