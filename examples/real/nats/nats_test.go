// Package nats tests three nats-servers with JetStream, which keeps streams in files, and their client.
package nats

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"testing"
	"testing/fstest"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/examples/real/internal/ledger"
	"github.com/terrella-go/terrella/sim"
)

// TestStream: each message that a replicated stream has acknowledged is in it after a storm.
func TestStream(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		start(w)
		l := ledger.New()
		for range 2 {
			w.Client(func(ctx context.Context, n *sim.Node) { publish(ctx, n.Name(), l, 100*time.Millisecond) })
		}
		w.Inject(ledger.Storm())
		w.Run(time.Minute)
		w.Heal()
		l.Verify(w, 2*time.Minute, "acknowledged messages are there", read)
	})
}

// start adds three servers.
func start(w *sim.World) {
	w.SetDisks(disk.Options{Personality: disk.Ext4Ordered, Files: fstest.MapFS{"etc/nats.conf": {Data: []byte(config), Mode: 0o644}}})
	for _, name := range []string{"a", "b", "c"} {
		w.Program(name, natsServer, "-c", "/etc/nats.conf", "-n", name)
	}
}

// config is the configuration of all servers.
const config = `
port: 4222
cluster { name: abc, listen: "0.0.0.0:6222", routes: ["nats://a:6222", "nats://b:6222", "nats://c:6222"] }
jetstream { store_dir: /var/lib/nats, sync_interval: always }
log_file: /dev/null
`

// natsServer is what the main function of nats-server does, which can't be imported.
func natsServer() {
	options, err := server.ConfigureOptions(flag.CommandLine, os.Args[1:], server.PrintServerAndExit, flag.Usage, server.PrintTLSHelpAndDie)
	if err != nil {
		server.PrintAndDie(err.Error())
	}
	s, err := server.NewServer(options)
	if err != nil {
		server.PrintAndDie(err.Error())
	}
	s.ConfigureLogger()
	if err := server.Run(s); err != nil {
		server.PrintAndDie(err.Error())
	}
	s.WaitForShutdown()
}

// connect returns the stream, and makes it if it isn't there.
func connect(ctx context.Context) (*nats.Conn, jetstream.JetStream, jetstream.Stream, error) {
	c, err := nats.Connect("nats://a,nats://b,nats://c", nats.MaxReconnects(-1), nats.RetryOnFailedConnect(true))
	if err != nil {
		return nil, nil, nil, err
	}
	js, err := jetstream.New(c)
	if err != nil {
		return nil, nil, nil, err
	}
	for {
		s, err := js.CreateOrUpdateStream(ctx, jetstream.StreamConfig{Name: "events", Subjects: []string{"event"}, Replicas: 3})
		if err == nil || ctx.Err() != nil {
			return c, js, s, ctx.Err()
		}
		time.Sleep(time.Second)
	}
}

// publish adds messages to the stream until the context ends, with a pause after each.
func publish(ctx context.Context, name string, l *ledger.Ledger, pause time.Duration) {
	c, js, _, err := connect(ctx)
	if err != nil {
		return
	}
	defer c.Close()
	for ctx.Err() == nil {
		key := l.Begin(name)
		if _, err := js.Publish(ctx, "event", []byte(key)); err == nil {
			l.Acknowledge(key)
		}
		time.Sleep(pause)
	}
}

// read returns the messages of the stream.
func read(ctx context.Context) ([]string, error) {
	c, _, stream, err := connect(ctx)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	info, err := stream.Info(ctx)
	if err != nil {
		return nil, err
	}
	var found []string
	for seq := max(info.State.FirstSeq, 1); seq <= info.State.LastSeq; seq++ {
		m, err := stream.GetMsg(ctx, seq)
		if err != nil && !errors.Is(err, jetstream.ErrMsgNotFound) {
			return nil, fmt.Errorf("message %d: %w", seq, err)
		}
		if err == nil {
			found = append(found, string(m.Data))
		}
	}
	return found, nil
}
