package firstfailure

import (
	"os"
	"os/exec"
	"slices"
	"testing"
)

func TestSnapshotHasChildren(t *testing.T) {
	if err := canMeter(); err != nil {
		t.Skip(err)
	}
	child := exec.CommandContext(t.Context(), "sleep", "1000")
	if err := child.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { child.Wait() })
	self := readProcess(os.Getpid())
	listed := slices.ContainsFunc(self.children, func(p process) bool { return p.pid == child.Process.Pid })
	if !listed {
		t.Errorf("got %+v; want the child %d", self, child.Process.Pid)
	}
}
