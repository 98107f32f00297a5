// Package races reads what the race detector reports while worlds run.
package races

import (
	"math"
	"os"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"sync"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/world/kernel/patched"
)

// setFile is a function of the patched package runtime. Without the race detector it does nothing.
var setFile = patched.Func("runtime.simRaces", func(to, from int32) {})

// files are both ends of a file that the race detector writes to. They are nil where there is none
// or it can't, and where the user has told it to write elsewhere.
var files = sync.OnceValues(func() (to, from *os.File) {
	if !detector || runtime.GOOS == "windows" || strings.Contains(os.Getenv("GORACE"), "log_path") {
		return nil, nil
	}
	to, err := os.CreateTemp("", "terrella-races-")
	if err != nil {
		return nil, nil
	}
	defer os.Remove(to.Name())
	if from, err = os.Open(to.Name()); err != nil {
		to.Close()
		return nil, nil
	}
	return to, from
})

// Collect keeps reports for Read, instead of having them printed, until stop is called. If the process dies
// meanwhile they are printed.
func Collect() (stop func()) {
	to, from := files()
	if to == nil {
		return func() {}
	}
	setFile(int32(to.Fd()), int32(from.Fd()))
	return func() { setFile(2, 0) }
}

// Read prints the reports that were collected since the last call, and returns them.
func Read() string {
	_, from := files()
	if from == nil {
		return ""
	}
	text, _ := outside.ReadAll(from, math.MaxInt64-1)
	os.Stderr.Write(text)
	return string(text)
}

// An Access is one side of a data race.
type Access struct {
	How   string  // "read", "write", "atomic read" or "atomic write"
	Stack []Frame // without the simulator's own functions
}

// A Frame is a call in a stack.
type Frame struct {
	Func, File string // the file with its folder
	Line       int
}

// First returns both sides of the first data race that was reported. It is empty if the text is no report.
func First(reports string) []Access {
	_, report, _ := strings.Cut(reports, "WARNING: DATA RACE\n")
	report, _, _ = strings.Cut(report, "==================")
	var both []Access
	for part := range strings.SplitSeq(strings.TrimSpace(report), "\n\n") {
		head, stack, _ := strings.Cut(part, "\n")
		m := access.FindStringSubmatch(head)
		if m == nil {
			break // what follows tells where the goroutines were started
		}
		a := Access{How: strings.ToLower(m[1])}
		for _, f := range frame.FindAllStringSubmatch(stack, -1) {
			if !source.Machinery(f[1]) {
				line, _ := strconv.Atoi(f[3])
				a.Stack = append(a.Stack, Frame{f[1], source.ShortFile(f[2]), line})
			}
		}
		both = append(both, a)
	}
	return both
}

var (
	access = regexp.MustCompile(`^(?:Previous )?((?:[Aa]tomic )?(?:[Rr]ead|[Ww]rite)) at 0x`)
	frame  = regexp.MustCompile(`(?m)^  (\S.*)\(.*\)\n      (.*):(\d+) \+0x`)
)

// Place returns the latest call of a side that is the program's own.
func (a *Access) Place() (f Frame) {
	for _, f := range a.Stack {
		if source.Blamed(f.Func) && !source.Standard(f.Func, source.TestPackage()) {
			return f
		}
	}
	return f
}
