package deploys

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/examples/databases/internal/need"
)

// A change to the shop in testdata has a further migration, and edits of its other files. Each edit has a file, the text
// that it replaces, and the new text.
type change struct {
	name, migration string
	edits           [][3]string
	// want matches the output of the shop's test.
	want string
}

var safeChanges = []change{
	{name: "only a comment in the test", want: `leaves no world, since no program, file or setting has changed`,
		edits: [][3]string{{"check/data_test.go", "func TestData", "// It has no check.\nfunc TestData"}}},
	{name: "request and work both write more", want: `the deploy was checked in \d+ worlds`,
		migration: `ALTER TABLE orders ADD channel text; ALTER TABLE shipments ADD carrier text`,
		edits: [][3]string{
			{"main.go", "status) VALUES ($1, $2, $3)", "status, channel) VALUES ($1, $2, $3, 'web')"},
			{"main.go", "(order_id) SELECT id", "(order_id, carrier) SELECT id, 'post'"},
		}},
	{name: "read falls back from a backfill", want: `the deploy was checked in \d+ worlds`,
		migration: `ALTER TABLE orders ADD cents int; UPDATE orders SET cents = price * 100`,
		edits: [][3]string{
			{"main.go", "status) VALUES ($1, $2, $3)", "status, cents) VALUES ($1, $2, $3, $2::int * 100)"},
			{"main.go", "SELECT item, price", "SELECT item, coalesce(cents / 100, price) AS price"},
		}},
	{name: "new request", want: `POST /returns.* is not sent before the upgrade`,
		migration: `CREATE TABLE returns (item text)`,
		edits: [][3]string{
			{"main.go", "return http.Listen", `
			http.HandleFunc("POST /returns", func(w http.ResponseWriter, r *http.Request) {
				if _, err := db.Exec(r.Context(), "INSERT INTO returns VALUES ($1)", r.FormValue("item")); err != nil {
					w.WriteHeader(500)
				}
			})
			return http.Listen`},
			{"check/data_test.go", `"POST /orders?item=$value&price=25"`, `"POST /returns?item=$value"`},
		}},
	{name: "worker gets another name", want: `the deploy was checked in \d+ worlds`,
		edits: [][3]string{{"compose.yaml", "  worker:", "  shipper:"}}},
}

var unsafeChanges = []change{
	{name: "old replica needs a column", want: `failing request: .* while both releases run`,
		migration: `ALTER TABLE orders RENAME item TO sku`,
		edits:     [][3]string{{"main.go", "(item,", "(sku,"}, {"main.go", "SELECT item", "SELECT sku AS item"}}},
	{name: "only replica starts before the old one stops", want: `failing request: .* while both releases run`,
		migration: `ALTER TABLE orders RENAME item TO sku`,
		edits: [][3]string{
			{"compose.yaml", "replicas: 2", "update_config: { order: start-first }"},
			{"main.go", "(item,", "(sku,"}, {"main.go", "SELECT item", "SELECT sku AS item"},
		}},
	{name: "program is deployed without a compose file", want: `stale read: POST /orders during a deploy`,
		edits: [][3]string{
			{"check/data_test.go", "sim/compose", "sim/services"},
			{"check/data_test.go", `stack := compose.Up(w, "../compose.yaml")`, `
				db := services.Postgres(w, "db", services.Schema("../migrations/1.sql"))
				w.Deploy(sim.Deployment{Name: "api", Program: "example.com/shop", Args: []string{"api"},
					Env: []string{"DATABASE_URL=" + db.URL()}, Replicas: 2, Ports: []int{8080}})`},
			{"check/data_test.go", `stack.URL("api")`, `"api:8080"`},
			{"main.go", "VALUES ($1, $2, $3)", "VALUES (reverse($1), $2, $3)"},
			{"main.go", "SELECT item", "SELECT reverse(item) AS item"},
		}},
	{name: "setting changes with the worker", want: `(?s)during a deploy → accepted\s+rows missing from shipments`,
		edits: [][3]string{{"compose.yaml", "placed", "open"}, {"main.go", "'placed'", "'open'"},
			{"main.go", `known = ""`, `known = "open"`}}},
	{name: "no listed read asks for a backfill", want: `orders.cents is NULL`,
		migration: `ALTER TABLE orders ADD cents int; UPDATE orders SET cents = price * 100`,
		edits:     [][3]string{{"main.go", "status) VALUES ($1, $2, $3)", "status, cents) VALUES ($1, $2, $3, $2::int * 100)"}}},
	{name: "new request lacks a backfill", want: `PUT /gift gets .* for data that the old one has prepared`,
		migration: `ALTER TABLE orders ADD wrapped bool`,
		edits: [][3]string{
			{"main.go", "status) VALUES ($1, $2, $3)", "status, wrapped) VALUES ($1, $2, $3, false)"},
			{"main.go", "return http.Listen", `
			http.HandleFunc("PUT /gift", func(w http.ResponseWriter, r *http.Request) {
				tag, _ := db.Exec(r.Context(), "UPDATE orders SET wrapped = true WHERE NOT wrapped")
				if tag.RowsAffected() == 0 {
					w.WriteHeader(422)
				}
			})
			return http.Listen`},
			{"compose.yaml", "replicas: 2", "replicas: 1"},
			{"check/data_test.go", "Storm:", "NoRollback: true, Storm:"},
			{"check/data_test.go", `price=25"`, `price=25", "PUT /gift"`},
		}},
	{name: "copied rows overtake their sequence", want: `the sequence of orders.id is behind its rows`,
		migration: `ALTER TABLE orders RENAME TO former;
			CREATE TABLE orders (id bigserial UNIQUE, item text, price int, status text,
				expires timestamptz DEFAULT now() + '30 days');
			INSERT INTO orders TABLE former; DROP TABLE former`},
	{name: "old worker drops what the new one has begun", want: `(?s)which begins after 1 commit of its work.*shipments`,
		edits: [][3]string{
			{"main.go", "if _, err := db.Exec(ctx, ship)", `db.Exec(ctx, ship)
				if _, err := db.Exec(ctx, "UPDATE orders SET status = 'packed' WHERE status = 'placed'")`},
			{"main.go", `known = ""`, `known = "packed"`},
			{"main.go", "WHERE status = 'placed' RETURNING", "WHERE status = 'packed' RETURNING"},
		}},
	{name: "old release needs a dropped key",
		want:      `(?s)Two POST /prize .* after the upgrade of 1 node.*extra rows in prizes`,
		migration: `ALTER TABLE prizes DROP CONSTRAINT prizes_pkey`,
		edits: [][3]string{
			{"compose.yaml", "replicas: 2", "replicas: 1"},
			{"main.go", "var isTaken bool", `var isTaken bool
				if _, err := tx.Exec(ctx, "LOCK prizes"); err != nil {
					return err
				}`},
			{"check/data_test.go", "Storm:", "NoRollback: true, Storm:"},
			{"check/data_test.go", `"kill"`, `"stall"`},
			{"check/data_test.go", `"POST /orders?item=$value&price=25", "GET /orders"`, `"POST /prize"`},
		}},
	{name: "numbers are lost", want: `lost effect: after the upgrade, orders has lost "25"`,
		migration: `UPDATE orders SET price = 0`},
	{name: "migration can't be repeated", want: `(?s)already exists.*is killed after a commit`,
		migration: "ALTER TABLE orders ADD note text;\n-- commit\nCREATE INDEX ON orders (note)"},
	{name: "old replica overwrites a new column", want: `orders lacks "gift" once the new release has served POST /orders`,
		migration: `ALTER TABLE orders ADD note text`,
		edits: [][3]string{
			{"main.go", "status) VALUES ($1, $2, $3)", "status, note) VALUES ($1, $2, $3, $4)"},
			{"main.go", `os.Getenv("NEW_STATUS")`, `os.Getenv("NEW_STATUS"), r.FormValue("note")`},
			{"main.go", "expires FROM old", "expires, note FROM old"},
			{"check/data_test.go", `price=25"`, `price=25&note=gift", "PUT /price?price=30"`},
		}},
	{name: "old release loses sight of new orders", want: `(?s)after a rollback.*NoRollback`,
		migration: `ALTER TABLE orders ADD sku text`,
		edits: [][3]string{
			{"compose.yaml", "replicas: 2", "replicas: 1"},
			{"main.go", "(item, price, status) VALUES ($1,", "(item, sku, price, status) VALUES ('', $1,"},
			{"main.go", "SELECT item", "SELECT coalesce(sku, item) AS item"},
		}},
}

