package services_test

import (
	"context"
	"net/http"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

// work stands for a program that uses a database, by pgx or go-redis, say.
func work(ctx context.Context, url string) {}

func ExamplePostgres() {
	_ = func(t *testing.T) { // func TestOrders(t *testing.T) in a test file
		sim.Test(t, func(w *sim.World) {
			db := services.Postgres(w, "db",
				services.Schema("migrations/*.up.sql"), services.Setting("lock_timeout", "2s"))
			w.Client(func(ctx context.Context, _ *sim.Node) { work(ctx, db.URL()) })
			w.Inject(sim.Storm{})
			w.Run(30 * time.Second)
			w.Heal()
		})
	}
}

func ExampleMariaDB() {
	_ = func(t *testing.T) {
		sim.Test(t, func(w *sim.World) {
			db := services.MariaDB(w, "db", services.Schema("schema.sql"))
			w.Client(func(ctx context.Context, _ *sim.Node) { work(ctx, db.URL()+"?parseTime=true") })
			w.Inject(sim.Storm{})
			w.Run(30 * time.Second)
			w.Heal()
		})
	}
}

// A failover loses what the replica has not received yet.
func ExampleServer_Promote() {
	_ = func(t *testing.T) {
		sim.Test(t, func(w *sim.World) {
			primary := services.Redis(w, "cache", services.AppendOnly("everysec"))
			replica := services.Redis(w, "spare", services.ReplicaOf(primary))
			w.Client(func(ctx context.Context, _ *sim.Node) { work(ctx, primary.URL()) })
			w.Run(time.Second)
			primary.Crash()
			replica.Promote()
			w.Log("clients now connect to", replica.Addr())
		})
	}
}

// Any server that has a container image can run, once `terrella pull` has fetched that.
func ExampleImage() {
	_ = func(t *testing.T) {
		sim.Test(t, func(w *sim.World) {
			broker := services.Image(w, "broker", "rabbitmq:3.13", services.Port(5672),
				services.Variable("RABBITMQ_DEFAULT_USER", "shop"), services.Variable("RABBITMQ_DEFAULT_PASS", "secret"))
			cache := services.Image(w, "cache", "memcached:1.6", services.Command("memcached", "-m", "64"))
			w.Client(func(ctx context.Context, _ *sim.Node) { work(ctx, "amqp://shop:secret@"+broker.Addr()) })
			w.Client(func(ctx context.Context, _ *sim.Node) { work(ctx, cache.Addr()) })
			w.Inject(sim.Storm{})
			w.Run(30 * time.Second)
			w.Heal()
		})
	}
}

func ExampleFake() {
	_ = func(t *testing.T) {
		sim.Test(t, func(w *sim.World) {
			chat := services.Fake(w, "hooks.chat.example")
			services.Fake(w, "api.payments.example",
				services.Response("POST /v1/charges", 201, `{"id": "ch_$number", "amount": ${request.amount}}`),
				services.ReadOnly("POST /v1/quotes"), services.IdempotencyKey("X-Request-Token"))
			services.Fake(w, "sms.example", services.Writes("GET /send"), services.Handler(http.NotFoundHandler()))
			services.Fake(w, "crm.example", services.Adds("PUT /roster"), services.Replaces("PUT /carts/{id}/items"))
			w.Main("api", "./cmd/api")
			w.Run(time.Minute)
			for _, r := range chat.Requests() {
				w.Log(r.Method, r.URL)
			}
		})
	}
}

func ExampleSMTP() {
	_ = func(t *testing.T) {
		sim.Test(t, func(w *sim.World) {
			server := services.SMTP(w, "smtp.mail.example")
			w.Main("api", "./cmd/api")
			w.Run(time.Minute)
			for _, m := range server.Mail() {
				w.Log(m.From, m.To, m.Data)
			}
		})
	}
}
