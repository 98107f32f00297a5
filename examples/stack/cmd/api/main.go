// Api takes orders, and tells how often each has shipped. It publishes them from the database, as an outbox does.
package main

import (
	"context"
	"fmt"
	"log"
	"net/http"
	"time"

	"example.com/shop/internal/orders"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	ctx := orders.Context()
	db := orders.Database(ctx)
	go relay(ctx, db, orders.Broker())

	http.HandleFunc("GET /health", func(http.ResponseWriter, *http.Request) {})
	http.HandleFunc("POST /orders/{id}", func(w http.ResponseWriter, r *http.Request) {
		_, err := db.Exec(r.Context(), "INSERT INTO orders (id) VALUES ($1) ON CONFLICT DO NOTHING", r.PathValue("id"))
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		}
	})
	http.HandleFunc("GET /orders/{id}/shipments", func(w http.ResponseWriter, r *http.Request) {
		var count int
		err := db.QueryRow(r.Context(), "SELECT count(*) FROM shipments WHERE order_id = $1", r.PathValue("id")).Scan(&count)
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		fmt.Fprint(w, count)
	})
	go func() {
		log.Fatal(http.ListenAndServe(":8080", http.TimeoutHandler(http.DefaultServeMux, orders.Timeout, "too slow")))
	}()
	<-ctx.Done()
}

// relay publishes new orders, once a second.
func relay(ctx context.Context, db *pgxpool.Pool, broker *kgo.Client) {
	for range time.Tick(time.Second) {
		round, cancel := context.WithTimeout(ctx, orders.Timeout)
		if err := publishNew(round, db, broker); err != nil {
			log.Print(err)
		}
		cancel()
	}
}

func publishNew(ctx context.Context, db *pgxpool.Pool, broker *kgo.Client) error {
	rows, _ := db.Query(ctx, "SELECT id FROM orders WHERE NOT published ORDER BY id LIMIT 100") // rows has the error
	ids, err := pgx.CollectRows(rows, pgx.RowTo[string])
	for _, id := range ids {
		if err := orders.Publish(ctx, broker, orders.Placed, orders.Event{Order: id}); err != nil {
			return err
		}
		if _, err := db.Exec(ctx, "UPDATE orders SET published = true WHERE id = $1", id); err != nil {
			return err
		}
	}
	return err
}
