//go:build linux

package programs

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/world/machine/native/image"
	"github.com/terrella-go/terrella/internal/world/machine/native/stub"
	"github.com/terrella-go/terrella/sim"
)

func TestSameAsLinux(t *testing.T) {
	sources, _ := filepath.Glob("testdata/*.c") // the pattern is valid
	if len(sources) == 0 {
		t.Fatal("testdata has no programs")
	}
	for _, source := range sources {
		topic := strings.TrimSuffix(filepath.Base(source), ".c")
		if topic == "world" || topic == "planted" || topic == "loops" && !stub.CanStep {
			continue
		}
		t.Run(topic, func(t *testing.T) {
			program := compile(t, topic)
			checkNodes(t, program, onMachine(t, program))
		})
	}
}

// The tests may be started by nohup, or as a background job, which ignore some signals. That must change neither
// what Linux is taken to do, nor what a program on a node finds.
func TestInheritedSignalsDoNotMatter(t *testing.T) {
	if os.Getenv("PROGRAMS_DEAF") == "" {
		const again = "-test.run=^Test(SameAsLinux|InheritedSignalsDoNotMatter)$/^(processes|signals|Go)$"
		cmd := exec.Command(compile(t, "launcher/deaf"), os.Args[0], again, "-test.short", "-test.v")
		cmd.Env = append(os.Environ(), "PROGRAMS_DEAF=1")
		if out, err := cmd.CombinedOutput(); err != nil || strings.Count(string(out), "    --- PASS") != 3 {
			t.Fatalf("with all signals ignored and blocked: %v\n%s", err, out)
		}
		return
	}
	t.Run("Go", func(t *testing.T) {
		if !signal.Ignored(syscall.SIGHUP) {
			t.Fatal("the test has not inherited an ignored SIGHUP")
		}
		sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
			w.Program("node", func() {
				for sig := syscall.SIGHUP; sig <= syscall.SIGSYS; sig++ {
					if signal.Ignored(sig) {
						w.Errorf("a Go program on a node ignores the signal %q", sig)
					}
				}
			})
			w.Run(time.Second)
		})
	})
}

func TestPromisesOfWorlds(t *testing.T) {
	checkNodes(t, compile(t, "world"), `== loopOnClock
a second has passed
== loopOnCounter
a second has passed
== timedWork
less than 100 ms: 1
== workThatReadsTheClock
less than 50 ms: 1
== loopInGeneratedCode
the loop has ended
== loopOnFlag
the flag is set
== processor
Terrella simulated processor
rdrand is offered: 0
two numbers differ: 1
core: 0
== codeWithoutATable
simulated: 1
== limitOfProcesses
fork: EAGAIN
== namesOfNodes
other: found, and its address has the name other
node: found, and its address has the name node
nobody: not found
== interfaces
lo: index 1, mtu 65536, loopback 1, as getifaddrs has it 1
eth0: index 2, mtu 1500, loopback 0, as getifaddrs has it 1
eth9: ENODEV
== installedFiles
write: EROFS
access: EROFS
mkdir: EROFS
== stoppedSleep
whole seconds: 10
`)
}

// A loop that can't be stepped has to end its world with a message, and not hang.
func TestLoopsWithoutStepping(t *testing.T) {
	if stub.CanStep {
		t.Skip("TestSameAsLinux has these loops")
	}
	if os.Getenv("PROGRAMS_SPIN") != "" {
		program := compile(t, "loops")
		sim.Config{Runs: 1, Watchdog: 2 * time.Second}.Test(t, func(w *sim.World) {
			w.Exec("node", program, "/tmp")
			w.Run(time.Second)
		})
		return
	}
	cmd := exec.Command(os.Args[0], "-test.run=^TestLoopsWithoutStepping$", "-sim.dir=none")
	cmd.Env = append(os.Environ(), "PROGRAMS_SPIN=1")
	out, err := cmd.CombinedOutput()
	if err == nil || !strings.Contains(string(out), "a world can't interrupt a loop") {
		t.Errorf("the world ends with %v:\n%s", err, out)
	}
}

func TestGeneratedCode(t *testing.T) {
	if runtime.GOARCH != "amd64" {
		t.Skip("only amd64 can trap what generated code reads")
	}
	got := onNode(t, compile(t, "apart/generated"), 1)
	if !strings.Contains(got, "counter: 1\n") {
		t.Errorf("generated code reads the real cycle counter:\n%s", got)
	}
	if info, _ := os.ReadFile("/proc/cpuinfo"); strings.Contains(string(info), " cpuid_fault") && !strings.Contains(got, "family: 830f10") {
		t.Errorf("generated code sees the real processor, although this one can trap cpuid:\n%s", got)
	}
}

func TestJavaThreadsThatSpin(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it starts a JVM several times")
	}
	if _, err := exec.LookPath("javac"); err != nil {
		t.Skip("Java is not installed")
	}
	dir := t.TempDir()
	if out, err := exec.Command("javac", "-d", dir, "testdata/apart/Spin.java").CombinedOutput(); err != nil {
		t.Fatalf("javac: %v\n%s", err, out)
	}
	class, err := os.ReadFile(filepath.Join(dir, "Spin.class"))
	if err != nil {
		t.Fatal(err)
	}
	sim.Config{Runs: 4}.Test(t, func(w *sim.World) {
		n := w.Exec("node", "java", "-cp", "/", "Spin")
		disk.WriteFile(n.Disk(), "Spin.class", class, 0o644)
		if w.Run(10 * time.Second); n.Running() {
			w.Errorf("the program has not ended")
		}
	})
}

