//go:build linux

package system

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/signal"
	"reflect"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

// A program prints what it finds out about the system that it runs on.
type program func(out io.Writer)

// areas are all programs, by what they are about.
var areas = []struct {
	name     string
	programs []program
	// onNode runs a program on a simulated machine.
	onNode func(*testing.T, program) []string
}{
	{"files", files, onNode},
	{"folders", folders, onNode},
	{"links", links, onNode},
	{"modes", modes, onNode},
	{"renames", renames, onNode},
	{"offsets", offsets, onNode},
	{"locks", locks, onNode},
	{"mappings", mappings, onNode},
	{"pipes", pipes, onNode},
	{"polls", polls, onNode},
	{"tcp", tcp, onNode},
	{"udp", udp, onNode},
	{"unixsockets", unixSockets, onNode},
	{"deadlines", deadlines, onNode},
	{"options", options, onNode},
	{"socketeffects", socketEffects, onNode},
	{"names", names, onNode},
	{"http", web, onNode},
	{"tls", secure, onNode},
	{"process", process, onNode},
	{"signals", signals, onNode},
	{"times", times, onNode},
	{"copies", copies, onNode},
	{"practice", practice, onNode},
	{"streams", streams, watchedOnNode},
	{"ends", ends, watchedOnNode},
}

func (p program) String() string {
	name := runtime.FuncForPC(reflect.ValueOf(p).Pointer()).Name()
	return name[strings.LastIndex(name, ".")+1:]
}

// run calls a program. A panic becomes part of what it prints, so that the place can be compared.
func (p program) run(out io.Writer) {
	defer func() {
		if r := recover(); r != nil {
			fmt.Fprintf(out, "%s: %v\n", panicked, r)
			for line := range strings.Lines(string(debug.Stack())) {
				if strings.Contains(line, "_test.go:") {
					fmt.Fprint(out, line)
				}
			}
		}
	}()
	p(out)
}

const panicked = "the program panicked"

// find returns the program of a name.
func find(name string) program {
	if p := program(planted); p.String() == name {
		return p
	}
	for _, a := range areas {
		for _, p := range a.programs {
			if p.String() == name {
				return p
			}
		}
	}
	return nil
}

func TestMain(m *testing.M) {
	if name := os.Getenv(programVariable); name != "" {
		os.Unsetenv(programVariable)
		syscall.Umask(0o022)
		place, net.DefaultResolver = "machine", fileResolver()
		find(name).run(os.NewFile(3, "out"))
		os.Exit(0)
	}
	// Under nohup, or in a background job, some signals are ignored. The programs must not inherit that, and a signal
	// that has a handler gets its default action in a child.
	for _, sig := range []os.Signal{syscall.SIGHUP, syscall.SIGINT} {
		if signal.Ignored(sig) {
			signal.Notify(make(chan os.Signal, 1), sig)
		}
	}
	os.Exit(m.Run())
}

// A life is what remains of a process.
type life struct {
	output  []byte // to what it was given
	printed []byte // to standard output and error
	end     string
}

// String returns all that is compared, without what can't be the same.
func (l life) String() string {
	var b bytes.Buffer
	b.Write(l.output)
	section := func(name string, text []byte) {
		if len(text) > 0 {
			fmt.Fprintf(&b, "--- %s\n%s\n", name, text)
		}
	}
	section("standard output and error", bytes.TrimSuffix(l.printed, []byte("\n")))
	if l.end != "exit status 0" {
		section("end", []byte(l.end))
	}
	first, last := hostPorts()
	return hidePorts(b.String(), first, last)
}

// portAfterColon finds what may be a port that the system has chosen.
var portAfterColon = regexp.MustCompile(`:[0-9]{4,5}\b`)

// difference shows the lines in which two outputs differ, with a few before them. It is empty if
// there are none.
func difference(machine, node string) string {
	if machine == node {
		return ""
	}
	a, b := slices.Collect(strings.Lines(machine)), slices.Collect(strings.Lines(node))
	var first int
	for first < min(len(a), len(b)) && a[first] == b[first] {
		first++
	}
	for len(a) > first && len(b) > first && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	var d bytes.Buffer
	show := func(who string, lines []string) {
		for _, line := range lines {
			fmt.Fprintf(&d, "%s%s\n", who, strings.TrimSuffix(line, "\n"))
		}
	}
	show("  both    | ", a[max(0, first-3):first])
	show("  machine | ", a[first:])
	show("  node    | ", b[first:])
	return d.String()
}

// report prints an error in full: its text, the types of its chain, names of error numbers, and
// whether it is a time-out.
func report(out io.Writer, what string, err error) {
	if err == nil {
		fmt.Fprintf(out, "%s: no error\n", what)
		return
	}
	var chain []string
	for e := err; e != nil; e = errors.Unwrap(e) {
		if number, ok := e.(syscall.Errno); ok {
			chain = append(chain, unix.ErrnoName(number))
		} else {
			chain = append(chain, fmt.Sprintf("%T", e))
		}
	}
	var n net.Error
	if errors.As(err, &n) && n.Timeout() {
		chain = append(chain, "timeout")
	}
	fmt.Fprintf(out, "%s: %v [%s]\n", what, err, strings.Join(chain, " "))
}

// must returns v. A program that can't go on without it ends there.
func must[V any](v V, err error) V {
	check(err)
	return v
}

// check ends a program at an error.
func check(err error) {
	if err != nil {
		panic(err)
	}
}

// must2 is must for functions with two results.
func must2[V, W any](v V, w W, err error) (V, W) {
	check(err)
	return v, w
}
