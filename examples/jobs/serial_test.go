package jobs

import (
	"context"
	"net/http"
	"testing"

	"github.com/hibiken/asynq"
	"github.com/redis/go-redis/v9"

	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
	"github.com/terrella-go/terrella/sim/workload"
)

// Serial compares what the jobs write to Redis, and leaves out the keys of asynq itself.
func TestDataBehindAsynq(t *testing.T) { sim.Test(t, invoices(t, "SADD")) }

// A job may run twice, and a list then has its invoice twice.
func TestDataBehindAsynqWithAList(t *testing.T) {
	sim.Config{Planted: true, Expect: "^duplicated effect: sent"}.Test(t, invoices(t, "RPUSH"))
}

// invoices returns a service whose jobs note each invoice with a command of Redis.
func invoices(t *testing.T, command string) func(*sim.World) {
	need(t, installed.Redis)
	if testing.Short() {
		t.Skip("long: asynq keeps polling in each world")
	}
	return func(w *sim.World) {
		addr := services.Redis(w, "redis", services.AppendOnly("always")).Addr()
		w.Node("worker", func(ctx context.Context, _ *sim.Node) error {
			results := redis.NewClient(&redis.Options{Addr: addr})
			server := asynq.NewServer(asynq.RedisClientOpt{Addr: addr}, asynq.Config{Concurrency: 2})
			err := server.Start(asynq.HandlerFunc(func(ctx context.Context, task *asynq.Task) error {
				return results.Do(ctx, command, "sent", task.Payload()).Err()
			}))
			if err == nil {
				<-ctx.Done()
				server.Shutdown()
			}
			return err
		})
		w.Node("api", func(context.Context, *sim.Node) error {
			queue := asynq.NewClient(asynq.RedisClientOpt{Addr: addr})
			return http.ListenAndServe(":80", http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
				if _, err := queue.Enqueue(asynq.NewTask(Topic, []byte(r.FormValue("name")))); err != nil {
					out.WriteHeader(http.StatusServiceUnavailable)
				}
			}))
		})
		workload.Run(w, workload.System[*workload.HTTP]{Servers: []string{"api"}, Connect: workload.ConnectHTTP},
			workload.Serial[*workload.HTTP]{Requests: []string{"POST /invoices?name=$value"}})
	}
}
