package campaign

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/failure/findings"
)

// Failures are put into buckets, made smaller, and kept, and what is kept fails again.
func TestFailuresAreKept(t *testing.T) {
	r := start(t, 60, nil, "TestPasses", "TestSevens", "TestCrashes")
	for _, test := range []string{"TestPasses", "TestSevens", "TestCrashes"} {
		r.tally.want(test, 1, upTo(60)...)
	}
	if s := r.Status(); s.Seeds != 180 || s.Deaths != 0 {
		t.Errorf("status %+v", s)
	}
	// Those that were only counted are in the buckets of their kind, and in the summary.
	n := 0
	for _, b := range r.Found().Buckets() {
		n += b.Count
	}
	if uint64(n) != r.Status().Failures {
		t.Errorf("%d failures in buckets; want %d", n, r.Status().Failures)
	}
	r.wantFound(t,
		"TestCrashes property: never starts again: [stop]",
		"TestSevens property: not divisible by fourteen: []",
		"TestSevens property: not divisible by seven: []")
	kept := 0
	for _, b := range r.Found().Buckets() {
		for _, f := range b.Smallest {
			again, err := findings.Read(f.File)
			if err != nil || again.Trace == "" || again.Picture == "" {
				t.Errorf("%s: %v, %+v", f.File, err, again)
				continue
			}
			kept++
			if f.Test == "TestCrashes" && f.Faults != 1 {
				t.Errorf("%s has %d faults; want 1", f.File, f.Faults)
			}
		}
		out, code := replay(t, b.Smallest[0])
		if code != 1 || !strings.Contains(out, "the run is the same as when it was found") {
			t.Errorf("%s: exit code %d, of\n%s", b.Smallest[0].File, code, out)
		}
	}
	checkFiles(t, r.out, kept)
	summary, err := findings.ReadSummary(filepath.Join(r.out, findings.SummaryName))
	if err != nil || len(summary.Ran) != 3 || summary.Ran[0].Seeds != 60 || len(summary.Findings) != 0 {
		t.Fatalf("summary %+v, %v", summary, err)
	}
	all := kept
	for _, more := range summary.Counted {
		all += more.Failures
	}
	if uint64(all) != r.Status().Failures || all == kept {
		t.Errorf("%d failures have files, and with those that were counted there are %d; want %d", kept, all, r.Status().Failures)
	}
}

// checkWhole checks that a folder holds so many failure files, that each can be read, and that
// nothing was left half done.
func checkWhole(t *testing.T, dir string, failures int) {
	t.Helper()
	files := 0
	filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		switch {
		case err != nil:
			t.Error(err)
		case strings.HasPrefix(d.Name(), "."):
			t.Errorf("%s was left", path)
		case d.Name() == findings.SummaryName:
			if _, err := findings.ReadSummary(path); err != nil {
				t.Error(err)
			}
		case filepath.Ext(path) == ".json":
			files++
			if _, err := findings.Read(path); err != nil {
				t.Error(err)
			}
		}
		return nil
	})
	if files != failures {
		t.Errorf("%d failure files; want %d", files, failures)
	}
}

// replay runs a failure file in the package's test binary.
func replay(t *testing.T, f *findings.Finding) (string, int) {
	t.Helper()
	p := of(t)[0]
	cmd := exec.Command(p.Binary, "-test.run=^"+f.Test+"$", "-sim.replay="+f.File)
	cmd.Dir = p.Dir
	out, err := cmd.CombinedOutput()
	if err != nil && cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return string(out), cmd.ProcessState.ExitCode()
}

// checkFiles checks that in a folder there are so many failures with a trace and a page each, and
// nothing that was left half done.
func checkFiles(t *testing.T, dir string, failures int) {
	t.Helper()
	count := make(map[string]int)
	filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		if err != nil {
			t.Error(err)
		} else if strings.HasPrefix(d.Name(), ".") {
			t.Errorf("%s was left", path)
		} else if !d.IsDir() && d.Name() != findings.SummaryName {
			count[filepath.Ext(path)]++
		}
		return nil
	})
	for _, ext := range []string{".json", ".trace", ".html"} {
		if count[ext] != failures {
			t.Errorf("%d files are called %s; want %d", count[ext], ext, failures)
		}
	}
}

// Of a test that fails in ten ways one failure of each is investigated, and the others are counted.
func TestFailuresEverywhere(t *testing.T) {
	if testing.Short() {
		t.Skip("long: runs a campaign")
	}
	r := start(t, 200, nil, "TestEverywhere")
	failures := r.Status().Failures
	if all, looked := r.Seen(); looked != 10 || all != failures || all < 100 {
		t.Errorf("%d of %d failures were investigated; want %d of %d", looked, all, 10, failures)
	}
	buckets, counted := r.Found().Buckets(), uint64(0)
	for _, b := range buckets {
		counted += uint64(b.Count)
	}
	if len(buckets) != 10 || counted != failures {
		t.Errorf("%d buckets have %d failures; want one for each check, and %d", len(buckets), counted, failures)
	}
}

// What is found depends on the seeds alone.
func TestSameSeedsSameFindings(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it minimizes the failures of two campaigns")
	}
	files := func(workers int) string {
		r := start(t, 40, func(c *Config, r *run) { c.Workers = workers; r.tally.Sharers = uint64(workers) }, "TestSevens", "TestEverywhere")
		var text strings.Builder
		for _, b := range r.Found().Buckets() {
			for _, f := range b.Smallest {
				for _, name := range []string{f.File, f.Trace, f.Picture} {
					data, err := os.ReadFile(name)
					if err != nil {
						t.Fatal(err)
					}
					text.Write(data)
				}
			}
		}
		return text.String()
	}
	if one, three := files(1), files(3); one != three || one == "" {
		t.Errorf("the files of one worker, %d bytes, are not those of three, %d bytes", len(one), len(three))
	}
}

// Where files can't be saved there is one message, and the campaign goes on and tells the seeds.
func TestNowhereToKeep(t *testing.T) {
	if testing.Short() {
		t.Skip("long: runs a campaign")
	}
	r := start(t, 30, func(c *Config, r *run) { c.Out = filepath.Join(os.DevNull, "out") }, "TestSevens")
	r.wantUnkept(t)
}

func (r *run) wantUnkept(t *testing.T) {
	t.Helper()
	r.tally.want("TestSevens", 1, upTo(30)...)
	r.wantNote(t, "failure files can't be saved in ")
	if r.StoreErr() == nil {
		t.Error("the campaign has no trouble")
	}
	r.wantFound(t, "TestSevens property: not divisible by fourteen: []", "TestSevens property: not divisible by seven: []")
	for _, b := range r.Found().Buckets() {
		if f := b.Smallest[0]; f.File == "" && !strings.Contains(f.Replay(), "-sim.seed=0x") {
			t.Errorf("replay line %q", f.Replay())
		}
	}
}
