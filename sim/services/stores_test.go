package services_test

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/smtp"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/serial/scenario"
	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/compose"
	"github.com/terrella-go/terrella/sim/services"
	"github.com/terrella-go/terrella/sim/workload"
)

// These tests show what workload.Serial sees of each kind of store.

func needLinux(t *testing.T) { need(t, func() (string, error) { return "", nil }) }

func eachStore(w *sim.World, f func(control.Store) error) {
	all := control.OfWorld(w).Serial().Stores()
	for _, server := range slices.Sorted(maps.Keys(all)) {
		for _, s := range all[server] {
			if err := f(s); err != nil && err != control.ErrStandby {
				w.Fatalf("%s: %v", server, err)
			}
		}
	}
}

func prepareStores(w *sim.World) {
	eachStore(w, func(s control.Store) error {
		if p, ok := s.(control.Preparer); ok {
			return p.Prepare(func() int { return 5000 })
		}
		return nil
	})
}

func wantTables(w *sim.World, want ...string) {
	var got []string
	eachStore(w, func(s control.Store) error {
		tables, err := s.Read()
		for _, t := range tables {
			got = append(got, fmt.Sprint(t.Name, t.Key, withoutPaths(t.Rows)))
		}
		return err
	})
	slices.Sort(got)
	if !slices.Equal(got, want) {
		w.Errorf("the tables are\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// withoutPaths returns each cell as only its column and its value.
func withoutPaths(rows []state.Row) (all [][]any) {
	for _, row := range rows {
		var cells []any
		for _, c := range row {
			cells = append(cells, struct{ column, value string }{c.Column, c.Value})
		}
		all = append(all, cells)
	}
	return all
}

func TestTablesOfPostgres(t *testing.T) {
	needPostgres(t)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		db := services.Postgres(w, "db", services.Standbys(1))
		run(w, db, `create schema s; create table s."Odd; name" (id serial primary key, t jsonb, b bytea, n text);
			create table parts (k int) partition by list (k); create table one partition of parts for values in (1);
			create view seen as select * from parts`)
		prepareStores(w)
		run(w, db, `insert into s."Odd; name" (t, b) values ('{"a": [1, 2]}', '{"c": 3}'); insert into parts values (1)`)
		defer hold(w, db, "insert into parts values (1)").close()
		wantTables(w, "parts[] [[{k 1}]]", "s.Odd; name[id] [[{b.c 3} {id 5001} {t.a 1} {t.a 2}]]")
	})
}

func TestSequenceOfPostgresMovesOnlyForwards(t *testing.T) {
	needPostgres(t)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		db := services.Postgres(w, "db")
		run(w, db, `create sequence restarted; alter sequence restarted restart with 12000;
			create sequence "in use"; select setval('"in use"', 300); create sequence few maxvalue 9`)
		prepareStores(w)
		run(w, db, `create table t as select nextval('restarted') a, nextval('"in use"') b, nextval('few') c`)
		wantTables(w, "t[] [[{a 17000} {b 5301} {c 1}]]")
	})
}

// In Bitnami's image, the superuser has no password unless the service gives it one.
func TestRowsThatAPolicyHidesFromTheProgramsUser(t *testing.T) {
	needPostgres(t)
	file := composeFile(t, `services: {db: {image: "bitnami/postgresql:15", environment: {POSTGRESQL_USERNAME: shop, `+
		`POSTGRESQL_PASSWORD: secret, POSTGRESQL_DATABASE: shop}}}`)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		query(w, compose.Up(w, file), `create table t as select 1 as n;
			alter table t enable row level security, force row level security`)
		wantTables(w, "t[] [[{n 1}]]")
	})
}

func TestDatabasesTellOfADeadlock(t *testing.T) {
	test := func(t *testing.T, start func(*sim.World, string, ...services.Option) *services.Server) {
		sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
			db := start(w, "db")
			run(w, db, "create table t (id int primary key, n int)", "insert into t values (1, 0), (2, 0)")
			stores := scenario.NewStores(control.OfWorld(w).Serial(), nil)
			if name, err := stores.Deadlocked(); name != "" || err != nil {
				w.Errorf("at first, %q has had a deadlock (%v)", name, err)
			}
			var both sync.WaitGroup
			for first := 1; first <= 2; first++ {
				both.Go(func() {
					const update = "update t set n = n + 1 where id = %d"
					c := &client{server: db}
					defer c.close()
					c.do("begin")
					c.do(update, first)
					time.Sleep(time.Second)
					c.do(update, 3-first) // this fails for one of them
				})
			}
			both.Wait()
			w.Run(time.Minute)
			if name, err := stores.Deadlocked(); name != "db" {
				w.Errorf("%q has had a deadlock (%v); want db", name, err)
			}
		})
	}
	t.Run("PostgreSQL", func(t *testing.T) {
		needPostgres(t)
		test(t, services.Postgres)
	})
	t.Run("MariaDB", func(t *testing.T) {
		needMariaDB(t)
		long(t)
		test(t, services.MariaDB)
	})
}

