package speed

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/terrella-go/terrella/examples/databases/internal/need"
	"github.com/terrella-go/terrella/internal/build/images"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

func needImage(b *testing.B, name string) {
	if !images.Cached(name) {
		b.Skipf("run `terrella pull %s` first", name)
	}
}

// BenchmarkPostgresImage compares a world of PostgreSQL from its image with one of the installed server. Each has a
// start and 300 transactions.
func BenchmarkPostgresImage(b *testing.B) {
	need.Postgres(b)
	needImage(b, "postgres:15")
	schema, err := os.ReadFile("schema.sql")
	must(b, err)
	perWorld := func(start func(*sim.World) *services.Server) time.Duration {
		c := worlds(b, sim.Config{Runs: 1}, func(w *sim.World) {
			ctx, url := w.T().Context(), "postgres://postgres@"+start(w).Addr()+"/postgres?sslmode=disable"
			conn, err := pgx.Connect(ctx, url)
			if err == nil {
				defer conn.Close(ctx)
				_, err = conn.Exec(ctx, string(schema))
			}
			if err == nil {
				err = deposits(ctx, url, 300)
			}
			if err != nil {
				w.Fatal(err)
			}
		})
		return c.cpu / time.Duration(c.worlds)
	}
	installed := func(w *sim.World) *services.Server { return services.Postgres(w, "db") }
	image := func(w *sim.World) *services.Server {
		return services.Image(w, "db", "postgres:15", services.Variable("POSTGRES_HOST_AUTH_METHOD", "trust"))
	}
	ratio(b, "installed", func() time.Duration { return perWorld(image) },
		func() time.Duration { return perWorld(installed) })
}

// BenchmarkRabbitMQStart compares the start of RabbitMQ's image in a world with that of the installed server outside.
func BenchmarkRabbitMQStart(b *testing.B) {
	needImage(b, "rabbitmq:3")
	ratio(b, "outside", func() time.Duration {
		c := worlds(b, sim.Config{Runs: 1}, func(w *sim.World) {
			services.Image(w, "broker", "rabbitmq:3", services.Port(5672))
		})
		return c.cpu / time.Duration(c.worlds)
	}, func() time.Duration { return rabbitMQOutside(b) })
}

// ratio reports the CPU time that an image takes, and how that compares with another way.
func ratio(b *testing.B, name string, image, other func() time.Duration) {
	other() // these fill the caches
	image()
	var ours, theirs time.Duration
	for b.Loop() {
		ours, theirs = ours+image(), theirs+other()
	}
	b.ReportMetric(0, "ns/op") // it would include both sides
	b.ReportMetric(ours.Seconds()/float64(b.N), "image-cpu-s")
	b.ReportMetric(float64(ours)/float64(theirs), "x-"+name)
}

// rabbitMQOutside returns the CPU time that Debian's RabbitMQ takes until it accepts connections.
func rabbitMQOutside(b *testing.B) time.Duration {
	program, err := exec.LookPath("/usr/lib/rabbitmq/bin/rabbitmq-server")
	if err != nil {
		b.Skip("install Debian's rabbitmq-server first")
	}
	o, namesPort, peersPort := newOutside(b), newOutside(b).port, newOutside(b).port
	names := o.command("epmd", "-address", "127.0.0.1", "-port", namesPort) // or the server would leave one behind
	must(b, names.Start())
	defer names.Wait()
	defer names.Process.Kill()
	server := o.command(program)
	server.Env = append(server.Env, "HOME="+o.dir, "ERL_EPMD_PORT="+namesPort, "RABBITMQ_NODENAME=speed@localhost",
		"RABBITMQ_NODE_IP_ADDRESS=127.0.0.1", "RABBITMQ_NODE_PORT="+o.port, "RABBITMQ_DIST_PORT="+peersPort,
		"RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS=-kernel inet_dist_use_interface {127,0,0,1}")
	for _, name := range []string{"MNESIA_BASE", "LOG_BASE", "ENABLED_PLUGINS_FILE"} {
		server.Env = append(server.Env, fmt.Sprintf("RABBITMQ_%s=%s/%[1]s", name, o.dir))
	}
	server.Env = append(server.Env, "RUNNING_UNDER_SYSTEMD=true") // the script then replaces itself with the server
	began := cpuTime()
	must(b, server.Start())
	ctx, stop := context.WithTimeout(b.Context(), time.Minute)
	defer stop()
	for err = os.ErrClosed; err != nil && ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
		var conn net.Conn
		if conn, err = new(net.Dialer).DialContext(ctx, "tcp", "127.0.0.1:"+o.port); err == nil {
			conn.Close()
		}
	}
	server.Process.Signal(syscall.SIGKILL) // a world ends without a shutdown too
	server.Wait()
	must(b, err)
	return cpuTime() - began
}
