package services_test

import (
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/footprint"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

const tangledSchema = `create schema app; create sequence numbers;
	create table users (id int primary key); create table bans (id int); create table audit (n int);
	create table app.posts (id int default nextval('numbers'), author int references users on delete cascade);
	create table likes (author int references users); create table apart (n int);
	create table parts (k int) partition by list (k); create table one partition of parts for values in (1);
	create view authors as select * from users;
	create function is_banned(who int) returns boolean language sql as 'select exists (select from bans where id = who)';
	create table checked (id int check (not is_banned(id)));
	create function note() returns trigger language plpgsql as 'begin insert into audit values (1); return null; end';
	create trigger noted after delete on app.posts for each row execute function note();
	create function dynamic() returns void language plpgsql as $$begin execute 'delete from au' || 'dit'; end$$;
	create table ruled (n int); create rule copied as on insert to ruled do also insert into audit values (2);
	insert into users values (1), (2); insert into app.posts (author) values (1)`

// The server locks each table that a statement really uses, so its locks show whether a footprint is large enough.
func TestFootprintsHaveAllThatPostgresLocks(t *testing.T) {
	needPostgres(t)
	const locks = `; select relname || ' ' || (mode = 'RowExclusiveLock') from pg_locks join pg_class c on c.oid = relation
		where pid = pg_backend_pid() and relation >= 16384 and relkind <> 'i'; rollback`
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		run(w, services.Postgres(w, "db"), tangledSchema)
		store := control.OfWorld(w).Serial().Stores()["db"][0]
		catalog, err := store.(control.Cataloguer).Catalog()
		if err != nil {
			w.Fatalf("%v", err)
		}
		for sql, isUnderstood := range map[string]bool{
			"insert into app.posts (author) values (2)": true, "delete from authors where id = 1": true,
			"insert into parts values (1)": true, "insert into one values (1)": true, "insert into checked values (3)": true,
			"select from users where is_banned(id) and false or is_banned(7)":  true,
			"select from dynamic() where random() < 0 union select from apart": false, "insert into ruled values (1)": false,
		} {
			rows, err := store.(control.Querier).Query("begin; " + sql + locks)
			touched := catalog.Touches(sql)
			if err != nil || len(rows) < 2 || touched.IsUnknown == isUnderstood {
				w.Errorf("%s: it locks %q, and touches %v: %v", sql, rows, touched, err)
			}
			for _, row := range rows {
				table, isWritten, _ := strings.Cut(row, " ")
				if !touched.Conflicts(footprint.Of("table "+table, isWritten != "true")) {
					w.Errorf("%s: it locks %s, but touches only %v", sql, row, touched)
				}
			}
			if isUnderstood && touched.Conflicts(footprint.Of("table apart", true)) {
				w.Errorf("%s: it touches too much: %v", sql, touched)
			}
		}
	})
}
