package grpc

import (
	"context"
	"fmt"
	"net"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health/grpc_health_v1"

	"github.com/terrella-go/terrella/sim"
)

// A counter counts the calls for each name.
type counter struct {
	grpc_health_v1.UnimplementedHealthServer
	mu    sync.Mutex
	calls map[string]int
}

func (c *counter) Check(
	_ context.Context, r *grpc_health_v1.HealthCheckRequest,
) (*grpc_health_v1.HealthCheckResponse, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.calls[r.Service]++
	return new(grpc_health_v1.HealthCheckResponse), nil
}

// One goroutine of gRPC writes all requests. A sweep still tells the one call that is retried from the many around it.
// If they follow each other so closely that this goroutine never sleeps, about one sweep in ten misses it.
func TestSweepTellsCallersApart(t *testing.T) {
	const sweeps = 8
	for _, c := range []struct {
		pause time.Duration
		want  int
	}{{100 * time.Millisecond, sweeps}, {0, sweeps / 2}} {
		found := 0
		for seed := range uint64(sweeps) {
			if sweepDoubles(t, seed, c.pause) {
				found++
			}
		}
		if found < c.want {
			t.Errorf("with pauses of %v, %d of %d sweeps double the call; want %d", c.pause, found, sweeps, c.want)
		}
	}
}

// sweepDoubles reports whether the call that is retried counts twice in some world of a sweep.
func sweepDoubles(t *testing.T, seed uint64, pause time.Duration) (isDoubled bool) {
	sim.Config{Runs: 1, Seed: seed, Sweep: true, Parallel: 1}.Test(t, func(w *sim.World) {
		count := &counter{calls: make(map[string]int)}
		w.Node("counter", func(context.Context, *sim.Node) error {
			l, err := net.Listen("tcp", ":443")
			if err != nil {
				return err
			}
			s := grpc.NewServer()
			grpc_health_v1.RegisterHealthServer(s, count)
			return s.Serve(l)
		}).MarkExternal()
		w.Node("caller", func(ctx context.Context, _ *sim.Node) error { return callAll(ctx, pause) })
		w.Inject(sim.Storm{Kinds: []string{"reset-conns"}, Every: 1000 * time.Hour})
		w.Run(time.Minute)
		isDoubled = isDoubled || count.calls["name-23"] > 1
	})
	return isDoubled
}

func callAll(ctx context.Context, pause time.Duration) error {
	conn, err := grpc.NewClient("passthrough:///counter:443", grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return err
	}
	defer conn.Close()
	once := func(i int) error {
		request := &grpc_health_v1.HealthCheckRequest{Service: fmt.Sprint("name-", i)}
		_, err := grpc_health_v1.NewHealthClient(conn).Check(ctx, request, grpc.WaitForReady(true))
		return err
	}
	for i := 10; i < 50; i++ {
		time.Sleep(pause)
		if i != 23 {
			once(i)
		} else if once(i) != nil {
			once(i) // the bug: the first call may have counted
		}
	}
	return nil
}