func TestLargeObjectsAndInheritedTablesOfPostgres(t *testing.T) {
	needPostgres(t)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		db := services.Postgres(w, "db")
		run(w, db, `create table cities (name text); create table capitals (state text) inherits (cities);
			create table towns () inherits (cities);
			insert into capitals values ('Bern', 'CH'); insert into towns values ('Thun'); select lo_from_bytea(0, 'scan')`)
		wantTables(w, "capitals[] [[{name Bern} {state CH}]]", "cities[] [[{name Bern}] [{name Thun}]]",
			"large objects[] [[{data scan}]]")
	})
}

// A program may store the number of its transaction. The references have to show that this varies.
func TestTransactionNumbersOfPostgresVary(t *testing.T) {
	needPostgres(t)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		seen := make(map[string]bool)
		for variation, name := range []string{"first", "second"} {
			db := services.Postgres(w, name)
			store := control.OfWorld(w).Serial().Stores()[name][0]
			err := store.(control.Preparer).Prepare(scenario.Offsets(variation))
			run(w, db, "create table audit as select txid_current()")
			tables, readErr := store.Read()
			if err := cmp.Or(err, readErr); err != nil {
				w.Fatal(err)
			}
			seen[fmt.Sprint(tables[0].Rows)] = true
		}
		if len(seen) != 2 {
			w.Errorf("both variations have stored %v", seen)
		}
	})
}

// A store that leaves out the untouched rows of large tables has to show the same changes as one that reads them all.
func TestLargeTablesOfPostgres(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it fills and reads large tables")
	}
	needPostgres(t)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		whole, tracked := services.Postgres(w, "whole"), services.Postgres(w, "tracked")
		stores := control.OfWorld(w).Serial().Stores()
		stores["tracked"][0].(control.Tracker).Track()
		read := func(db *services.Server, name, sql string) state.State {
			run(w, db, sql)
			tables, err := stores[name][0].Read()
			if err != nil {
				w.Fatal(err)
			}
			return tables
		}
		const fill = `create table keyed (a int, "b""" text, n int, primary key (a, "b"""));
			insert into keyed select i, 'x', 0 from generate_series(1, 2100) i;
			create table plain as select i / 2 as n from generate_series(1, 2100) i`
		all := state.NewTracker(read(whole, "whole", fill), time.Now())
		start := read(tracked, "tracked", fill)
		some := state.NewTracker(start, time.Now())
		if n := len(start[0].Rows) + len(start[1].Rows); n > 0 {
			w.Errorf("the first reading has %d rows; want none", n)
		}
		for _, sql := range []string{
			"select 1",
			"update keyed set n = 5 where a = 7; insert into keyed values (9000, 'y', 1)",
			"update keyed set n = 0 where a = 7; update plain set n = -1 where n = 3",
			"begin; delete from keyed; rollback",
			"delete from keyed where a = 8; update keyed set a = 9001 where a = 9",
			"delete from plain where ctid = (select ctid from plain where n = 10 limit 1)",
			"vacuum full",
			"truncate plain",
		} {
			want := changedRows(all.Changes(read(whole, "whole", sql), time.Now()))
			if got := changedRows(some.Changes(read(tracked, "tracked", sql), time.Now())); !slices.Equal(got, want) {
				w.Errorf("after %q, the changes are\n%.300s\nwant\n%.300s", sql, fmt.Sprint(got), fmt.Sprint(want))
			}
		}
	})
}

func changedRows(changes state.Changes) (texts []string) {
	for _, d := range changes {
		for _, row := range d.Written() {
			texts = append(texts, fmt.Sprint("+", d.Name, row))
		}
		for _, row := range d.Replaced() {
			texts = append(texts, fmt.Sprint("-", d.Name, row))
		}
	}
	slices.Sort(texts)
	return texts
}

func TestTablesOfPostgresBehindAPassword(t *testing.T) {
	needPostgres(t)
	long(t)
	for _, method := range []string{"password", "md5", "scram-sha-256"} {
		file := composeFile(t, `services: {db: {image: "postgres:15", environment: {POSTGRES_PASSWORD: secret, `+
			`POSTGRES_DB: shop, POSTGRES_INITDB_ARGS: --auth-host=`+method+`}}}`)
		sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
			query(w, compose.Up(w, file), "create table t as select 1 as n")
			wantTables(w, "t[] [[{n 1}]]")
		})
	}
}

func TestSerialFindsACommitThatIsNotSynced(t *testing.T) {
	needPostgres(t)
	long(t)
	sim.Config{Planted: true, Expect: "^lost effect: log lacks a row"}.Test(t, func(w *sim.World) {
		db := services.Postgres(w, "db", schema, services.Setting("synchronous_commit", "off"))
		w.Node("api", func(context.Context, *sim.Node) error {
			return http.ListenAndServe(":80", http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
				if _, err := once(db, "insert into log values (%s)", r.URL.Path[1:]); err != nil {
					out.WriteHeader(http.StatusServiceUnavailable)
				}
			}))
		})
		workload.Run(w, workload.System[*workload.HTTP]{Servers: []string{"api"}, Connect: workload.ConnectHTTP},
			workload.Serial[*workload.HTTP]{Requests: []string{"POST /$number"}})
	})
}

