package site

import (
	"fmt"
	"path"
	"reflect"
	"runtime"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
)

// A frame is what stacks need to know of one return address. A library such as SQLite takes its locks on thousands of
// different stacks, which consist of far fewer frames.
type frame struct {
	function, shortName, pkg string
	file                     string
	line, offset             int
	place, begins            string // see ownCall

	ofSimulator bool
	// ofUser is also set for a package of the user that counts as standard to storms.
	ofUser bool
	// These say whether the frame counts as one of the standard library; see source.StandardToStorms.
	standard, standardToStorms bool
}

// frameAt is given an address from runtime.Callers, which has one for each inlined call too. The lock of stacks is held.
func frameAt(pc uintptr) *frame {
	if known := stacks.frames[pc]; known != nil {
		return known
	}
	found, _ := runtime.CallersFrames([]uintptr{pc}).Next()
	name := found.Function
	f := &frame{function: name, pkg: source.PackageOf(name), file: found.File, line: found.Line, offset: offset(found)}
	stacks.frames[pc] = f
	f.ofSimulator = name == "" || source.Machinery(name) || source.Simulator(f.pkg) && !strings.HasSuffix(f.pkg, "_test")
	if f.ofSimulator {
		return f
	}
	isMain := f.pkg == "main"
	f.ofUser = isMain || source.Own(name)
	f.standard = !isMain && source.Standard(name, tests())
	f.standardToStorms = !isMain && source.StandardToStorms(name, tests())
	f.shortName = short(name)
	f.place = fmt.Sprintf("%s:%d", source.ShortFile(f.file), f.line)
	f.begins = fmt.Sprintf("%s:%d", path.Base(f.file), f.line-f.offset)
	return f
}

// OwnLine returns the function and the line of an address in the user's code, as a [Path.Key] has them. It returns ""
// for any other address.
func OwnLine(pc uintptr) string {
	stacks.mu.Lock()
	defer stacks.mu.Unlock()
	if f := frameAt(pc); f.ofUser {
		return fmt.Sprintf("%s+%d", f.function, f.offset)
	}
	return ""
}

func isStandard(f *frame) bool         { return f.standard }
func isStandardToStorms(f *frame) bool { return f.standardToStorms }

func differsForStorms(pc uintptr) bool {
	f := frameAt(pc)
	return f.standard != f.standardToStorms
}

// offset returns how many lines of its function come before a call. Package runtime knows where
// an inlined function begins, but does not export that.
func offset(f runtime.Frame) int {
	if start := reflect.ValueOf(f).FieldByName("startLine"); start.CanInt() {
		return f.Line - int(start.Int())
	}
	return f.Line
}
