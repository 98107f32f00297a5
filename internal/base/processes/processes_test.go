//go:build unix

package processes

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
)

// The two ways to ask tell the same of a process that is known.
func TestProcess(t *testing.T) {
	cmd := exec.Command("sleep", "60")
	cmd.Dir = t.TempDir()
	cmd.Env = []string{"COLOUR=light blue"}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { cmd.Process.Kill(); cmd.Wait() }()
	want, err := filepath.EvalSymlinks(cmd.Dir)
	if err != nil {
		t.Fatal(err)
	}
	for name, ask := range map[string]func(int) (string, error){"dir": dir, "psDir": psDir} {
		if got, err := ask(cmd.Process.Pid); err != nil || got != want {
			t.Errorf("%s: got %q, %v; want %q", name, got, err, want)
		}
	}
	for name, ask := range map[string]func(int) (Process, bool){"parent": parent, "psParent": psParent} {
		got, ok := ask(cmd.Process.Pid)
		if !ok || got.ID != os.Getpid() || got.Args[0] != os.Args[0] {
			t.Errorf("%s: got %+v, %t; want this process, %d %q", name, got, ok, os.Getpid(), os.Args)
		}
	}
	if got := environ(cmd.Process.Pid); got != nil && !slices.Contains(got, "COLOUR=light blue") {
		t.Errorf("its environment is %q", got)
	}
	if list := Children(os.Getpid()); list != nil && !slices.ContainsFunc(list, func(p Process) bool { return p.ID == cmd.Process.Pid }) {
		t.Errorf("%d is not among the children, %+v", cmd.Process.Pid, list)
	}
}
