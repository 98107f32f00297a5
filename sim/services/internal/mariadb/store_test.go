package mariadb

import (
	"strings"
	"testing"
)

func FuzzRows(f *testing.F) {
	const schema = `{"Database": "shop", "Table": "orders", "Name": "id", "Key": "PRI"}`
	f.Add(schema, "0\t[\"31\"]\n0\t[null]")
	f.Add(schema, "1\t[]")
	f.Fuzz(func(t *testing.T, schema, output string) {
		tables, err := tablesOf(strings.Split(schema, "\n"))
		if err != nil {
			return
		}
		lines := strings.Split(output, "\n")
		filled, err := fill(tables, lines)
		rows := 0
		for _, table := range filled {
			rows += len(table.Rows)
		}
		if err == nil && rows != len(lines) {
			t.Errorf("%d lines have given %d rows and no error", len(lines), rows)
		}
	})
}
