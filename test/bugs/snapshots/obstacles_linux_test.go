package snapshots

import (
	"os/user"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"

	"github.com/terrella-go/terrella/internal/build/toolchain"
)

const measured = "the run has coverage, a profile or the race detector"

// wantObstacle checks that a run has used no snapshot, and has said why.
func (r *run) wantObstacle(t *testing.T, reason string) {
	t.Helper()
	r.says(t, "each world runs from the start, because "+reason)
	if r.resumed() > 0 {
		t.Errorf("the run has used snapshots, although %s", reason)
	}
}

func TestObstaclesAreNamed(t *testing.T) {
	passes(t, "tempdir").wantObstacle(t, "a world has changed a real file")
	passes(t, "mapping").wantObstacle(t, "the test's process has mapped memory")
	passes(t, "plain", "-test.cpuprofile="+filepath.Join(t.TempDir(), "cpu")).wantObstacle(t, measured)
}

func TestWorldsThatCallCRunFromTheStart(t *testing.T) {
	before := runtime.NumCgoCall()
	if user.LookupGroupId("0"); runtime.NumCgoCall() == before {
		t.Skip("package os/user calls no C in this build")
	}
	passes(t, "cgo").wantObstacle(t, "the test's function calls C")
}

func TestInstrumentedBuildsRunFromTheStart(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it compiles the simulator for the race detector")
	}
	tc, err := toolchain.In(".")
	must(t, err)
	for _, flag := range []string{"-cover", "-race"} {
		out, err := tc.Go(".", "test", flag, "-vet=off", "-count=1", "-v", "-run=^TestSubject$", ".",
			"-subject=serial", "-sim.sweep=only", "-sim.dir=none").CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", flag, err, out)
		}
		r := new(run)
		r.output.Write(out)
		r.wantObstacle(t, measured)
	}
}

func TestDebuggedWorldsRunFromTheStart(t *testing.T) {
	runtime.LockOSThread() // only the thread that has started a process may trace it
	defer runtime.UnlockOSThread()
	r := prepare(t, "plain")
	r.SysProcAttr.Ptrace = true
	if err := r.Start(); err != nil {
		t.Skipf("no process can be traced here: %v", err)
	}
	continueUntilExit(t, r.Process.Pid)
	r.Wait() // the process is reaped already, but its output may not be complete
	r.wantObstacle(t, "a debugger is attached")
}

// continueUntilExit acts as a debugger without breakpoints, which hands each signal on to the traced process.
func continueUntilExit(t *testing.T, pid int) {
	for {
		var status syscall.WaitStatus
		_, err := syscall.Wait4(pid, &status, 0, nil)
		if err == syscall.EINTR {
			continue
		}
		must(t, err)
		if !status.Stopped() {
			return
		}
		signal := status.StopSignal()
		if signal == syscall.SIGTRAP { // it follows each execve, and is meant for the debugger
			signal = 0
		}
		syscall.PtraceCont(pid, int(signal)) // if that fails, the process has ended meanwhile
	}
}
