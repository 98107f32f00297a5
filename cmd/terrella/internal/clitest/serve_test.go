package clitest

import (
	"bufio"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// The page is served under this machine's own names, and under no other, whatever leads here.
func TestServe(t *testing.T) {
	file := filepath.Join(t.TempDir(), "a.jsonl")
	if err := os.WriteFile(file, []byte(`{"number": 0, "step": 1, "at": 1, "goroutine": 1, "kind": "log", "subject": "x"}`), 0o666); err != nil {
		t.Fatal(err)
	}
	cmd := call{args: []string{"replay", file, "--serve"}}.cmd()
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	defer cmd.Wait()
	defer cmd.Process.Kill()
	line, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		t.Fatal(err)
	}
	address := strings.TrimSpace(line)
	own := strings.Trim(strings.TrimPrefix(address, "http:"), "/")
	_, port, _ := strings.Cut(own, ":")
	for host, want := range map[string]int{
		own: 200, "localhost:" + port: 200,
		"evil.example": 421, "evil.example:" + port: 421, "127.0.0.1": 421, "localhost:1": 421, own + ".evil.example": 421,
	} {
		r, err := http.NewRequest("GET", address, nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Host = host
		answer, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		answer.Body.Close()
		if answer.StatusCode != want {
			t.Errorf("for %s: %s; want %d", host, answer.Status, want)
		}
	} // It ends at the first signal.
	if err := cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	cmd.Wait()
	if code := cmd.ProcessState.ExitCode(); code != 0 {
		t.Errorf("it ends with exit code %d", code)
	}
}
