package worker

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
)

// What is confined writes where it may, and nowhere else.
func TestConfined(t *testing.T) {
	inside, outside := t.TempDir(), t.TempDir()
	kept := filepath.Join(outside, "kept")
	if err := os.WriteFile(kept, nil, 0o666); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		command string
		fails   bool
	}{
		{command: "echo text > " + filepath.Join(inside, "file") + " && rm " + filepath.Join(inside, "file")},
		{command: "cat " + kept + " > /dev/null"},
		{command: "echo text > " + kept, fails: true},
		{command: "rm -f " + kept, fails: true},
		{command: "mkdir " + filepath.Join(outside, "new"), fails: true},
	} {
		cmd := exec.Command("sh", "-c", test.command)
		err := confined(inside, cmd.Start)
		if errors.Is(err, syscall.ENOSYS) || errors.Is(err, syscall.EOPNOTSUPP) {
			t.Skip("this kernel has no landlock")
		}
		if err != nil {
			t.Fatal(err)
		}
		if err := cmd.Wait(); (err != nil) != test.fails {
			t.Errorf("%s: %v", test.command, err)
		}
	}
	if _, err := os.Stat(kept); err != nil {
		t.Error(err)
	}
	// The rest of this process can do what it could.
	if err := os.WriteFile(kept, []byte("text"), 0o666); err != nil {
		t.Error(err)
	}
}
