package orphans

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/processes"
)

// TestMain lets this binary stand for a program that runs a script. The script's processes copy their input, which is
// the test's file 3, to the test's pipe. So they end with the test at the latest.
func TestMain(m *testing.M) {
	how, script, isProgram := strings.Cut(os.Getenv("ORPHANS_PROGRAM"), " ")
	if !isProgram {
		os.Exit(m.Run())
	}
	cmd := exec.Command("sh", "-c", script)
	cmd.Stdout, cmd.ExtraFiles = os.Stdout, []*os.File{os.NewFile(3, "input")}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	var release func()
	if how == "tie" {
		release = Tie(cmd)
	} else {
		release = Guard()
	}
	if err := cmd.Start(); err != nil {
		panic(err)
	}
	io.Copy(io.Discard, os.Stdin)
	release()
}

// A program is a process that TestMain runs.
type program struct {
	*exec.Cmd
	stdin  io.Closer
	input  *os.File
	output *os.File
	lines  *bufio.Reader
	guard  int
}

// start returns when the script has printed a line.
func start(t *testing.T, how, script string) *program {
	t.Helper()
	fromTest, input, _ := os.Pipe()
	output, toTest, _ := os.Pipe()
	t.Cleanup(func() { input.Close(); output.Close() })
	p := &program{Cmd: exec.Command(os.Args[0]), input: input, output: output, lines: bufio.NewReader(output)}
	p.Env = append(os.Environ(), "ORPHANS_PROGRAM="+how+" "+script)
	p.Stdout, p.ExtraFiles = toTest, []*os.File{fromTest}
	p.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	p.stdin, _ = p.StdinPipe()
	if err := p.Start(); err != nil {
		t.Fatal(err)
	}
	fromTest.Close()
	toTest.Close()
	output.SetReadDeadline(time.Now().Add(time.Minute))
	if _, err := p.lines.ReadString('\n'); err != nil {
		t.Fatal(err)
	}
	children := processes.Children(p.Process.Pid)
	isGuard := func(c processes.Process) bool { return c.Args[0] == "terrella-guard" }
	p.guard = children[slices.IndexFunc(children, isGuard)].ID
	return p
}

// survivorAnswers waits until the guard has ended, and reports whether a process of the script still runs.
func (p *program) survivorAnswers(t *testing.T) bool {
	t.Helper()
	p.Wait()
	for (processes.Process{ID: p.guard}).Environ() != nil {
		time.Sleep(10 * time.Millisecond)
	}
	fmt.Fprintln(p.input, "anyone there?")
	_, err := p.lines.ReadString('\n')
	if err != nil && err != io.EOF {
		t.Fatal(err)
	}
	return err == nil
}

func TestProcessesEndWithAKilledProgram(t *testing.T) {
	for name, script := range map[string]string{
		"a child":                  "echo; exec cat <&3",
		"one that lost its parent": "(sh -c 'echo; exec cat' <&3 &)",
		"one without the mark":     "env -i sh -c 'echo; exec cat' <&3; :",
	} {
		for _, how := range []string{"guard", "tie"} {
			t.Run(name+"/"+how, func(t *testing.T) {
				t.Parallel()
				p := start(t, how, script)
				syscall.Kill(-p.Process.Pid, syscall.SIGKILL) // its whole group, as a supervisor would
				if p.survivorAnswers(t) {
					t.Error("it goes on running")
				}
			})
		}
	}
}

func TestProcessesStayAfterRelease(t *testing.T) {
	p := start(t, "guard", "echo; exec cat <&3")
	p.stdin.Close()
	if !p.survivorAnswers(t) {
		t.Error("it was killed")
	}
}

func TestDaemonsAndProcessesOfOthersStay(t *testing.T) {
	if _, err := exec.LookPath("setsid"); err != nil {
		t.Skip("a daemon is started with setsid, which is not installed")
	}
	withDaemon := start(t, "guard", "setsid sh -c 'echo; exec cat' <&3")
	other := start(t, "guard", "echo; exec cat <&3")
	withDaemon.Process.Kill()
	if !withDaemon.survivorAnswers(t) {
		t.Error("the daemon was killed")
	}
	other.stdin.Close()
	if !other.survivorAnswers(t) {
		t.Error("the child of another program was killed")
	}
}
