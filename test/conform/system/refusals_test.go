//go:build linux

package system

import (
	"io"
	"net"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// refusals are programs that want something of the real machine. Each has to learn that it can't have
// it, and the log has to say what was asked for, and on which line.
var refusals = []struct {
	program program
	errors  []string // that the program gets
	log     []string
}{
	{realAddress, []string{"connect: network is unreachable"}, []string{"reaching 93.184.216.34:80, an address that no node has,"}},
	{realName, []string{"no such host"}, []string{`looking up "example.com", which is no node's name,`}},
	{realDevice, []string{"open /dev/sda: no such"}, []string{"device /dev/sda is not possible"}},
	{otherProgram, []string{
		`exec: "uninstalled": starting uninstalled is not possible on a simulated machine`,
	}, []string{"starting uninstalled is not possible"}},
}

func realAddress(out io.Writer) {
	_, err := net.Dial("tcp", "93.184.216.34:80")
	report(out, "dial", err)
}

func realName(out io.Writer) {
	_, err := net.Dial("tcp", "example.com:80")
	report(out, "dial", err)
}

func realDevice(out io.Writer) {
	_, err := os.Open("/dev/sda")
	report(out, "open", err)
}

func otherProgram(out io.Writer) {
	report(out, "run", exec.Command("uninstalled").Run())
}

func TestRefusals(t *testing.T) {
	for _, r := range refusals {
		t.Run(r.program.String(), func(t *testing.T) {
			got := watchedOnNode(t, r.program)[0]
			errors, log, _ := strings.Cut(got, "--- standard output and error\n")
			wantAll(t, errors, r.errors)
			wantAll(t, log, append(r.log, "system."+r.program.String()+"\n", "refusals_test.go:"))
		})
	}
}

func wantAll(t *testing.T, text string, parts []string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("no %q in\n%s", part, text)
		}
	}
}
