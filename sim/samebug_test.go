//go:build linux

package sim_test

import (
	"bufio"
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/failure/migrate"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/sim"
)

// minimizedIn runs a world in another process, where it must fail. It returns the report and the failure file.
func minimizedIn(t *testing.T, fn func(*sim.World)) (report string, f *plan.File) {
	if os.Getenv("TERRELLA_ROLE") != "" {
		sim.Config{Runs: 256, Parallel: 1}.Test(t, fn)
		t.SkipNow()
	}
	dir := t.TempDir()
	out, _ := again(t, "fails", "-sim.dir="+dir).CombinedOutput()
	return string(out), onlyFailure(t, dir, string(out))
}

func onlyFailure(t *testing.T, dir, report string) *plan.File {
	files, _ := filepath.Glob(filepath.Join(dir, "*", "*.json"))
	if len(files) != 1 {
		t.Fatalf("the failure files are %q:\n%s", files, report)
	}
	f, err := migrate.ReadFailure(files[0])
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func TestMinimizingKeepsTheCause(t *testing.T) {
	report, f := minimizedIn(t, func(w *sim.World) {
		n := w.Node("a", func(context.Context, *sim.Node) error { select {} })
		w.Inject(sim.Plan{"kill a at 1s for 1s", "kill a at 3s for 1s", "pause a at 5s for 1s"})
		w.Run(10 * time.Second)
		w.Errorf("the store does not open: %v", []error{nil, errors.New("no space"), errors.New("bad checksum")}[n.Incarnation()])
	})
	if !strings.Contains(f.Message, "bad checksum") || len(*f.Plan.Faults) != 2 {
		t.Errorf("the failure has become another:\n%s", report)
	}
}

func TestFaultThatOnlyHastensAFailureIsDropped(t *testing.T) {
	report, f := minimizedIn(t, func(w *sim.World) {
		n := w.Node("a", func(_ context.Context, n *sim.Node) error {
			if n.Incarnation() == 2 {
				return errors.New("the third start fails")
			}
			select {}
		})
		w.Inject(sim.Plan{"kill a at 1s for 1s", "kill a at 3s for 1s"})
		w.Run(time.Minute)
		n.Restart()
		w.Run(time.Second)
	})
	if len(*f.Plan.Faults) != 1 {
		t.Errorf("a fault is left that the failure does not need:\n%s", report)
	}
}

// saving writes a file, and checks that it is there after a power failure. It never syncs the directory.
func saving(syncs bool) func(*sim.World) {
	return func(w *sim.World) {
		n := w.Node("a", func(_ context.Context, n *sim.Node) error {
			if n.Incarnation() == 0 {
				f, _ := os.Create("saved")
				if f.WriteString("all"); syncs {
					f.Sync()
				}
			}
			select {}
		})
		w.Inject(sim.Plan{"pause a at 500ms for 1ms", "crash a at 1s for 1s"})
		w.Run(3 * time.Second)
		if text, _ := disk.ReadFile(n.Disk(), "saved"); string(text) != "all" {
			w.Error("the file is lost")
		}
	}
}

func TestReportSaysThatAFailureNeedsAStrictDisk(t *testing.T) {
	if report, _ := minimizedIn(t, saving(true)); !strings.Contains(report, "stricter than ext4") {
		t.Errorf("the report says:\n%s", report)
	}
}

// At most 3 of the 24 seeds that are compared lose the file, which is too few to be sure.
func TestRareFailureIsNotBlamedOnTheDisk(t *testing.T) {
	report, f := minimizedIn(t, func(w *sim.World) {
		if w.Seed()%8 == 0 {
			saving(true)(w)
		}
	})
	if strings.Contains(report, "stricter") || f.StrictDisk {
		t.Errorf("the report says:\n%s", report)
	}
}

func TestFailureOnExt4IsNotBlamedOnTheDisk(t *testing.T) {
	if report, f := minimizedIn(t, saving(false)); strings.Contains(report, "stricter") || len(*f.Plan.Faults) != 1 {
		t.Errorf("the report says:\n%s", report)
	}
}

// The program has two bugs with one symptom. That of the strict disk needs fewer faults, and the other has occurred.
func TestMinimizingDoesNotSlipToAStrictDisk(t *testing.T) {
	report, f := minimizedIn(t, func(w *sim.World) {
		n := w.Node("a", func(_ context.Context, n *sim.Node) error {
			switch n.Incarnation() {
			case 0:
				f, _ := os.Create("saved")
				f.WriteString("all")
				f.Sync()
			case 2:
				os.Remove("saved")
			}
			select {}
		})
		w.Inject(sim.Plan{"crash a at 1s for 1s", "kill a at 3s for 1s"})
		w.Run(5 * time.Second)
		if text, _ := disk.ReadFile(n.Disk(), "saved"); string(text) != "all" {
			w.Error("the file is lost")
		}
	})
	if len(*f.Plan.Faults) < 2 || strings.Contains(report, "stricter") {
		t.Errorf("the failure has become another:\n%s", report)
	}
}

func TestInterruptKeepsTheBestResult(t *testing.T) {
	if os.Getenv("TERRELLA_ROLE") != "" {
		// The worlds of this search never end by themselves, once a fault is gone.
		sim.Config{Runs: 1, Parallel: 1}.Test(t, func(w *sim.World) {
			n := w.Node("a", func(context.Context, *sim.Node) error { select {} })
			w.Inject(sim.Plan{"kill a at 1s for 1s"})
			w.Run(3 * time.Second)
			for n.Incarnation() == 0 {
				if _, err := os.Stat(os.Getenv("TERRELLA_ROLE")); err == nil {
					return
				}
			}
			w.Error("it has started again")
		})
		return
	}
	dir := t.TempDir()
	interrupted := filepath.Join(dir, "interrupted")
	cmd := again(t, interrupted, "-sim.dir="+dir)
	out, _ := cmd.StdoutPipe()
	cmd.Stderr = cmd.Stdout
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	var report string
	for lines := bufio.NewScanner(out); lines.Scan(); {
		switch report += lines.Text() + "\n"; {
		case strings.HasPrefix(lines.Text(), "sim: minimizing the failure"):
			cmd.Process.Signal(os.Interrupt)
		case strings.HasPrefix(lines.Text(), "sim: interrupted"):
			os.WriteFile(interrupted, nil, 0o666)
		}
	}
	if err := cmd.Wait(); err == nil || !strings.Contains(report, "to see it again") || !strings.Contains(report, "sim: interrupted") {
		t.Errorf("the test ends with %v, and says:\n%s", err, report)
	}
	onlyFailure(t, dir, report)
}
