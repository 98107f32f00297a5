// Package flakytable runs the tests of the well-known modules in modules.txt by terrella flaky, and prints a table of
// how they fare.
package flakytable

import (
	"cmp"
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/base/subprocess"
	"github.com/terrella-go/terrella/internal/search/campaign/flaky"
	"github.com/terrella-go/terrella/test/finding/corpus"
	"github.com/terrella-go/terrella/test/measure"
)

// modules has a line for each module: its path, its version, and packages.
//
//go:embed modules.txt
var modules string

// A Score counts the tests that keep their verdict in worlds.
type Score struct{ verbose bool }

// DefineFlags defines the flags of the score.
func (s *Score) DefineFlags(*corpus.Choice) {
	flag.BoolVar(&s.verbose, "v", false, "print the tests that don't pass in all worlds")
}

// Run prints a row for each module, and then the sum.
func (s *Score) Run(ctx context.Context, choice *corpus.Choice) error {
	command := filepath.Join(choice.Dir, "terrella")
	if out, err := exec.Command("go", "build", "-o", command, "./cmd/terrella").CombinedOutput(); err != nil {
		return fmt.Errorf("go build: %w\n%s", err, out)
	}
	fmt.Println("| module | tests | keep their verdict | can't run in a world | flaky | late | dependent |\n| --- | --- | --- | --- | --- | --- | --- |")
	tests, kept := 0, 0
	for line := range strings.Lines(modules) {
		fields := strings.Fields(line)
		if !choice.Only.MatchString(line) {
			continue
		}
		stored := filepath.Join(choice.Dir, fields[0]+"@"+fields[1]+".json")
		results, err := measure.Once(stored, func() ([]*flaky.Result, error) {
			return judge(command, filepath.Join(choice.Dir, "module"), fields[0], fields[1], fields[2:])
		})
		if ctx.Err() != nil { // an interrupted command has judged only some tests
			return errors.Join(ctx.Err(), os.RemoveAll(stored))
		}
		if err != nil {
			fmt.Printf("| %s %s | none: %s |\n", fields[0], fields[1], source.FirstLine(err.Error()))
			continue
		}
		same := 0
		count := make(map[flaky.Verdict]int)
		for _, r := range results {
			count[r.Verdict]++
			if r.Kept() {
				same++
			}
			if s.verbose && r.Verdict != flaky.Steady && r.Verdict != flaky.Skipped {
				fmt.Fprintf(os.Stderr, "%s %s.%s %d/%d calm=%t: %s (%s:%d) %s\n", r.Verdict, r.Package, r.Test, r.Failed, r.Worlds, r.Calm,
					source.FirstLine(r.Message), r.Site.File, r.Site.Line, source.FirstLine(r.Why))
			}
		}
		tests, kept = tests+len(results), kept+same
		fmt.Printf("| %s %s | %d | %d | %d | %d | %d | %d |\n", fields[0], fields[1], len(results), same,
			count[flaky.Unfit], count[flaky.Flaky], count[flaky.Late], count[flaky.Dependent])
	}
	if tests == 0 {
		return errors.New("no test was run")
	}
	fmt.Printf("| all | %d | %d (%.1f %%) |\n", tests, kept, 100*float64(kept)/float64(tests))
	return nil
}

// judge runs the tests of a module in a copy of it.
func judge(command, dir, module, version string, packages []string) ([]*flaky.Result, error) {
	os.RemoveAll(dir)
	defer os.RemoveAll(dir)
	download := exec.Command("go", "mod", "download", "-json", module+"@"+version)
	download.Dir = os.TempDir()
	out, err := download.Output()
	if err != nil {
		return nil, fmt.Errorf("go mod download: %w: %s", err, out)
	}
	var at struct{ Dir string }
	if err := json.Unmarshal(out, &at); err != nil {
		return nil, err
	}
	if err := os.CopyFS(dir, os.DirFS(at.Dir)); err != nil {
		return nil, err
	}
	if _, err := os.Stat(filepath.Join(dir, "go.mod")); err != nil {
		init := exec.Command("go", "mod", "init", module)
		init.Dir = dir
		if out, err := init.CombinedOutput(); err != nil {
			return nil, fmt.Errorf("go mod init: %w: %s", err, out)
		}
	}
	// Some modules lack what only their tests need.
	cmd := exec.Command(command, append([]string{"flaky", "--json", "--out=", "--runs=40", "--limit=1s", "--patience=20s"}, packages...)...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "GOFLAGS=-mod=mod", "GOWORK=off")
	said, err := subprocess.Output(cmd)
	var found struct{ Tests []*flaky.Result }
	if json.Unmarshal(said, &found) != nil || len(found.Tests) == 0 {
		return nil, cmp.Or(err, errors.New("it has no tests"))
	}
	return found.Tests, nil
}
