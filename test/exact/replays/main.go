// Command replays shows that a failure file is the run that has failed. It finds fresh failures in
// programs with planted bugs, keeps each in a file, and replays the file in a new process. The
// hashes have to be those of the file. Run it from the module's root:
//
//	go run -C test ./exact/replays                   # 300 files
//	go run -C test ./exact/replays -files 30 -edits  # and each is replayed after harmless edits
//
// The programs take turns. So do files that are not minimized, minimized in part, and minimized
// with more work. With -edits each file has to fail after each edit: the bug is still there.
//
// Results are kept in a directory. A run that is interrupted goes on where it was, unless the
// programs or Terrella have changed.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/test/measure"
)

// A program is a test with a planted bug.
type program struct{ dir, test string }

func (p program) String() string { return filepath.Base(p.dir) + " " + p.test }

// programs have bugs that few worlds find. They lie in few packages, because building takes longest.
var programs = []program{
	// Storms, and packages net/http and os.
	service("settings are renamed before they are synced"),
	service("a compaction drops the latest change"),
	service("a message is synced and its folder is not"),
	service("a branch shows what is not committed"),
	service("a missing service is missing forever"),
	service("a label is printed again after a time-out"),
	service("a read is tried on a server that is behind"),
	service("a lock file outlives its process"),
	service("a login ends when the wall clock jumps"),
	// Storms, and drawn operations.
	{"examples/twophase", "TestForgottenPromise"},
	{"examples/queue", "TestCountedTwice"},
}

func service(bug string) program {
	return program{"test/bugs/services", "TestMistakes/" + strings.ReplaceAll(bug, " ", "_")}
}

// works are the values of -sim.shrinktime that take turns.
var works = []time.Duration{0, 50 * time.Millisecond, 0, 250 * time.Millisecond}

func main() {
	files := flag.Int("files", 300, "keep and replay `N` failures")
	only := flag.String("only", "", "use the programs whose name holds this `text`")
	edit := flag.Bool("edits", false, "replay each file after harmless edits, too")
	dir := flag.String("dir", filepath.Join(os.TempDir(), "terrella-replays"), "keep files and results in this `directory`")
	flag.Parse()
	measure.Main("replays", func(ctx context.Context) error { return run(ctx, *files, *only, *edit, *dir) })
}

func run(ctx context.Context, files int, only string, edit bool, dir string) error {
	chosen := slices.DeleteFunc(slices.Clone(programs), func(p program) bool { return !strings.Contains(p.String(), only) })
	switch {
	case files < 1:
		return fmt.Errorf("-files is %d; want the number of failures, 1 at least", files)
	case len(chosen) == 0:
		return fmt.Errorf("no program's name holds %q", only)
	}
	dir, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	builds := &builds{dir: dir}
	var sum summary
	for i := range files {
		round := i / len(chosen)
		s := sample{program: chosen[i%len(chosen)], round: round, work: works[(round+i%len(chosen))%len(works)]}
		began := time.Now()
		r, err := s.measure(ctx, builds, edit)
		if err != nil {
			return fmt.Errorf("%s: %w", s.program, err)
		}
		fmt.Printf("%3d  %-66s %s (%v)\n", i+1, s.program, r, time.Since(began).Round(100*time.Millisecond))
		sum.add(r, edit)
	}
	fmt.Print(sum.text(min(files, len(chosen))))
	if sum.wrong > 0 {
		return fmt.Errorf("%d replays are wrong; their files and reports are in %s", sum.wrong, dir)
	}
	return nil
}

// A summary counts results.
type summary struct {
	files, same, minimized int
	edited                 map[string]int // files that still fail, by the edit
	wrong                  int
}

func (s *summary) add(r *result, edit bool) {
	s.files++
	if r.Minimized {
		s.minimized++
	}
	if r.Same {
		s.same++
	} else {
		s.wrong++
	}
	if !edit {
		return
	}
	if s.edited == nil {
		s.edited = make(map[string]int)
	}
	for _, e := range edits {
		if r.Edited[e].Fails() {
			s.edited[e]++
		} else {
			s.wrong++
		}
	}
}

func (s *summary) text(programs int) string {
	text := fmt.Sprintf("\n%d of %d failure files of %d programs replay with the same hashes in a new process; %d are minimized\n",
		s.same, s.files, programs, s.minimized)
	if s.edited != nil {
		for _, e := range edits {
			text += fmt.Sprintf("%d of %d still fail after the edit %q\n", s.edited[e], s.files, e)
		}
	}
	return text
}
