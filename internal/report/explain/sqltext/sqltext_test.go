package sqltext

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var statements = []struct {
	text string
	want Statement
}{
	{"", Statement{}},
	{"SELECT sweep()", Statement{MayCall: true}},
	{`insert into shop."Orders" (id, "name") values ($1, $2) on conflict (id) do update set n = 1`, Statement{
		Targets: []string{"orders"}, Operations: []string{"INSERT", "UPDATE"}, Upsert: true, MayCall: true,
		HasParameters: true, Columns: map[string]string{"$1": "id", "$2": "name"},
	}},
	{"UPDATE wallets SET Balance = $2, n = n + 1 WHERE owner = $1 AND kind = '$3' RETURNING n", Statement{
		Targets: []string{"wallets"}, Operations: []string{"UPDATE"}, Assigned: []string{"balance"},
		Where:         []Equality{{Column: "owner", Parameter: "$1"}, {Column: "kind", Literal: "$3"}},
		HasParameters: true, Columns: map[string]string{"$1": "owner", "$2": "Balance"},
	}},
	{"SELECT `n` FROM `stock` WHERE `stock`.`id` = -7;", Statement{Where: []Equality{{Column: "id", Literal: "-7"}}}},
	{"SELECT n FROM stock WHERE id = 7 AND n > 0", Statement{}},
	{"SELECT n FROM stock WHERE id = ANY($1)", Statement{
		MayCall: true, HasParameters: true, Columns: map[string]string{"$1": "id"},
	}},
	{"WITH gone AS (DELETE FROM ONLY jobs RETURNING id) SELECT id FROM gone FOR UPDATE OF gone", Statement{
		Targets: []string{"jobs"}, Operations: []string{"UPDATE", "DELETE"}, MayCall: true,
	}},
	{"INSERT IGNORE INTO `shop`.`Stock` SET n = 1 ON DUPLICATE KEY UPDATE `n` = 2", Statement{
		Targets: []string{"stock"}, Operations: []string{"INSERT", "UPDATE"},
	}},
	{"TRUNCATE TABLE jobs", Statement{Targets: []string{"jobs"}, Operations: []string{"TRUNCATE"}}},
	{"ROLLBACK", Statement{}},
	{"rollback work to savepoint p", Statement{ToSavepoint: true}},
	{"SET synchronous_commit TO off", Statement{Durability: true, State: Setting}},
	{"SET LOCAL search_path = x", Statement{}},
	{"SELECT pg_try_advisory_lock(1)", Statement{MayCall: true, State: AdvisoryLock}},
	{"SELECT pg_advisory_unlock(1)", Statement{MayCall: true, State: AdvisoryLock, Releases: true}},
	{"SELECT pg_advisory_xact_lock(1)", Statement{MayCall: true}},
	{"prepare one as select 1", Statement{State: PreparedStatement}},
	{"PREPARE TRANSACTION 'one'", Statement{}},
	{"UNLISTEN jobs", Statement{State: Subscription, Releases: true}},
	{"CREATE TEMP TABLE t () ON COMMIT DROP", Statement{MayCall: true, State: TemporaryTable, Releases: true}},
	{"discard all", Statement{ResetsSession: true}},
}

func TestParse(t *testing.T) {
	for _, c := range statements {
		if diff := cmp.Diff(c.want, Parse(c.text)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", c.text, diff)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, c := range statements {
		f.Add(c.text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		s := Parse(text)
		for _, table := range s.Targets {
			if table != TableName(table) {
				t.Errorf("the target %q is not in the form of TableName", table)
			}
		}
		for _, e := range s.Where {
			if e.Column == "" || e.Parameter != "" && e.Literal != "" {
				t.Errorf("%+v does not compare one column with one operand", e)
			}
		}
		for parameter, column := range s.Columns {
			if !strings.Contains(text, parameter) || !strings.Contains(text, column) {
				t.Errorf("the text lacks the parameter %q or its column %q", parameter, column)
			}
		}
		if s.Assigned != nil && s.Where == nil {
			t.Errorf("%q are assigned, but no row is selected", s.Assigned)
		}
	})
}