func TestTablesOfMariaDB(t *testing.T) {
	needMariaDB(t)
	long(t)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		db := services.MariaDB(w, "db")
		run(w, db, "create table `it's` (id int auto_increment primary key, j json, t text, n int)",
			"create view seen as select * from `it's`",
			"create table high (id int auto_increment primary key) auto_increment = 900000",
			"create sequence numbers", "create sequence few maxvalue 9")
		prepareStores(w)
		run(w, db, "insert into `it's` (j, t) values ('{\"a\": 1}', 'x\ty')", "create table later as select 2.50 as n",
			"insert into high values ()", "create table drawn as select nextval(numbers) as a, nextval(few) as b")
		wantTables(w, "drawn[] [[{a 5001} {b 1}]]",
			"high[id] [[{id 905000}]]", "it's[id] [[{id 5001} {j.a 1} {t x\ty}]]", "later[] [[{n 2.50}]]")
	})
}

func TestTablesOfSQLite(t *testing.T) {
	need(t, installed.SQLite)
	program, _ := installed.SQLite()
	for _, mode := range []string{"wal", "delete"} {
		sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
			w.Node("app", func(ctx context.Context, _ *sim.Node) error {
				cmd := exec.CommandContext(ctx, program, "-bail", "/tmp/app.db")
				in, _ := cmd.StdinPipe()
				io.WriteString(in, "pragma journal_mode = "+mode+`; pragma cache_size = 1;
					create table orders (id integer primary key, "it's" text);
					create table items (of references orders, n real);
					create virtual table search using fts5(text); create table search_alerts (n);
					insert into search values ('found');
					insert into orders values (null, 'é'); insert into items values (1, 2.5), (null, 1);
					begin; insert into items select 1, zeroblob(200000);`+"\n")
				return cmd.Run()
			})
			w.Run(time.Second)
			wantTables(w, "items[] [[{of orders-1} {n 2.5}] [{n 1.0}]]", "orders[id] [[{id orders-1} {it's é}]]",
				"search_alerts[] []", "search_content[id] [[{id search_content-1} {c0 found}]]")
		})
	}
}

func send(w *sim.World, method, url, key, body string) {
	r, _ := http.NewRequest(method, url, strings.NewReader(body))
	r.Header.Set("Idempotency-Key", key)
	r.Close = true
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		w.Fatal(err)
	}
	response.Body.Close()
}

func TestRequestsToAnOutsideService(t *testing.T) {
	needLinux(t)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		services.API(w, "http://pay", http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
			if body, _ := io.ReadAll(r.Body); string(body) == "declined" {
				out.WriteHeader(http.StatusPaymentRequired)
			}
		}))
		prepareStores(w)
		for i := range 2 {
			send(w, "POST", "http://pay/v1/charges", "a", "declined")
			send(w, "POST", "http://pay/v1/charges", "a", `{"amount": 1}`)
			send(w, "POST", "http://pay/v1/charges", "", `{"idempotencyKey": "b"}`)
			send(w, "POST", "http://pay/v1/refunds?amount=2", "", "")
			send(w, "PUT", "http://pay/v1/users/7", "", fmt.Sprint("plan ", i))
			send(w, "GET", "http://pay/v1/users/7", "", "")
		}
		wantTables(w, "POST pay/v1/charges[] [[{amount 1}] [{idempotencyKey b}] [{idempotencyKey b}]]",
			"POST pay/v1/refunds[] [[{amount 2}] [{amount 2}]]", "PUT pay/v1/users/*[] [[{(path) /v1/users/7} {body plan 1}]]")
	})
}

func TestMailAsATable(t *testing.T) {
	needLinux(t)
	file := composeFile(t, "services: {smtp: {image: axllent/mailpit}}")
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		compose.Up(w, file)
		for _, id := range []string{"<1@shop>", "<1@shop>", "<2@shop>"} {
			text := "Message-ID: " + id + "\nSubject: =?utf-8?q?Caf=C3=A9?=\nContent-Type: multipart/mixed; boundary=b\n\n" +
				"--b\nContent-Transfer-Encoding: base64\n\naGVsbG8=\n--b--\n"
			err := smtp.SendMail("smtp:1025", nil, "shop@example.com", []string{"ann@example.com"}, []byte(text))
			if err != nil {
				w.Fatal(err)
			}
		}
		const row = "[{from shop@example.com} {to ann@example.com} {subject Café} {body hello}]"
		wantTables(w, "mail[] ["+row+" "+row+" "+row+"]")
	})
}
