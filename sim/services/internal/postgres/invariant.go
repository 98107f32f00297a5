package postgres

// This file checks invariants after each commit of a world that is over. A hot standby starts from the world's first
// disk, and gets the world's log one commit at a time. So the queries see just what the server had after each commit,
// with the work of triggers and migrations, and the world can't notice them.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/machine/provision"
	simnet "github.com/terrella-go/terrella/net"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// retryEvery is how often the standby looks for more of the log. Like all times here, it is virtual.
const retryEvery = 2 * time.Millisecond

// standbyTimeout limits the wait for its start, for the replay of a commit, and for a query. Work
// takes no time there, so only a standby that waits for something gets that far.
const standbyTimeout = 10 * time.Second

// A standby replays one log.
type standby struct {
	*audit
	log     *wal
	commits []commit     // after which it checks
	fed     position     // up to where it has the log
	host    *simnet.Host // nil until it takes connections
	session *session     // nil while it has none
	names   int          // of prepared statements, so far
}

// A check is an invariant, as the standby runs it.
type check struct {
	server.Invariant
	prepared     string // the name of its statement, or ""
	ran, everRan bool   // on the present log, and on any
	err          error  // why it has not
}

func (c *check) misuse(format string, args ...any) *control.Breach {
	return &control.Breach{Property: c.Name, Message: fmt.Sprintf(format, args...), Site: c.Site, Misuse: true}
}

// step returns how the standby starts.
func (s *standby) step(first *hooks.Image) provision.Step {
	args := slices.Concat(s.Command, []string{"-p", "5432", "-k", ""})
	for _, setting := range []string{
		"listen_addresses=127.0.0.1", "hba_file=/trust", "ssl=off", "fsync=off", "archive_mode=off", "hot_standby=on",
		"primary_conninfo=", "restore_command=", "recovery_min_apply_delay=0", "logging_collector=off",
		"log_min_messages=fatal", "idle_in_transaction_session_timeout=0", "lock_timeout=10ms",
		fmt.Sprint("recovery_target_timeline=", s.log.timeline), fmt.Sprint("wal_retrieve_retry_interval=", retryEvery),
	} {
		args = append(args, "-c", setting)
	}
	return provision.Step{
		Script: `cd "$1"; shift; exec "$@"`, Args: append([]string{cmp.Or(s.Dir, "/")}, args...),
		Env: s.Environment(s.Service.Env), Program: s.Command[0], Before: first,
		Files: []provision.File{
			{Name: "/trust", Data: []byte("host all all 127.0.0.1/32 trust\n")}, {Name: s.data + "/standby.signal"},
		},
		Around: s.prepare,
	}
}

// prepare gives the standby the log of the world up to its first state, in the place of its own.
func (s *standby) prepare(d *disk.Disk) error {
	dir := s.logPath()
	own, err := d.ReadDir(dir)
	for _, f := range own {
		if !f.IsDir() {
			err = errors.Join(err, d.Remove(path.Join(dir, f.Name())))
		}
	}
	if h := s.log.history; h.name != "" {
		err = errors.Join(err, disk.WriteFile(d, path.Join(dir, h.name), h.data, 0o600))
	}
	return errors.Join(err, s.feed(d, s.log.commits[0].end))
}

// feed gives the standby the log up to a position.
func (s *standby) feed(d *disk.Disk, to position) error {
	from := s.fed
	s.fed = max(from, to)
	return s.log.copyTo(d, s.logPath(), from, to, false)
}

// run goes from commit to commit, until it finds a breach that the test does not accept.
func (s *standby) run(ctx context.Context, d *disk.Disk, host *simnet.Host) error {
	for began := time.Now(); !saysReady(s.peek(d, "postmaster.pid")); time.Sleep(retryEvery) {
		if time.Since(began) > standbyTimeout {
			return errors.New("it does not get ready")
		}
	}
	s.host = host
	for _, c := range s.checks {
		c.ran, c.prepared = false, ""
	}
	for _, commit := range s.commits {
		if err := s.feed(d, commit.end); err != nil {
			return err
		}
		time.Sleep(retryEvery)
		for _, c := range s.checks {
			breach, err := s.check(ctx, c, commit)
			if err != nil {
				return err
			}
			if breach == nil {
				continue
			}
			accepted := s.report(breach)
			if !accepted {
				return nil
			}
		}
		s.checked[commit] = true
	}
	s.reportOtherDatabases(ctx)
	return nil
}

// logIn begins a session in a database.
func (s *standby) logIn(ctx context.Context, database string) (*session, error) {
	conn, err := s.host.DialContext(ctx, "tcp", "127.0.0.1:5432")
	if err != nil {
		return nil, err
	}
	session, err := logIn(timedConn{conn}, account{user: s.superuser, database: database})
	if err != nil {
		conn.Close()
		return nil, err
	}
	return session, nil
}

// A timedConn has a deadline for the response to each request.
type timedConn struct{ net.Conn }

func (c timedConn) Write(request []byte) (int, error) {
	c.SetDeadline(time.Now().Add(standbyTimeout))
	return c.Conn.Write(request)
}

// usedTables finds the tables that the present transaction has locked, and that have ever had a row.
const usedTables = `select 1 from pg_locks join pg_class c on c.oid = relation
	where pid = pg_backend_pid() and relkind = 'r' and c.oid >= 16384 and pg_relation_size(c.oid) > 0`

