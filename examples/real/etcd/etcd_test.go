// Package etcd tests three etcd servers that run as their main function does, and their client.
package etcd

import (
	"context"
	"os"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/etcdmain"
	"go.uber.org/zap"

	"github.com/terrella-go/terrella/examples/real/internal/ledger"
	"github.com/terrella-go/terrella/sim"
)

// TestPuts: each key whose put was acknowledged is there after a storm.
func TestPuts(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		start(w)
		l := startWriters(w)
		w.Inject(storm())
		w.Run(time.Minute)
		w.Heal()
		l.Verify(w, 2*time.Minute, "acknowledged keys are there", read)
	})
}

var hosts = []string{"a", "b", "c"}

// start adds the servers to a world, and gives them time for their first start: a server that is stopped in it may
// never work (docs/evidence/found.md).
func start(w *sim.World) {
	ledger.Ext4(w)
	for _, name := range hosts {
		w.Program(name, etcd, "--name="+name, "--data-dir=/var/lib/etcd", "--log-level=error",
			"--listen-peer-urls=http://0.0.0.0:2380", "--initial-advertise-peer-urls=http://"+name+":2380",
			"--listen-client-urls=http://0.0.0.0:2379", "--advertise-client-urls=http://"+name+":2379",
			"--initial-cluster=a=http://a:2380,b=http://b:2380,c=http://c:2380")
	}
	time.Sleep(5 * time.Second)
}

// startWriters adds two clients, each of which puts a key every 100 ms. It returns what was acknowledged to them.
func startWriters(w *sim.World) *ledger.Ledger {
	l := ledger.New()
	for range 2 {
		w.Client(func(ctx context.Context, n *sim.Node) { put(ctx, n.Name(), l) })
	}
	return l
}

// storm leaves out half-open connections between servers, unless HALF_OPEN=1 is in the environment: etcd 3.6 does not notice
// them for minutes.
func storm() sim.Storm {
	if os.Getenv("HALF_OPEN") != "" {
		return sim.Storm{}
	}
	return sim.Storm{Without: []string{"forget-conns"}}
}

// etcd is the main function of etcd.
func etcd() { etcdmain.Main(os.Args) }

func connect() (*clientv3.Client, error) {
	return clientv3.New(clientv3.Config{Endpoints: []string{"a:2379", "b:2379", "c:2379"}, Logger: zap.NewNop()})
}

// put adds keys until the context ends.
func put(ctx context.Context, name string, l *ledger.Ledger) {
	c, err := connect()
	if err != nil {
		return
	}
	defer c.Close()
	for ctx.Err() == nil {
		key := l.Begin(name)
		within, cancel := context.WithTimeout(ctx, 5*time.Second)
		if _, err := c.Put(within, key, ""); err == nil {
			l.Acknowledge(key)
		}
		cancel()
		time.Sleep(100 * time.Millisecond)
	}
}

// read returns all keys.
func read(ctx context.Context) ([]string, error) {
	c, err := connect()
	if err != nil {
		return nil, err
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	all, err := c.Get(ctx, "", clientv3.WithPrefix(), clientv3.WithKeysOnly())
	if err != nil {
		return nil, err
	}
	var found []string
	for _, pair := range all.Kvs {
		found = append(found, string(pair.Key))
	}
	return found, nil
}
