// Command shop takes orders, ships them, or migrates their database.
package main

import (
	"context"
	"encoding/json"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

const (
	insert = `INSERT INTO orders (item, price, status) VALUES ($1, $2, $3)`
	list   = `SELECT item, price FROM orders ORDER BY id`
	ship   = `WITH done AS (UPDATE orders SET status = 'shipped' WHERE status = 'placed' RETURNING id)
		INSERT INTO shipments (order_id) SELECT id FROM done`
	// known is a further status that the worker leaves alone.
	known = ""
	// reprice writes each row anew, as some libraries do.
	reprice = `WITH old AS (DELETE FROM orders RETURNING *)
		INSERT INTO orders SELECT id, item, $1, status, expires FROM old`
)

func main() {
	ctx := context.Background()
	db, err := pgxpool.New(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	switch os.Args[1] {
	case "migrate":
		err = migrate(ctx, db)
	case "api":
		err = serve(db)
	case "worker":
		for range time.Tick(time.Second) {
			if _, err := db.Exec(ctx, ship); err != nil {
				log.Print(err)
			}
			db.Exec(ctx, `UPDATE orders SET status = 'void' WHERE status NOT IN ('placed', 'shipped', $1)`, known)
		}
	}
	if err != nil {
		log.Fatal(err)
	}
}

// migrate runs each file once. A line with "-- commit" ends a transaction.
func migrate(ctx context.Context, db *pgxpool.Pool) error {
	if _, err := db.Exec(ctx, `CREATE TABLE IF NOT EXISTS migrations (name text PRIMARY KEY)`); err != nil {
		return err
	}
	names, _ := filepath.Glob("/migrations/*.sql") // the pattern is valid
	for _, name := range names {
		var isDone bool
		if err := db.QueryRow(ctx, `SELECT $1 IN (TABLE migrations)`, name).Scan(&isDone); err != nil {
			return err
		}
		if isDone {
			continue
		}
		text, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		for part := range strings.SplitSeq(string(text)+";INSERT INTO migrations VALUES ('"+name+"')", "-- commit") {
			if _, err := db.Exec(ctx, part); err != nil {
				return err
			}
		}
	}
	return nil
}

// awardPrize gives out the only prize. If two requests race, the primary key stops the second.
func awardPrize(ctx context.Context, tx pgx.Tx) error {
	var isTaken bool
	if err := tx.QueryRow(ctx, `SELECT EXISTS (TABLE prizes)`).Scan(&isTaken); err != nil || isTaken {
		return err
	}
	_, err := tx.Exec(ctx, `INSERT INTO prizes VALUES (1) ON CONFLICT DO NOTHING`)
	return err
}

func serve(db *pgxpool.Pool) error {
	http.HandleFunc("POST /orders", func(w http.ResponseWriter, r *http.Request) {
		_, err := db.Exec(r.Context(), insert, r.FormValue("item"), r.FormValue("price"), os.Getenv("NEW_STATUS"))
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	http.HandleFunc("PUT /price", func(w http.ResponseWriter, r *http.Request) {
		if _, err := db.Exec(r.Context(), reprice, r.FormValue("price")); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	http.HandleFunc("POST /prize", func(w http.ResponseWriter, r *http.Request) {
		award := func(tx pgx.Tx) error { return awardPrize(r.Context(), tx) }
		if err := pgx.BeginFunc(r.Context(), db, award); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	http.HandleFunc("GET /orders", func(w http.ResponseWriter, r *http.Request) {
		rows, _ := db.Query(r.Context(), list) // CollectRows returns its error
		orders, err := pgx.CollectRows(rows, pgx.RowToMap)
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		json.NewEncoder(w).Encode(orders)
	})
	return http.ListenAndServe(":8080", nil)
}
