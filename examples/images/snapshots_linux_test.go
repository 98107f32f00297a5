package images

import (
	"context"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/build/images"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
)

// TestPublisher has a service between the clients and RabbitMQ. Its sweep injects faults at the calls of that service,
// so all of its worlds share the start of the broker.
func TestPublisher(t *testing.T) {
	need(t, "rabbitmq:3")
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		up(w, "rabbitmq")
		if err := declareQueues(); err != nil {
			w.Fatal(err)
		}
		api := w.Node("api", func(context.Context, *sim.Node) error {
			return http.ListenAndServe(":80", http.HandlerFunc(publish))
		})
		w.Inject(sim.Storm{Nodes: []*sim.Node{api}})
		workload.Run(w, workload.System[*workload.HTTP]{
			Servers: []string{"api"}, Connect: workload.ConnectHTTP, Clients: 1, Every: time.Second, Duration: 3 * time.Second,
		}, workload.Writes[*workload.HTTP]{
			Write: func(ctx context.Context, c *workload.HTTP, order string) error {
				return c.Do(ctx, "POST", "/"+order, nil, nil)
			},
			Read: func(ctx context.Context, _ *workload.HTTP) (all []string, err error) {
				err = withOrders(ctx, func(o *Orders) (err error) {
					all, err = o.All(ctx)
					return err
				})
				return all, err
			},
		})
	})
}

func publish(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), 5*time.Second)
	defer cancel()
	err := withOrders(ctx, func(o *Orders) error { return o.Place(ctx, strings.TrimPrefix(r.URL.Path, "/")) })
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	}
}

func withOrders(ctx context.Context, use func(*Orders) error) error {
	o, err := Dial(ctx, "rabbitmq:5672", "shop", password)
	if err != nil {
		return err
	}
	defer o.Close()
	return use(o)
}

// BenchmarkSweep compares the CPU time of the sweep of TestPublisher with that of as many worlds from the start. Since
// those would take an hour, it measures only the world of one seed.
func BenchmarkSweep(b *testing.B) {
	if !images.Cached("rabbitmq:3") {
		b.Skip("run `terrella pull rabbitmq:3` first")
	}
	const runsOfASeed = 2          // the first warms the process up
	runPublisher(b, "-sim.seed=1") // it fills the caches
	fromStart, _ := runPublisher(b, "-sim.seed=1")
	fromStart /= runsOfASeed
	sweep, worlds := runPublisher(b, "-sim.sweep=only")
	b.ReportMetric(float64(worlds), "worlds")
	b.ReportMetric(fromStart.Seconds(), "world-cpu-s")
	b.ReportMetric(sweep.Seconds(), "sweep-cpu-s")
	b.ReportMetric(sweep.Seconds()/(fromStart.Seconds()*float64(worlds)), "x-from-the-start")
	b.ReportMetric(0, "ns/op") // it would include both sides
}

// runPublisher runs TestPublisher in another process.
func runPublisher(b *testing.B, flags ...string) (cpu time.Duration, worlds int) {
	hashes := filepath.Join(b.TempDir(), "hashes")
	cmd := exec.Command(os.Args[0], append(flags, "-test.run=^TestPublisher$", "-sim.dir=none", "-sim.hashes="+hashes)...)
	if out, err := cmd.CombinedOutput(); err != nil {
		b.Fatalf("%v\n%s", err, out)
	}
	lines, err := os.ReadFile(hashes)
	if err != nil {
		b.Fatal(err)
	}
	return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(), strings.Count(string(lines), "\n")
}
