//go:build linux

package system

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
)

// TestNode runs each program on the machine and on a node.
func TestNode(t *testing.T) {
	for _, a := range areas {
		t.Run(a.name, func(t *testing.T) {
			machine := onMachineAhead(t, a.programs)
			for _, p := range a.programs {
				t.Run(p.String(), func(t *testing.T) {
					skipIfUnmet(t, p)
					if d := compare(t, p, <-machine[p.String()], a.onNode); d != "" {
						t.Errorf("a node answers differently:\n%s", d)
					}
				})
			}
		})
	}
}

// compare runs a program on a node and returns where it differs from the machine. A loaded machine
// can be late, and then prints what it rarely does: a difference counts if the machine differs twice.
func compare(t *testing.T, p program, machine result, onNode func(*testing.T, program) []string) (d string) {
	texts := onNode(t, p)
	for try := range 2 {
		if try > 0 {
			machine = onMachine(t.Context(), p, t.TempDir())
		}
		if machine.err != nil {
			t.Fatal(machine.err)
		}
		d = ""
		for _, text := range texts {
			d = cmp.Or(d, difference(machine.text, text))
		}
		if d == "" {
			break
		}
	}
	return d
}

func TestDifferentAnswersAreFound(t *testing.T) {
	d := compare(t, planted, onMachine(t.Context(), planted, t.TempDir()), onNode)
	if !strings.Contains(d, "machine | on a machine") || !strings.Contains(d, "node    | on a node") {
		t.Errorf("for a program that tells where it is: %q", d)
	}
}

// onMachineAhead runs programs on the machine, each in a folder of its own, while others run on
// nodes. It returns where to get what they print.
func onMachineAhead(t *testing.T, programs []program) map[string]chan result {
	results := make(map[string]chan result)
	next := make(chan program, len(programs))
	for _, p := range programs {
		results[p.String()] = make(chan result, 1)
		if unmet(p) == nil {
			next <- p
		}
	}
	close(next)
	dir := t.TempDir()
	var wg sync.WaitGroup
	for range max(2, runtime.NumCPU()) {
		wg.Go(func() {
			for p := range next {
				own := filepath.Join(dir, p.String())
				if err := os.Mkdir(own, 0o755); err != nil {
					results[p.String()] <- result{err: err}
					continue
				}
				results[p.String()] <- onMachine(t.Context(), p, own)
			}
		})
	}
	t.Cleanup(wg.Wait)
	return results
}

func TestNamesOfProgramsAreUnique(t *testing.T) {
	seen := make(map[string]bool)
	for _, a := range areas {
		for _, p := range a.programs {
			if seen[p.String()] {
				t.Errorf("two programs are called %s", p)
			}
			seen[p.String()] = true
		}
	}
	t.Logf("%d programs", len(seen))
	if len(seen) < 200 {
		t.Errorf("%d programs; want 200 at least", len(seen))
	}
}

func TestDifference(t *testing.T) {
	const machine = "1\n2\n3\n4\n5\nsix\n7\n8\n"
	if d := difference(machine, machine); d != "" {
		t.Errorf("equal outputs give %q", d)
	}
	for _, c := range []struct{ node, want string }{
		{"1\n2\n3\n4\n5\n6\n7\n8\n", "both 3|both 4|both 5|machine six|node 6"},
		{"1\n2\n3\n4\n5\n7\n8\n", "both 3|both 4|both 5|machine six"},
		{"0\n" + machine, "node 0"},
		{machine + "9", "both six|both 7|both 8|node 9"},
		{"", "machine 1|machine 2|machine 3|machine 4|machine 5|machine six|machine 7|machine 8"},
	} {
		got := difference(machine, c.node)
		var lines []string
		for line := range strings.Lines(got) {
			who, text, _ := strings.Cut(line, "|")
			lines = append(lines, strings.TrimSpace(who)+" "+strings.TrimSpace(text))
		}
		if s := strings.Join(lines, "|"); s != c.want {
			t.Errorf("for %q:\n%s\nwant %s", c.node, got, c.want)
		}
	}
}

// The numbers of ports that a program chose itself are compared.
func TestOnlyEphemeralPortsAreHidden(t *testing.T) {
	const given = "127.0.0.1:40000 [::1]:32768 :60999 127.0.0.1:80 10.0.0.1:8080 12:34567 x:1234567"
	const want = "127.0.0.1:PORT [::1]:PORT :PORT 127.0.0.1:80 10.0.0.1:8080 12:PORT x:1234567"
	if got := hidePorts(given, 32768, 60999); got != want {
		t.Errorf("%s\nwant\n%s", got, want)
	}
}

// place is where a program runs: processes of their own set it.
var place = "node"

func planted(out io.Writer) { fmt.Fprintf(out, "the same\non a %s\nthe same\n", place) }