func TestDeploysFromARevision(t *testing.T) {
	need.Postgres(t)
	if testing.Short() {
		t.Skip("long: builds the shop, and checks its deploy, for each change")
	}
	shop := newRepository(t)
	for isSafe, changes := range [][]change{unsafeChanges, safeChanges} {
		for _, c := range changes {
			t.Run(c.name, func(t *testing.T) {
				shop.apply(t, c)
				out, err := shop.run("go", "test", "-v", "-vet=off", "./check",
					"-sim.deployfrom=HEAD", "-sim.part=deploy", "-sim.dir=none", "-sim.shrinktime=0")
				if (err == nil) != (isSafe == 1) || !regexp.MustCompile(c.want).MatchString(out) {
					t.Errorf("want %q, and the test ends with %v", c.want, err)
				}
				t.Log(out)
			})
		}
	}
}

// A repository is the directory of one with the shop as its only commit.
type repository string

func newRepository(t *testing.T) repository {
	r := repository(t.TempDir())
	if err := os.CopyFS(string(r), os.DirFS("testdata/shop")); err != nil {
		t.Fatal(err)
	}
	const terrella = "github.com/terrella-go/terrella"
	source := strings.TrimSpace(repository(".").must(t, "go", "list", "-m", "-f={{.Dir}}", terrella))
	repository("..").must(t, "cp", "go.mod", "go.sum", string(r))
	r.must(t, "go", "mod", "edit", "-module=example.com/shop", "-replace="+terrella+"="+source)
	r.must(t, "git", "init", "-q")
	r.must(t, "git", "add", "-A")
	r.must(t, "git", "-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false",
		"commit", "-qm", "The first release")
	return r
}

// apply makes a change in the working tree, until the test ends.
func (r repository) apply(t *testing.T, c change) {
	t.Cleanup(func() {
		r.must(t, "git", "checkout", "-q", ".")
		r.must(t, "git", "clean", "-fdq")
	})
	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(string(r), name), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	if c.migration != "" {
		write("migrations/2.sql", c.migration)
	}
	for _, edit := range c.edits {
		text, err := os.ReadFile(filepath.Join(string(r), edit[0]))
		if err != nil || !strings.Contains(string(text), edit[1]) {
			t.Fatalf("%s lacks %q: %v", edit[0], edit[1], err)
		}
		write(edit[0], strings.Replace(string(text), edit[1], edit[2], 1))
	}
}

func (r repository) run(command string, args ...string) (string, error) {
	cmd := exec.Command(command, args...)
	cmd.Dir = string(r)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func (r repository) must(t *testing.T, command string, args ...string) string {
	t.Helper()
	out, err := r.run(command, args...)
	if err != nil {
		t.Fatalf("%s %v: %v\n%s", command, args, err, out)
	}
	return out
}
