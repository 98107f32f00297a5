//go:build ignore

package nats

import (
	"context"
	"errors"
	"log"
	"net/http/httptest"
	"net/url"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/sim"
)

// A cluster has servers with JetStream, and one stream with a replica on each.
type cluster struct {
	names []string
	nodes []*sim.Node

	mu    sync.Mutex
	boots map[string]bool // of all machines
}

// start adds the servers. With always they sync each write; their default is every two minutes.
func start(w *sim.World, always bool, names ...string) *cluster {
	// The server does not sync the folders that it makes. On stricter disks, most power failures take the stream.
	latency := disk.Latency{Write: 20 * time.Microsecond, Sync: time.Millisecond}
	w.SetDisks(disk.Options{Personality: disk.Ext4Ordered, Latency: latency})
	c := &cluster{names: names, boots: make(map[string]bool)}
	for _, name := range names {
		c.nodes = append(c.nodes, w.Node(name, func(ctx context.Context, _ *sim.Node) error {
			o := &server.Options{ServerName: name, Port: 4222, NoLog: true, NoSigs: true}
			o.JetStream, o.StoreDir, o.SyncAlways = true, "/var/lib/nats", always
			// By default the limit is a share of the free space, so a server that starts on a full disk stays full.
			o.JetStreamMaxStore = 1 << 30
			if len(names) > 1 {
				o.Cluster = server.ClusterOpts{Name: "abc", Port: 6222, PoolSize: -1}
				for _, other := range names {
					o.Routes = append(o.Routes, &url.URL{Scheme: "nats", Host: other + ":6222"})
				}
			}
			c.noteBoot(name)
			return serve(ctx, o)
		}))
	}
	return c
}

// serve runs a server until the context ends. It starts a new one if the server needs that, as a liveness probe would.
func serve(ctx context.Context, o *server.Options) error {
	for ctx.Err() == nil {
		s, err := server.NewServer(o.Clone())
		if err != nil {
			return err
		}
		s.SetLogger(logger{}, false, false)
		s.Start()
		for on := true; on && ctx.Err() == nil; on = !needsRestart(s) {
			select {
			case <-ctx.Done():
			case <-time.After(2 * time.Second):
			}
		}
		s.Shutdown()
		s.WaitForShutdown()
	}
	return nil
}

// needsRestart reports whether a server has given up after an error of its disk. It then turns JetStream off, or stops
// writing to a stream, or starts without a stream, and says so in its health check. The other complaints of that
// check, such as a missing leader, are no reason for a restart.
func needsRestart(s *server.Server) bool {
	if !s.JetStreamEnabled() {
		return true
	}
	answer := httptest.NewRecorder()
	s.HandleHealthz(answer, httptest.NewRequest("GET", "/healthz?details=true", nil))
	health := answer.Body.String()
	return strings.Contains(health, "write error") || strings.Contains(health, "could not be recovered")
}

// A logger puts a server's warnings and errors into the world's log. It also ends the process at a fatal error, as
// the logger of the real program does. A server without a logger would stay half started, and never listen.
type logger struct{}

func (logger) Fatalf(format string, v ...any) { log.Fatalf(format, v...) }
func (logger) Errorf(format string, v ...any) { log.Printf(format, v...) }
func (logger) Warnf(format string, v ...any)  { log.Printf(format, v...) }
func (logger) Noticef(string, ...any)         {}
func (logger) Debugf(string, ...any)          {}
func (logger) Tracef(string, ...any)          {}

func (c *cluster) noteBoot(name string) {
	if id, err := os.ReadFile("/proc/sys/kernel/random/boot_id"); err == nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.boots[name+string(id)] = true
	}
}

// power says how often machines have lost their power. Some bugs need that, and others don't.
func (c *cluster) power() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch len(c.boots) - len(c.names) {
	case 0:
		return "without a power failure"
	case 1:
		return "after one power failure"
	}
	return "after several power failures"
}

// A client is a connection to one server.
type client struct {
	*nats.Conn
	js       jetstream.JetStream
	consumer jetstream.Consumer
	taken    jetstream.Msg
}

func connect(_ context.Context, _ *sim.Node, name string) (*client, error) {
	conn, err := nats.Connect("nats://"+name, nats.NoReconnect())
	if err != nil {
		return nil, err
	}
	js, err := jetstream.New(conn)
	return &client{Conn: conn, js: js}, err
}

// try calls f with a new connection until it succeeds, for ten seconds at most. It returns the last error.
func (c *cluster) try(w *sim.World, f func(context.Context, *client) error) error {
	done := make(chan error)
	w.Client(func(_ context.Context, n *sim.Node) {
		err := errors.New("not tried")
		for end := w.Elapsed() + 10*time.Second; err != nil && w.Elapsed() < end; {
			time.Sleep(250 * time.Millisecond)
			ctx, cancel := context.WithTimeout(context.Background(), time.Second)
			var conn *client
			if conn, err = connect(ctx, n, c.names[0]); err == nil {
				err = f(ctx, conn)
				conn.Close()
			}
			cancel()
		}
		done <- err
	})
	return <-done
}

// create makes the stream, once and before any fault: clients that made it again would hide its loss.
func (c *cluster) create(w *sim.World, retention jetstream.RetentionPolicy) {
	err := c.try(w, func(ctx context.Context, conn *client) error {
		s, err := conn.js.CreateStream(ctx, jetstream.StreamConfig{
			Name: "events", Subjects: []string{"event"}, Replicas: len(c.names), Retention: retention, AllowDirect: true,
		})
		if err == nil && retention == jetstream.WorkQueuePolicy {
			_, err = s.CreateConsumer(ctx, jetstream.ConsumerConfig{Durable: "workers", AckWait: time.Second})
		}
		return err
	})
	if err != nil {
		w.Fatalf("no stream can be made before any fault: %v", err)
	}
}