// reportOtherDatabases reports an invariant whose tables have rows in another database, where it is not checked. A
// database that has only the schema, as one for other tests does, hides nothing.
func (s *standby) reportOtherDatabases(ctx context.Context) {
	if s.session == nil {
		return
	}
	others, err := s.session.query("select datname from pg_database " +
		"where oid >= 16384 and not datistemplate and datname <> current_database() order by oid")
	if err != nil {
		return
	}
	for _, row := range others[0].rows {
		other, err := s.logIn(ctx, row[0])
		if err != nil {
			continue
		}
		for _, c := range s.checks {
			// The statements of one query are one transaction, so the locks of the first show its tables.
			results, err := other.query("explain " + c.statement() + "; " + usedTables)
			if err == nil && results[len(results)-1].count > 0 {
				s.report(&control.Breach{Property: c.Name, Site: c.Site, Message: fmt.Sprintf(
					"it was not checked in the database %s, where its tables have rows too. It is checked only in %s, "+
						"which the server's URL names", row[0], s.database)})
			}
		}
		other.end()
	}
}

// These are codes of errors. The first say that a table, a column, a function, a type, a schema or
// the database is not there.
var notThere, syntaxError = strings.Fields("42P01 42703 42883 42704 3F000 3D000"), "42601"

// check returns a breach unless an invariant holds after a commit, or its tables are yet to come.
func (s *standby) check(ctx context.Context, c *check, after commit) (*control.Breach, error) {
	found, err := s.query(ctx, c, after.end)
	failed := new(sqlError)
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded):
		return c.misuse("its query does not end"), nil
	case err != nil && !errors.As(err, &failed):
		return nil, err
	case err != nil && !c.ran && slices.Contains(notThere, failed.code):
		c.err = err
		return nil, nil
	case failed.code == syntaxError && !c.ran:
		return c.misuse("its query fails: %v; it has to be one SELECT", err), nil
	case err != nil && !c.ran:
		return c.misuse("its query fails: %v", err), nil
	case err != nil:
		return s.blame(c, after, "its query fails: "+err.Error()), nil
	}
	c.ran, c.everRan = true, true
	if found.count > 0 {
		return s.blame(c, after, "its query returns "+found.String()), nil
	}
	return nil, nil
}

// query runs that of an invariant, once the standby has applied the log up to a position. It logs in
// again if its session has ended, as it does when the program drops the database.
func (s *standby) query(ctx context.Context, c *check, at position) (found result, err error) {
	if s.session != nil {
		found, err = s.execute(c, at)
		if !s.session.broken || errors.Is(err, os.ErrDeadlineExceeded) {
			return found, err
		}
		for _, c := range s.checks {
			c.prepared = ""
		}
	}
	if at != s.log.commits[0].end {
		time.Sleep(250 * time.Millisecond) // for the replay, which may create or drop the database
	}
	s.session, err = s.logIn(ctx, s.database)
	if err != nil {
		return result{}, err
	}
	return s.execute(c, at)
}

// execute is query in the present session.
func (s *standby) execute(c *check, at position) (result, error) {
	for pause := retryEvery; pause < standbyTimeout; pause *= 2 {
		sql, fresh := fmt.Sprintf("select pg_last_wal_replay_lsn() >= '%v';", at), c.prepared == ""
		if fresh {
			s.names++
			c.prepared = fmt.Sprint("invariant", s.names)
			sql += fmt.Sprintf("prepare %s as %s;", c.prepared, c.statement())
		}
		all, err := s.session.query(sql + "execute " + c.prepared)
		if err != nil {
			c.prepared = "" // a migration may have changed its columns
		}
		switch {
		case s.session.broken:
			return result{}, err
		case firstValue(all) == "f":
			time.Sleep(pause)
		case err == nil:
			return all[len(all)-1], nil
		case fresh:
			return result{}, err
		}
	}
	return result{}, fmt.Errorf("its replay does not reach %v; was a limit such as max_connections raised?", at)
}

func (c *check) statement() string { return "select * from (\n" + withoutEnd(c.Query) + "\n) q" }

// end matches the semicolon at the end of a statement, with the comments after it.
var end = regexp.MustCompile(`;(\s|;|--.*|/\*.*?\*/)*$`)

func withoutEnd(query string) string {
	if rest := end.ReplaceAllString(query, ""); strings.Count(rest, "'")%2 == 0 || strings.Count(query, "'")%2 == 1 {
		return rest
	}
	return query // that semicolon is a part of a string
}

// blame returns the breach of a commit.
func (s *standby) blame(c *check, guilty commit, what string) *control.Breach {
	b := &control.Breach{Property: c.Name, Site: c.Site, Message: "before the first commit, " + what}
	if guilty.begin == 0 {
		return b
	}
	b.Message = "after the commit of a prepared transaction, " + what
	if b.Data, b.Offset = s.log.longestPiece(guilty); guilty.id != 0 {
		b.Transaction = fmt.Sprint(guilty.id)
		b.Message = "after transaction " + b.Transaction + ", " + what
	}
	return b
}

// String tells of some rows, as in "1 row: account=7, sum=-20".
func (r result) String() string {
	const widest = 60
	var rows []string
	for _, row := range r.rows {
		var values []string
		for i, value := range row[:min(len(row), len(r.columns))] {
			value = source.Shorten(strings.Join(strings.Fields(value), " "), widest, widest/2)
			values = append(values, r.columns[i]+"="+value)
		}
		rows = append(rows, strings.Join(values, ", "))
	}
	if r.count > len(rows) {
		rows = append(rows, "…")
	}
	return source.Count(r.count, "row") + ": " + strings.Join(rows, "; ")
}
