package e2e

import (
	"flag"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

var otherCheckout = flag.String("against", "", "the `directory` of an earlier checkout for BenchmarkSweeps")

// A sweepCost is what BenchmarkSweeps measures on one service.
type sweepCost struct {
	name    string
	service func(version, testing.TB) *desk
	// whole has the arguments of the complete sweep, and warm those of a short run that builds the same.
	whole, warm []string
	// The edit of one handler replaces some text in a file.
	file, old, new string
}

var (
	wholeDesk = []string{"test", "./e2e", "-v", "-timeout=0", "-sim.cover=none", "-sim.sweep"}
	warmDesk  = []string{"test", "./e2e", "-v", "-timeout=0", "-sim.cover=none", "-sim.seed=1"}
)

var sweepCosts = []sweepCost{
	{"desk", version.newDesk, wholeDesk, warmDesk, "handlers.go", `"a note"`, `"another note"`},
	{"3-tables", withTables(3), wholeDesk, warmDesk, "tables.go", "into t1 values", "into t1 (value) values"},
	{"30-tables", withTables(30), wholeDesk, warmDesk, "tables.go", "into t1 values", "into t1 (value) values"},
	{
		"races", func(v version, tb testing.TB) *desk { return v.newOffice(tb, tablesOfOffice) },
		[]string{"races"}, []string{"races", "--run=TestCreate_events"},
		"api.go", "update offers set n = n + 1", "update offers set n = n + 2",
	},
}

const handlerOfTable = `
func add_TABLE(ctx context.Context, value string) error {
	_, err := db.Exec(ctx, "insert into TABLE values ($1)", value)
	return err
}

func init() { routes["POST /TABLE"] = add_TABLE }
`

// withTables returns a service whose requests each write a table of their own.
func withTables(count int) func(version, testing.TB) *desk {
	return func(v version, tb testing.TB) *desk {
		d, source, schema := v.newDesk(tb), "package main\n\nimport \"context\"\n", ""
		var tables []string
		for i := range count {
			table := fmt.Sprint("t", i)
			tables = append(tables, table)
			source += strings.ReplaceAll(handlerOfTable, "TABLE", table)
			schema += fmt.Sprintf("create table %s (value text);\n", table)
		}
		d.write("tables.go", source)
		d.write("migrations/2.sql", schema)
		d.listOnly(tables...)
		return d
	}
}

// BenchmarkSweeps measures the CPU time of a complete sweep, and of the next one after an edit of one handler. Both are
// whole commands with their links, but their packages are compiled.
func BenchmarkSweeps(b *testing.B) {
	for _, c := range sweepCosts {
		b.Run(c.name, func(b *testing.B) {
			var whole, edited, earlier time.Duration
			for b.Loop() {
				d, cpu := c.measure(b, ownVersion())
				d.replace(c.file, c.old, c.new)
				whole, edited = whole+cpu, edited+c.sweep(d)
				if *otherCheckout != "" {
					_, cpu = c.measure(b, otherVersion(b))
					earlier += cpu
				}
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(whole.Seconds()/float64(b.N), "cpu-s")
			b.ReportMetric(float64(edited)/float64(whole), "edited/whole")
			if earlier > 0 {
				b.ReportMetric(float64(whole)/float64(earlier), "whole/earlier")
				b.ReportMetric(float64(edited)/float64(earlier), "edited/earlier")
			}
		})
	}
}

// measure runs the first complete sweep of a new copy of the service.
func (c sweepCost) measure(b *testing.B, v version) (*desk, time.Duration) {
	d := c.service(v, b)
	d.run(d.command, c.warm...)
	return d, c.sweep(d)
}

var countOfWorlds = regexp.MustCompile(`\d+ worlds`)

func (c sweepCost) sweep(d *desk) time.Duration {
	printed, cpu := d.run(d.command, c.whole...)
	d.Log(cpu.Round(time.Second), countOfWorlds.FindAllString(printed, -1), reusedWorlds.FindString(printed))
	return cpu
}

func otherVersion(b *testing.B) version {
	v := version{*otherCheckout, filepath.Join(b.TempDir(), "terrella")}
	v.copyOf(b, "testdata/office.txtar").run("go", "build", "-C", v.checkout, "-o", v.command, "./cmd/terrella")
	return v
}
