// Package sqlite reads a database of SQLite on the disk of a node.
//
// The installed sqlite3 opens a copy of the files in a world of its own. It recovers that copy as it
// would after a crash of the process, so it sees exactly the committed rows, and the node notices nothing.
package sqlite

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine/provision"
)

// Recognise returns the name of the database to which a write belongs, or "". Before its first commit,
// each process writes the header of the database or that of its write-ahead log.
func Recognise(file string, data []byte, off int64) string {
	const header, logHeader = "SQLite format 3\x00", "\x37\x7f\x06"
	name, isLog := strings.CutSuffix(file, "-wal")
	if off == 0 && (bytes.HasPrefix(data, []byte(header)) || isLog && bytes.HasPrefix(data, []byte(logHeader))) {
		return name
	}
	return ""
}

var client = sync.OnceValues(installed.SQLite)

// Missing returns an error if this machine lacks sqlite3.
func Missing() (err error) {
	kernel.Outside(func() { _, err = client() })
	return err
}

// A Database implements control.Store. The numbers of its rows have no gaps after a rollback, and can't be moved from outside.
type Database struct {
	Node, File string
	Disk       disk.FS

	files  []provision.File // as they were when it was last read
	output []byte
}

// Has reports whether a file is the database, its journal or its log.
func (d *Database) Has(file string) bool {
	return file == d.File || strings.HasPrefix(file, d.File+"-")
}

// Read returns the rows of all ordinary tables, and the texts of the tables for full-text search.
func (d *Database) Read() (s state.State, err error) {
	if Missing() != nil {
		return nil, errors.New("this machine lacks sqlite3, so install it")
	}
	var files []provision.File
	for _, suffix := range []string{"", "-wal", "-journal"} {
		if data := hooks.OfDisk(d.Disk).Peek(d.File + suffix); data != nil {
			files = append(files, provision.File{Name: "/copy/db" + suffix, Data: data})
		}
	}
	kernel.Outside(func() {
		if !reflect.DeepEqual(files, d.files) {
			d.output, err = dump(files)
		}
		if err == nil {
			d.files = files
			s, err = parse(d.output)
		}
	})
	return s, err
}

func dump(files []provision.File) ([]byte, error) {
	const output = "/copy/rows"
	program, _ := client() // see Missing
	return provision.Output(provision.Step{
		Script: `exec "$1" -batch -bail -init /dev/null /copy/db </copy/commands >` + output,
		Args:   []string{program}, Program: program, Keep: output,
		Files: append(slices.Clip(files), provision.File{Name: "/copy/commands", Data: []byte(commands)}),
	})
}

// commands write a query for each table, and run those. Each line of the output is a table or a row,
// as JSON. A virtual table for full-text search keeps its texts in a shadow table such as notes_content. All other
// shadow tables are indexes, whose rows depend on their history.
const commands = `
create temp view own as select name as tab from pragma_table_list
	where schema = 'main' and name not glob 'sqlite_*' and (type = 'table' or type = 'shadow' and name glob '*_content')
	order by name;
create temp view numbered as select tab, name from own, pragma_table_info(tab)
	where pk > 0 group by tab having count(*) = 1 and lower(type) = 'integer';
.once /copy/queries
select printf('select %Q; select ''['' || %s || '']'' from "%w";',
	json_object('Name', tab,
		'Columns', (select json_group_array(name) from pragma_table_info(tab)),
		'Key', (select json_group_array(name) from pragma_table_info(tab) where pk > 0),
		'Generated', (select json_group_array(name) from numbered n where n.tab = own.tab),
		'Parents', (select json_group_object("from", n.tab) from pragma_foreign_key_list(own.tab) f, numbered n
			where n.tab = f."table" collate nocase and coalesce(f."to", n.name) = n.name)),
	(select group_concat(printf('iif("%w" is null, ''null'', json_quote(hex("%w")))', name, name), ' || '','' || ')
		from pragma_table_info(tab)),
	tab) from own;
.read /copy/queries
`

// A heading comes before the rows of a table.
type heading struct {
	state.Table
	Columns []string
	// Parents has the table whose row numbers a column refers to.
	Parents map[string]string
}

// parse reads what the commands print. A row number gets the name of its table, as in "orders-3", so
// that it can be matched up like any other generated id.
func parse(output []byte) (s state.State, _ error) {
	var h *heading
	for line := range bytes.Lines(output) {
		if line[0] == '{' {
			h = new(heading)
			if err := json.Unmarshal(line, h); err != nil {
				return nil, err
			}
			s = append(s, h.begin())
			continue
		}
		var values []*state.Hex
		if err := json.Unmarshal(line, &values); err != nil || h == nil || len(values) != len(h.Columns) {
			return nil, fmt.Errorf("sqlite3 has printed %.100q instead of a row", line)
		}
		h.add(values)
	}
	return s, nil
}

// begin returns the table, in which the references to row numbers count as generated too.
func (h *heading) begin() *state.Table {
	for _, column := range h.Columns {
		if h.Parents[column] != "" {
			h.Generated = append(h.Generated, column)
		}
	}
	return &h.Table
}

func (h *heading) add(values []*state.Hex) {
	var row state.Row
	for i, column := range h.Columns {
		switch {
		case values[i] == nil:
		case slices.Contains(h.Generated, column):
			row = row.With(column, cmp.Or(h.Parents[column], h.Name)+"-"+string(*values[i]))
		default:
			row = row.With(column, string(*values[i]))
		}
	}
	h.Rows = append(h.Rows, row)
}
