package mariadb

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
)

// A store reads the tables of a server through its own client, on its node.
type store struct {
	query  func(sql string) ([]string, error)
	schema []string // what columnsQuery has returned last
}

func storage(client *image.SQL) control.Storage {
	return control.Storage{Transactional: true, Open: func(node any, inImage bool) control.Store {
		return &store{query: func(sql string) ([]string, error) {
			return client.Query(node.(*sim.Node), inImage, "set lock_wait_timeout = 1, sql_mode = '';"+sql)
		}}
	}}
}

const (
	usersOwn     = ` table_schema not in ('mysql', 'sys', 'information_schema', 'performance_schema') `
	columnsQuery = `select json_object('Database', table_schema, 'Table', table_name, 'Name', column_name,
			'Key', column_key)
		from information_schema.columns where` + usersOwn + `and concat(table_schema, '.', table_name) not in (
			select concat(table_schema, '.', table_name) from information_schema.tables
			where` + usersOwn + `and table_type in ('VIEW', 'SEQUENCE'))
		order by table_schema, table_name, ordinal_position;`
	// countersQuery leaves out the types that have too few numbers. A sequence has no column.
	countersQuery = `select json_object('Database', table_schema, 'Table', table_name, 'Name', column_name)
		from information_schema.columns where` + usersOwn + `and extra = 'auto_increment' and data_type in ('int', 'bigint')
		order by table_schema, table_name;
		select json_object('Database', table_schema, 'Table', table_name)
		from information_schema.tables where` + usersOwn + `and table_type = 'SEQUENCE'
		order by table_schema, table_name;`
	// moveCounter begins where the schema has set the counter, or else after the highest number in use.
	moveCounter = `set @move = (select concat('alter table ', x'%[1]x', ' auto_increment = ',
			greatest(coalesce(max(%[2]s), 0) + 1, coalesce((select auto_increment from information_schema.tables
				where table_schema = x'%[4]x' and table_name = x'%[5]x'), 1)) + %[3]d)
		from %[1]s); prepare statement from @move; execute statement;`
	// moveSequence leaves a sequence alone unless it counts upwards and has plenty of room.
	moveSequence = `set @move = coalesce((select concat('do setval(', x'%[1]x', ', ',
			next_not_cached_value + (%[2]d - 1) * increment, ')')
		from %[1]s where increment > 0 and next_not_cached_value + %[2]d * increment < maximum_value / 2), 'do 0');
		prepare statement from @move; execute statement;`
)

// A column is a row of columnsQuery or countersQuery.
type column struct{ Database, Table, Name, Key string }

func quoted(name string) string { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }

func (c *column) table() string { return quoted(c.Database) + "." + quoted(c.Table) }

func columnsIn(rows []string) (all []column, err error) {
	err = json.Unmarshal([]byte("["+strings.Join(rows, ",")+"]"), &all)
	return all, err
}

func (s *store) Prepare(offset func() int) error {
	rows, err := s.query(countersQuery)
	if err != nil {
		return err
	}
	counters, err := columnsIn(rows)
	if err != nil {
		return err
	}
	var sql strings.Builder
	for _, c := range counters {
		if c.Name == "" {
			fmt.Fprintf(&sql, moveSequence, c.table(), offset())
		} else {
			fmt.Fprintf(&sql, moveCounter, c.table(), quoted(c.Name), offset(), c.Database, c.Table)
		}
	}
	s.schema, err = s.query(sql.String() + columnsQuery)
	return err
}

// HasBrokenDeadlock implements [control.DeadlockBreaker].
func (s *store) HasBrokenDeadlock() (bool, error) {
	rows, err := s.query("show global status where variable_name = 'Innodb_deadlocks' and value > 0;")
	return len(rows) > 0, err
}

// Read asks for the rows and the schema together, since it takes long to start the client. If the
// schema has changed, it asks again.
func (s *store) Read() (state.State, error) {
	tables, err := tablesOf(s.schema)
	if err != nil {
		return nil, err
	}
	sql := columnsQuery + "start transaction with consistent snapshot;"
	for i, t := range tables {
		sql += fmt.Sprintf("select %d, json_array(%s) from %s;", i, strings.Join(t.values, ", "), t.columns[0].table())
	}
	rows, err := s.query(sql)
	if err != nil {
		s.schema = nil
		return nil, err
	}
	schema := slices.DeleteFunc(slices.Clone(rows), func(row string) bool { return !strings.HasPrefix(row, "{") })
	if !slices.Equal(schema, s.schema) {
		s.schema = schema
		return s.Read()
	}
	return fill(tables, rows[len(schema):])
}

// A table has the expressions that select its columns.
type table struct {
	state.Table
	columns []column
	values  []string
}

func tablesOf(schema []string) (all []*table, _ error) {
	columns, err := columnsIn(schema)
	for i, c := range columns {
		if i == 0 || c.table() != columns[i-1].table() {
			all = append(all, &table{Table: state.Table{Database: c.Database, Name: c.Table}})
		}
		t := all[len(all)-1]
		t.columns, t.values = append(t.columns, c), append(t.values, "hex(cast("+quoted(c.Name)+" as binary))")
		if c.Key == "PRI" {
			t.Key = append(t.Key, c.Name)
		}
	}
	return all, err
}

// fill adds rows to their tables. Each begins with the number of its table.
func fill(tables []*table, rows []string) (s state.State, _ error) {
	for _, line := range rows {
		number, text, _ := strings.Cut(line, "\t")
		i, err := strconv.Atoi(number)
		var values []*state.Hex
		err = cmp.Or(err, json.Unmarshal([]byte(text), &values))
		if err != nil || i < 0 || i >= len(tables) || len(values) != len(tables[i].columns) {
			return nil, fmt.Errorf("its client has printed %.100q instead of a row", line)
		}
		var row state.Row
		for k, value := range values {
			if value != nil {
				row = row.With(tables[i].columns[k].Name, string(*value))
			}
		}
		tables[i].Rows = append(tables[i].Rows, row)
	}
	for _, t := range tables {
		s = append(s, &t.Table)
	}
	return s, nil
}
