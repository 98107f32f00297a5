package databases

import (
	"context"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/terrella-go/terrella/examples/databases/internal/need"
	"github.com/terrella-go/terrella/examples/internal/shared"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

// TestEdit: the document has each edit that was confirmed, although Redis fails over.
func TestEdit(t *testing.T) {
	need.Postgres(t)
	need.Redis(t)
	sim.Config{Runs: runs()}.Test(t, editingWorld(Editor.Edit))
}

// TestEditUnfenced has to find an edit that was overwritten. No lock expires while its holder works.
func TestEditUnfenced(t *testing.T) {
	need.Postgres(t)
	need.Redis(t)
	sim.Config{Planted: true, Expect: lostEdit, Runs: 100}.Test(t, editingWorld(Editor.EditUnfenced))
}

func editingWorld(edit func(Editor, context.Context, string, func(string) string) error) func(*sim.World) {
	return func(w *sim.World) {
		db := services.Postgres(w, "db", services.Schema("schema.sql"))
		primary := services.Redis(w, "primary")
		replica := services.Redis(w, "replica", services.ReplicaOf(primary))
		leader := shared.Of(primary) // what service discovery says
		dialLeader := func(ctx context.Context, _, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "tcp", leader.Get().Addr())
		}
		w.Inject(sim.Storm{
			Nodes: []*sim.Node{primary.Node, replica.Node}, Kinds: []string{"partition", "clog"},
			Every: 500 * time.Millisecond, Length: 2 * time.Second,
		})
		time.Sleep(time.Second)

		// Two editors sign the report. Each tries until it has succeeded.
		signatures := []string{"[ann]", "[bob]"}
		var editing sync.WaitGroup
		editing.Add(len(signatures))
		for _, signature := range signatures {
			w.Client(func(ctx context.Context, _ *sim.Node) {
				defer editing.Done()
				locks := redis.NewClient(&redis.Options{Dialer: dialLeader})
				defer locks.Close()
				documents := connect(w, db)
				defer documents.Close()
				sign := func(body string) string {
					w.Logf("%s has the lock, and reads %q", signature, body)
					time.Sleep(time.Second)
					return body + signature
				}
				for edit(Editor{locks, documents}, ctx, "report", sign) != nil {
					time.Sleep(100 * time.Millisecond)
				}
			})
		}

		time.Sleep(time.Duration(w.Rand("failover").IntN(1500)) * time.Millisecond)
		primary.Kill()
		replica.Promote()
		leader.Set(replica)
		editing.Wait()

		documents := connect(w, db)
		defer documents.Close()
		var body string
		if err := documents.QueryRow(w.T().Context(), "SELECT body FROM documents").Scan(&body); err != nil {
			w.Fatal(err)
		}
		for _, signature := range signatures {
			if !strings.Contains(body, signature) {
				w.Fatalf("the edit of %s was confirmed, but the report is %q", signature, body)
			}
		}
	}
}

// lostEdit is the failure that TestEditUnfenced expects.
const lostEdit = `^the edit of \S+ was confirmed, but the report is `
