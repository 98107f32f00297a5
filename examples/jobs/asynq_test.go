package jobs

import (
	"context"
	"testing"

	"github.com/hibiken/asynq"
	"github.com/redis/go-redis/v9"

	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
	"github.com/terrella-go/terrella/sim/workload"
)

func TestAsynq(t *testing.T) { sim.Test(t, withAsynq(t, "always")) }

// Redis answers before it has synced its log, so a power failure takes a job that it has accepted.
func TestAsynqWithoutSync(t *testing.T) {
	sim.Config{Runs: 100, Planted: true, Expect: "^lost job"}.Test(t, withAsynq(t, "everysec"))
}

func withAsynq(t *testing.T, sync string) func(*sim.World) {
	need(t, installed.Redis)
	connect := func(_ context.Context, _ *sim.Node, addr string) (*redis.Client, error) {
		return redis.NewClient(&redis.Options{Addr: addr, ContextTimeoutEnabled: true}), nil
	}
	return func(w *sim.World) {
		addr := services.Redis(w, "redis", services.AppendOnly(sync)).Addr()
		worker := sim.Deployment{Program: "./cmd/asynq", Env: []string{"REDIS_ADDR=" + addr}}
		storm(w, worker, workload.System[*redis.Client]{Servers: []string{addr}, Connect: connect}, workload.Jobs[*redis.Client]{
			Submit: func(ctx context.Context, c *redis.Client, job string) error {
				_, err := asynq.NewClientFromRedisClient(c).EnqueueContext(ctx, asynq.NewTask(Topic, []byte(job)))
				return err
			},
			Results: func(ctx context.Context, c *redis.Client) ([]string, error) {
				return c.LRange(ctx, "sent", 0, -1).Result()
			},
		})
	}
}