func TestTimersFollowAJumpOfTheClock(t *testing.T) {
	program := compile(t, "apart/jumps")
	sim.Config{Runs: 2}.Test(t, func(w *sim.World) {
		node := w.Exec("node", program, "/tmp")
		time.Sleep(2500 * time.Millisecond)
		node.Clock().Jump(time.Hour)
		time.Sleep(time.Minute)
		const want = "both have fired within 10 s: 1\na span goes on: 1\n"
		if got, _ := disk.ReadFile(node.Disk(), "tmp/output"); !strings.Contains(string(got), want) {
			w.Errorf("the program says:\n%s", got)
		}
	})
}

// An external linker puts C code before that of Go, so Go's table of functions does not begin with the section.
func TestGoWithC(t *testing.T) {
	compile(t, "planted") // skips without a C compiler
	for _, mode := range []string{"exe", "pie"} {
		program := buildGo(t, "callsc-"+mode, "-buildmode="+mode, "-ldflags=-s -linkmode=external", "./testdata/callsc")
		checkNodes(t, program, "== callsc\nC: 1\nCPUs: 1\n")
		file, _ := os.ReadFile(program)
		if m, err := image.Parse(file, stub.Machine); err != nil || m.Missed != 0 {
			t.Errorf("%s: some instructions lie in no function that can be read (%v)", mode, err)
		}
	}
}

// The collector of Go can spin if it has more than one CPU.
func TestRuntimeOfGo(t *testing.T) {
	checkNodes(t, buildGo(t, "collector", "./testdata/collector"), "== collector\nCPUs: 1\n")
}

func TestDifferencesAreFound(t *testing.T) {
	program := compile(t, "planted")
	machine := onMachine(t, program)
	if d := difference(machine, onNode(t, program, 1)); !strings.Contains(d, "whereItRuns") ||
		!strings.Contains(d, `"on a node: 1"`) {
		t.Errorf("for a program that tells where it runs: %q", d)
	}
	if onNode(t, program, 1) == onNode(t, program, 2) {
		t.Error("the notes of two seeds are the same, so they would show no nondeterminism")
	}
}

// checkNodes runs a program twice for each of some seeds.
func checkNodes(t *testing.T, program, want string) {
	seeds := uint64(20)
	if testing.Short() {
		seeds = 2
	}
	for seed := uint64(1); seed <= seeds; seed++ {
		got := onNode(t, program, seed)
		if d := difference(want, got); d != "" {
			t.Fatalf("with seed %d, a node answers differently:\n%s", seed, d)
		}
		if again := onNode(t, program, seed); again != got {
			t.Fatalf("two runs of seed %d differ:\n%s\nand\n%s", seed, got, again)
		}
	}
}

// compiled, unless it is "", is a directory that has all programs. It is for an emulated machine without compilers.
var compiled = os.Getenv("PROGRAMS_COMPILED")

// buildGo returns a Go program with a name, given the arguments of go build.
func buildGo(t *testing.T, name string, args ...string) string {
	if compiled != "" {
		return filepath.Join(compiled, name)
	} else if testing.Short() {
		t.Skip("long: it builds a Go program")
	}
	program := filepath.Join(t.TempDir(), name)
	build := exec.Command("go", append([]string{"build", "-o", program}, args...)...)
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("go build: %v\n%s", err, out)
	}
	return program
}

// compile returns the program of a topic.
func compile(t *testing.T, topic string) string {
	if compiled != "" {
		return filepath.Join(compiled, filepath.Base(topic))
	}
	if _, err := exec.LookPath("cc"); err != nil {
		t.Skip("these programs need a C compiler, and there is no cc on the PATH")
	}
	program := filepath.Join(t.TempDir(), filepath.Base(topic))
	cc := exec.Command("cc", "-pthread", "-o", program, "testdata/"+topic+".c", "-lrt")
	if out, err := cc.CombinedOutput(); err != nil {
		t.Fatalf("%v: %v\n%s", cc, err, out)
	}
	return program
}

func onMachine(t *testing.T, program string) string {
	dir := t.TempDir()
	cmd := exec.Command(program, dir)
	cmd.Env = []string{"RESET_SIGNALS=1"}
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %v\n%s", cmd, err, out)
	}
	out, err := os.ReadFile(filepath.Join(dir, "output"))
	if err != nil {
		t.Fatal(err)
	}
	if strings.Contains(string(out), "\n!") {
		t.Fatalf("a case fails on the machine itself:\n%s", out)
	}
	return string(out)
}

func onNode(t *testing.T, program string, seed uint64) string {
	var out []byte
	sim.Config{Runs: 1, Seed: seed}.Test(t, func(w *sim.World) {
		w.Node("other", func(context.Context, *sim.Node) error { return nil })
		node := w.Exec("node", program, "/tmp")
		for node.Running() {
			time.Sleep(time.Second)
		}
		var err error
		if out, err = disk.ReadFile(node.Disk(), "tmp/output"); err != nil {
			w.Fatal(err)
		}
	})
	return string(out)
}

// difference returns the first line that differs in each case. Notes do not count.
func difference(want, got string) (d string) {
	cases := func(text string) (all [][]string) {
		for one := range strings.SplitSeq(text, "== ") {
			isNote := func(line string) bool { return strings.HasPrefix(line, "#") }
			all = append(all, slices.DeleteFunc(strings.Split(one, "\n"), isNote))
		}
		return all
	}
	wanted, seen := cases(want), cases(got)
	if len(wanted) != len(seen) {
		return fmt.Sprintf("%d cases ran; want %d:\n%s", len(seen)-1, len(wanted)-1, got)
	}
	for i, lines := range wanted {
		a, b := append(lines, "the end"), append(seen[i], "the end")
		for k := range min(len(a), len(b)) {
			if a[k] != b[k] {
				d += fmt.Sprintf("%s, line %d: %q; want %q\n", a[0], k, b[k], a[k])
				break
			}
		}
	}
	return d
}
