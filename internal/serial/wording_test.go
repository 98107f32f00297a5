package serial

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "write the golden files anew")

// TestWording compares what the user is told in each row of the tables with the files in testdata.
func TestWording(t *testing.T) {
	var verdicts, summaries strings.Builder
	add := func(b *strings.Builder, name string, lines []string) {
		if lines != nil {
			fmt.Fprintf(b, "== %s\n%s\n\n", name, strings.Join(lines, "\n"))
		}
	}
	for _, row := range verdictRows {
		add(&verdicts, row.name, linesOf(row.judge(t)))
	}
	add(&verdicts, "a burst oversells the stock", linesOf(judgeBurst(buy, 6)))
	for _, row := range summaryRows {
		c := complete(row.program.spec().Summary())
		lines := slices.Concat(c.Warnings, c.Jobs)
		for _, s := range c.Subjects {
			lines = append(lines, strings.TrimSpace(fmt.Sprintf("%s: %v %s", s.Name, s.Writes, s.Problem)))
		}
		add(&summaries, row.name, lines)
	}
	checkGolden(t, "verdicts.golden", verdicts.String())
	checkGolden(t, "summaries.golden", summaries.String())
}

func linesOf(v Verdict) (lines []string) {
	for _, f := range v.Findings {
		lines = append(lines, f.Kind+": "+f.Message("(how long it has lasted)"))
		lines = append(lines, f.Options...)
	}
	for _, warning := range distinct(v.Warnings) {
		lines = append(lines, "warning: "+warning)
	}
	return lines
}

func checkGolden(t *testing.T, name, got string) {
	t.Helper()
	name = filepath.Join("testdata", name)
	if *update {
		if err := os.WriteFile(name, []byte(got), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	wanted := strings.Split(string(want), "\n== ")
	for i, section := range strings.Split(got, "\n== ") {
		if i < len(wanted) && section != wanted[i] {
			t.Errorf("%s has\n%s\nbut the report is now\n%s", name, wanted[i], section)
			break
		}
	}
	if got != string(want) {
		t.Errorf("%s is out of date; if the new wording is right, run this test with -update", name)
	}
}
