package snapshots

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/failure/migrate"
)

const off = "-sim.snapshots=false"

// wantExact checks that all worlds of a sweep but its first use snapshots, and are the same without.
func wantExact(t *testing.T, subject string, flags ...string) (with *run) {
	t.Helper()
	with, without := passes(t, subject, flags...), passes(t, subject, append(flags, off)...)
	wantSameWorlds(t, with, without)
	if with.resumed() < len(with.hashes)-1 || without.resumed() > 0 {
		t.Errorf("%d of %d worlds have used snapshots, and %d with the flag:\n%s",
			with.resumed(), len(with.hashes), without.resumed(), &with.output)
	}
	t.Logf("%d worlds are the same", len(with.hashes))
	return with
}

func TestGoProgramsAreTheSame(t *testing.T) { wantExact(t, "ledger", "-sim.sweep=2") }

func TestScenariosAreTheSame(t *testing.T) {
	if r := wantExact(t, "serial"); r.references() == 0 {
		t.Errorf("no reference has used a snapshot:\n%s", &r.output)
	}
}

func TestRealProgramsAreTheSame(t *testing.T) {
	if err := lacksC(); err != nil {
		t.Skip(err)
	}
	wantExact(t, "real", compiled(t))
}

func TestPostgresIsTheSame(t *testing.T) {
	client, err := psql()
	if err != nil {
		t.Skip(err)
	}
	if testing.Short() {
		t.Skip("long: it starts PostgreSQL about a hundred times")
	}
	wantExact(t, "servers", client)
}

func TestFailureFilesAreTheSame(t *testing.T) {
	saved := func(flags ...string) (contents []string) {
		r := complete(t, "lossy", append(flags, "-sim.shrinktime=5s", "-sim.parallel=1")...)
		r.says(t, "a line is lost")
		names, _ := filepath.Glob(r.path("failures/*/*.json"))
		for _, name := range names {
			f, err := migrate.ReadFailure(name)
			must(t, err)
			contents = append(contents, fmt.Sprint(f.Plan.Hash(), f.Found.Schedule, f.Found.Events))
		}
		return contents
	}
	if with, without := saved(), saved(off); len(with) != 1 || !slices.Equal(with, without) {
		t.Errorf("the test saves %q with snapshots, and %q without", with, without)
	}
}

func TestCheapWorldsRunFromTheStart(t *testing.T) {
	if r := passes(t, "cheap"); strings.Contains(r.output.String(), "from snapshots") {
		t.Error(&r.output)
	}
}
