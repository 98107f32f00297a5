// Package limits has tests that worlds can't judge, and some that they can.
package limits

import (
	"flag"
	"math/rand"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// inWorld tells by the machine's name. If it asked for a variable, go test would not run these tests.
func inWorld() bool {
	name, _ := os.Hostname()
	return name == "test"
}

func TestSteady(t *testing.T) {}

func TestSkipped(t *testing.T) { t.Skip("not today") }

func TestBroken(t *testing.T) { t.Error("always") }

// These pass everywhere, but in worlds they do without something.

func TestProgram(t *testing.T) { t.Log(exec.Command("/bin/sh", "-c", "exit 0").Run()) }

func TestLookPath(t *testing.T) { t.Log(exec.LookPath("sh")) }

func TestAddress(t *testing.T) {
	if inWorld() {
		t.Log(net.DialTimeout("tcp", "192.0.2.1:80", time.Second))
	}
}

func TestRareProgram(t *testing.T) {
	if rand.Intn(4) == 0 {
		TestProgram(t)
	}
}

// It would be flaky, but its worlds don't run what go test runs.
func TestFlakyWithProgram(t *testing.T) {
	if exec.Command("/bin/sh", "-c", "exit 0").Run() != nil && rand.Intn(2) == 0 {
		t.Error("the fallback is wrong")
	}
}

// Worlds find no fault with these, and go test does something else.

func TestFailsOutside(t *testing.T) {
	if !inWorld() {
		t.Error("the setting is wrong")
	}
}

func TestSkippedInWorlds(t *testing.T) {
	if inWorld() {
		t.Skip("no database")
	}
}

// These fail in all worlds, and go test can pass them.

func TestStartsItself(t *testing.T) {
	if os.Getenv("LIMITS_CHILD") != "" {
		t.Fatal("the child fails on purpose")
	}
	child := exec.Command(os.Args[0], "-test.run=^TestStartsItself$")
	child.Env = append(os.Environ(), "LIMITS_CHILD=1")
	out, _ := child.Output()
	t.Logf("%s", out)
	if !strings.Contains(string(out), "on purpose") || strings.Contains(string(out), "sim:") {
		t.Error("the child has not failed as it should")
	}
}

func TestSeesGoTest(t *testing.T) {
	_, limited := t.Deadline()
	if inWorld() || !limited || testing.Verbose() || flag.Lookup("sim.runs") != nil || os.Getenv("GODEBUG") != "" {
		t.Error("this is not plain go test")
	}
}

func TestFailsOnceOutside(t *testing.T) {
	if inWorld() || !testing.Verbose() && os.Mkdir(filepath.Join(os.Getenv("LIMITS_DIR"), "once"), 0o777) == nil {
		t.Error("bad luck")
	}
}
