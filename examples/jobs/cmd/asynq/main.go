// Command asynq sends the invoices of a queue in Redis, and notes each in the list "sent".
package main

import (
	"context"
	"log"
	"os"
	"time"

	"github.com/hibiken/asynq"
	"github.com/redis/go-redis/v9"
)

func main() {
	addr := os.Getenv("REDIS_ADDR")
	results := redis.NewClient(&redis.Options{Addr: addr})
	server := asynq.NewServer(asynq.RedisClientOpt{Addr: addr}, asynq.Config{
		Concurrency: 4, RetryDelayFunc: func(int, error, *asynq.Task) time.Duration { return 5 * time.Second },
	})
	err := server.Run(asynq.HandlerFunc(func(ctx context.Context, task *asynq.Task) error {
		return results.RPush(ctx, "sent", task.Payload()).Err()
	}))
	if err != nil {
		log.Fatal(err)
	}
}
