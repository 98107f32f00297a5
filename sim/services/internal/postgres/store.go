package postgres

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/internal/control"
)

// A store reads the tables of a server. It connects from the server's own node, where no fault is in
// the way, and keeps its sessions, because a new one costs more than all of its queries.
type store struct {
	node     *sim.Node
	port     string
	account  account // with the database that the service names
	sessions map[string]*connection
}

type connection struct {
	net.Conn
	*session
}

// storage returns how the server on a port is read.
func (p *postgres) storage(port string) control.Storage {
	a := account{p.user, p.userPassword, p.database}
	if p.password != "" {
		a.user, a.password = p.superuser, p.password
	}
	return control.Storage{Transactional: true, Open: func(node any, _ bool) control.Store {
		return &store{node.(*sim.Node), port, a, make(map[string]*connection)}
	}}
}

// queryLimit is how much virtual time a query gets.
const queryLimit = 10 * time.Second

// query runs some statements, and returns the first column of their rows.
func (s *store) query(database, sql string) (values []string, err error) {
	c := s.sessions[database]
	isNew := c == nil
	if isNew {
		if c, err = s.connect(database); err != nil {
			return nil, err
		}
	}
	c.SetDeadline(time.Now().Add(queryLimit))
	results, err := c.query(sql)
	if c.broken {
		c.Close()
		delete(s.sessions, database)
		if !isNew { // the server may have restarted
			return s.query(database, sql)
		}
	}
	for _, r := range results {
		for _, row := range r.rows {
			values = append(values, row[0])
		}
	}
	return values, err
}

func (s *store) connect(database string) (*connection, error) {
	ctx, cancel := context.WithTimeout(context.Background(), queryLimit)
	defer cancel()
	conn, err := s.node.Net().DialContext(ctx, "tcp", net.JoinHostPort("127.0.0.1", s.port))
	if err != nil {
		return nil, err
	}
	conn.SetDeadline(time.Now().Add(queryLimit))
	a := s.account
	a.database = database
	session, err := logIn(conn, a, "lock_timeout", "1s", "jit", "off", "max_parallel_workers_per_gather", "0")
	if err != nil {
		conn.Close()
		return nil, err
	}
	session.mostRows = math.MaxInt
	s.sessions[database] = &connection{conn, session}
	return s.sessions[database], nil
}

// databases returns those that may have tables. The one called postgres is in each server, and is left
// out if nobody has used it.
func (s *store) databases() ([]string, error) {
	names, err := s.query(s.account.database, `select datname from pg_database
		where not pg_is_in_recovery() and datallowconn and not datistemplate and (
			datname <> 'postgres' or datname = current_database() or pg_stat_get_db_numbackends(oid) > 0 or
			pg_stat_get_db_tuples_inserted(oid) > 0)`)
	if err == nil && names == nil {
		err = control.ErrStandby
	}
	return names, err
}

// moveSequence leaves a sequence alone unless it counts upwards and has plenty of room.
const moveSequence = `select setval(seqrelid, n) from pg_sequence,
	lateral (select coalesce(pg_sequence_last_value(seqrelid), seqstart - 1) + %d * seqincrement) next(n)
	where seqrelid = %s and seqincrement > 0 and n >= seqmin and n < seqmax / 2;`

func (s *store) Prepare(offset func() int) error {
	databases, err := s.databases()
	for _, database := range databases {
		sequences, failed := s.query(database, `select seqrelid from pg_sequence
			where has_sequence_privilege(seqrelid, 'update')`)
		var sql strings.Builder
		for _, oid := range sequences {
			fmt.Fprintf(&sql, moveSequence, offset(), oid)
		}
		if failed == nil {
			_, failed = s.query(database, sql.String())
		}
		err = errors.Join(err, failed)
	}
	return err
}

// tablesQuery describes the user's tables. A partition is read through its parent, and the tables of
// extensions are left out.
const tablesQuery = `select json_build_object('Name', c.oid::regclass::text, 'Key', array(
		select attname from pg_attribute where attrelid = c.oid and
			attnum = any((select indkey from pg_index where indrelid = c.oid and indisprimary)::int2[])))
	from pg_class c where c.oid >= 16384 and relkind in ('r', 'p', 'm') and relispopulated and relpersistence <> 't'
		and (select 1 from pg_inherits where inhrelid = c.oid limit 1) is null
		and (select 1 from pg_depend where classid = c.tableoid and objid = c.oid and deptype = 'e') is null`

func (s *store) Read() (all state.State, err error) {
	databases, err := s.databases()
	for _, database := range databases {
		tables, failed := s.read(database)
		all, err = append(all, tables...), errors.Join(err, failed)
	}
	return all, err
}

// read takes all rows of a database in one statement, and so from one snapshot.
func (s *store) read(database string) (tables state.State, _ error) {
	described, err := s.query(database, tablesQuery)
	if err != nil {
		return nil, err
	}
	var parts []string
	for i, text := range described {
		t := &state.Table{Database: database}
		if err := json.Unmarshal([]byte(text), t); err != nil {
			return nil, err
		}
		parts = append(parts, fmt.Sprintf("select '%d ' || row_to_json(t.*)::text from %s t", i, t.Name))
		t.Name = strings.ReplaceAll(t.Name, `"`, "") // the server has quoted it
		tables = append(tables, t)
	}
	rows, err := s.query(database, strings.Join(parts, " union all "))
	for _, text := range rows {
		number, row, _ := strings.Cut(text, " ")
		i, _ := strconv.Atoi(number) // it is ours
		tables[i].Rows = append(tables[i].Rows, decodeBytes(state.Row{}.With("", row)))
	}
	return tables, err
}

// decodeBytes opens the values of the type bytea, in which programs often keep JSON.
func decodeBytes(row state.Row) (decoded state.Row) {
	for _, c := range row {
		var data state.Hex
		if digits, ok := strings.CutPrefix(c.Value, `\x`); ok && data.UnmarshalText([]byte(digits)) == nil {
			decoded = decoded.With(c.Column, string(data))
		} else {
			decoded = append(decoded, c)
		}
	}
	return decoded
}
