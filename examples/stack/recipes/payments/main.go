// Payments takes each payment once, however often a client repeats its request.
package main

import (
	"log"
	"net/http"

	"example.com/shop/internal/orders"
	"github.com/jackc/pgx/v5"
)

func main() {
	ctx := orders.Context()
	db := orders.Database(ctx)
	http.HandleFunc("POST /payments/{order}", func(w http.ResponseWriter, r *http.Request) {
		ctx, key := r.Context(), r.Header.Get("Idempotency-Key")
		err := pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
			// If an earlier attempt is still under way, this waits for its outcome.
			added, err := tx.Exec(ctx, "INSERT INTO seen VALUES ($1) ON CONFLICT DO NOTHING", key)
			if err != nil || added.RowsAffected() == 0 {
				return err
			}
			_, err = tx.Exec(ctx, "INSERT INTO payments VALUES ($1)", r.PathValue("order"))
			return err
		})
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		}
	})
	go func() { log.Fatal(http.ListenAndServe(":8080", nil)) }()
	<-ctx.Done()
}
