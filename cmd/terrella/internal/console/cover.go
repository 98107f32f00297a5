package console

import (
	"cmp"
	"fmt"
	"io"
	"os"

	"github.com/terrella-go/terrella/internal/base/project"
	"github.com/terrella-go/terrella/internal/report/cover"
)

// CoverUsage describes the flag --cover.
const CoverUsage = "write what the worlds have covered to this `file`, like -sim.cover"

// SourceRoot returns the directory to which reports of coverage name files.
func SourceRoot() string {
	dir, _ := os.Getwd() // without it they have their full names
	return cmp.Or(project.ModuleRoot(dir), dir)
}

// TellCoverage prints the summary of what some worlds have covered, and does what --cover asks for.
// The set may be nil.
func TellCoverage(out io.Writer, covered *cover.Set, file string) error {
	all := &cover.Set{Root: SourceRoot()}
	if all.Merge(covered); file != "-" { // else the list begins with it
		for _, line := range all.Summary("--cover=-") {
			fmt.Fprintf(out, "terrella: %s\n", line)
		}
	}
	if file == "" || file == cover.Off {
		return nil
	}
	if err := all.Write(file, out); err != nil {
		return fmt.Errorf("--cover: %w", err)
	}
	return nil
}
