package deploys

import (
	"cmp"
	"context"
	"fmt"
	"testing"

	"github.com/terrella-go/terrella/examples/databases/internal/need"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
	"github.com/terrella-go/terrella/sim/workload"
)

// deploying starts replicas of the first release, and names the next one. That has the same statements unless it says
// otherwise. A team that stops its only replica first never rolls back.
func deploying(replicas int, next Release) func(*sim.World) {
	next.Insert, next.List = cmp.Or(next.Insert, First.Insert), cmp.Or(next.List, First.List)
	return func(w *sim.World) {
		db := services.Postgres(w, "db", services.Schema("schema.sql"))
		boot := func(r Release) func(context.Context, *sim.Node) error {
			return func(ctx context.Context, _ *sim.Node) error { return r.Serve(ctx, db.URL()) }
		}
		system := workload.System[*workload.HTTP]{Connect: workload.ConnectHTTP}
		for i := range replicas {
			system.Servers = append(system.Servers, w.Node(fmt.Sprint("api-", i+1), boot(First)).Name()+":80")
		}
		w.Version("next", boot(next))
		workload.Run(w, system, workload.Serial[*workload.HTTP]{
			Requests: []string{"POST /posts?title=$value&tag=news", "GET /posts"},
			Storm:    sim.Storm{Versions: []string{"next"}}, NoRollback: replicas == 1,
		})
	}
}

var renamesColumn = Release{
	Migration: `ALTER TABLE posts RENAME title TO headline`,
	Insert:    `INSERT INTO posts (headline, tag) VALUES ($1, $2)`,
	List:      `SELECT headline AS title, tag FROM posts ORDER BY id`,
}

var movesTags = Release{
	Migration: `CREATE TABLE tags (post bigint PRIMARY KEY REFERENCES posts, name text);
		INSERT INTO tags SELECT id, tag FROM posts`,
	Insert: `WITH p AS (INSERT INTO posts (title, tag) VALUES ($1, $2) RETURNING id, tag)
		INSERT INTO tags SELECT id, tag FROM p`,
	List: `SELECT title, name AS tag FROM posts LEFT JOIN tags ON post = id ORDER BY id`,
}

// marksTags stores each tag with a hash mark, and takes that off again by some expression.
func marksTags(unmarked string) Release {
	return Release{
		Migration: `UPDATE posts SET tag = '#' || tag`,
		Insert:    `INSERT INTO posts (title, tag) VALUES ($1, '#' || $2)`,
		List:      `SELECT title, ` + unmarked + ` AS tag FROM posts ORDER BY id`,
	}
}

func TestSafeDeploys(t *testing.T) {
	need.Postgres(t)
	for _, test := range []struct {
		name     string
		replicas int
		next     Release
	}{
		{"new column", 2, Release{
			Migration: `ALTER TABLE posts ADD slug text`,
			Insert:    `INSERT INTO posts (title, tag, slug) VALUES ($1, $2, lower($1))`,
		}},
		{"new column with random values", 2, Release{
			Migration: `ALTER TABLE posts ADD token uuid NOT NULL DEFAULT gen_random_uuid()`,
		}},
		{"unused column is dropped", 2, Release{Migration: `ALTER TABLE posts DROP cents`}},
		{"another unit", 2, Release{Migration: `ALTER TABLE posts ALTER cents TYPE numeric USING cents / 100.0,
			ALTER cents SET DEFAULT 2.5`}},
		{"table is renamed behind a view", 2, Release{
			Migration: `ALTER TABLE posts RENAME TO articles; CREATE VIEW posts AS SELECT * FROM articles`,
		}},
		{"read falls back from a backfill", 2, Release{
			Migration: `ALTER TABLE posts ADD label text; UPDATE posts SET label = tag`,
			Insert:    `INSERT INTO posts (title, tag, label) VALUES ($1, $2, $2)`,
			List:      `SELECT title, coalesce(label, tag) AS tag FROM posts ORDER BY id`,
		}},
		{"both formats are read", 2, marksTags(`ltrim(tag, '#')`)},
		{"column is renamed without an old replica", 1, renamesColumn},
		{"column moves without an old replica", 1, movesTags},
	} {
		t.Run(test.name, func(t *testing.T) { sim.Test(t, deploying(test.replicas, test.next)) })
	}
}

func TestUnsafeDeploys(t *testing.T) {
	need.Postgres(t)
	for _, test := range []struct {
		name     string
		replicas int
		next     Release
		expect   string
	}{
		{"old replica needs the old name", 2, renamesColumn, `^failing request: .* after the upgrade of 1 node`},
		{"old replica writes after the copy", 2, movesTags, `GET /posts lacks "news" while both releases run`},
		{"only the new format is read", 2, marksTags(`substr(tag, 2)`), `GET /posts lacks "news"`},
		{"migration is forgotten", 1, Release{Insert: renamesColumn.Insert}, `from the new release`},
		{"rows are deleted", 1, Release{Migration: `DELETE FROM posts WHERE tag IS NOT NULL`}, `nothing is left`},
		{"column is not copied", 1, Release{
			Migration: `ALTER TABLE posts DROP tag, ADD tag text`,
		}, `posts has lost "news"`},
		{"old posts are no longer listed", 1, Release{
			Migration: `ALTER TABLE posts ADD visible bool; ALTER TABLE posts ALTER visible SET DEFAULT true`,
			List:      `SELECT title, tag FROM posts WHERE visible ORDER BY id`,
		}, `GET /posts has lost`},
	} {
		t.Run(test.name, func(t *testing.T) {
			sim.Config{Planted: true, Expect: test.expect}.Test(t, deploying(test.replicas, test.next))
		})
	}
}
