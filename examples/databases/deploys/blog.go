package deploys

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// A Release of the blog consists of its statements.
type Release struct {
	// Migration is run once, by the first replica that starts. It may be empty.
	Migration string
	// Insert stores a title and a tag, and List returns those of all posts.
	Insert, List string
}

// First is the release that runs before the deploy.
var First = Release{
	Insert: `INSERT INTO posts (title, tag) VALUES ($1, $2)`,
	List:   `SELECT title, tag FROM posts ORDER BY id`,
}

// Serve runs a replica until the context ends.
func (r Release) Serve(ctx context.Context, url string) error {
	pool, err := pgxpool.New(ctx, url)
	if err != nil {
		return err
	}
	defer pool.Close()
	if err := r.migrate(ctx, pool); err != nil {
		return err
	}
	mux := http.NewServeMux()
	mux.HandleFunc("POST /posts", func(rw http.ResponseWriter, req *http.Request) {
		if _, err := pool.Exec(req.Context(), r.Insert, req.FormValue("title"), req.FormValue("tag")); err != nil {
			http.Error(rw, err.Error(), http.StatusInternalServerError)
		}
	})
	mux.HandleFunc("GET /posts", func(rw http.ResponseWriter, req *http.Request) {
		rows, _ := pool.Query(req.Context(), r.List) // CollectRows returns its error
		posts, err := pgx.CollectRows(rows, pgx.RowToMap)
		if err != nil {
			http.Error(rw, err.Error(), http.StatusInternalServerError)
			return
		}
		json.NewEncoder(rw).Encode(posts)
	})
	return serve(ctx, mux)
}

func serve(ctx context.Context, handler http.Handler) error {
	server := &http.Server{Addr: ":80", Handler: handler}
	context.AfterFunc(ctx, func() { server.Close() })
	if err := server.ListenAndServe(); ctx.Err() == nil {
		return err
	}
	return nil
}

func (r Release) migrate(ctx context.Context, pool *pgxpool.Pool) error {
	if r.Migration == "" {
		return nil
	}
	return pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		claim, err := tx.Exec(ctx, `INSERT INTO migrations VALUES (2) ON CONFLICT DO NOTHING`)
		if err == nil && claim.RowsAffected() == 1 {
			_, err = tx.Exec(ctx, r.Migration)
		}
		return err
	})
}
