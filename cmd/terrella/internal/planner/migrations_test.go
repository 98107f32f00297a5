package planner

import (
	"os"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/terrella-go/terrella/internal/stack/stackplan"
)

func TestMigrationsThatNobodyRuns(t *testing.T) {
	const settings = "\ntype settings struct { A string `env:\"KEY\"`; B int `env:\"PORT\" envDefault:\"80\"` }"
	for code, asks := range map[string]bool{"": true, `const source = "file://db/migrations"`: false} {
		s := &Stack{Top: t.TempDir(), Plan: &stackplan.Plan{Databases: []string{"db"}}}
		err := os.CopyFS(s.Top, fstest.MapFS{
			"main.go": {Data: []byte("package main\n" + code + settings)}, "db/migrations/1.sql": {},
		})
		if err != nil {
			t.Fatal(err)
		}
		var read sources
		if p := read.read(s.Top, s.Top, nil); !slices.Equal(p.variables, []string{"KEY"}) {
			t.Errorf("the variables without a default are %q", p.variables)
		}
		if got := s.aboutMigrations(&read); (got != nil) != asks {
			t.Errorf("with the code %q, the questions are %+v", code, got)
		}
	}
}
