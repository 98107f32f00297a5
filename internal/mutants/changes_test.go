package mutants_test

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/mutants"
)

// mutated prints what it does. Its variables are set by the test.
const mutated = `package main

func main() {
	simApplies, simWhole = func() bool { return true }, func() func() { print("( "); return func() { print(") ") } }
	simSelected = SELECTED; if second() { simWakeWaiting = func(any) { print("roused ") }; more(); return }
	lock()
	unlock()
	for i := 0; i < 2; i++ {
		if i == 1 && left(i) <= 5 {
			print("low ")
			continue
		}
		print("fine ")
	}
	println(order()); waiting.Signal()
}

func lock()            { print("lock ") }
func unlock()          { print("unlock ") }
func left(i int) int   { return 5 - i }
func order() string {
	if len(os) == 0 {
		return "none"
	}
	return "some"
}

var os []string

type cond struct{}

func (cond) Signal()    {}
func (cond) Broadcast() { print("all ") }

var waiting cond

func more() {
	value, end := make(chan int, 1), make(chan int)
	close(end)
	for i := 0; i < 100; i++ {
		value <- i
		select {
		case <-value:
			continue
		case <-end:
			print("early ")
		}
		break
	}
	n := len(os) + 1
	n = n | 4
	waiting.Unlock()
	go nine(&n)
	waiting.Wait()
	println(n)
}

// nine does nothing in a goroutine of its own.
func nine(n *int) {
	if simSelected&15 == 13 {
		*n = 9
	}
}

func (cond) Unlock() {}
func (cond) Wait()   {}
`

// selecting has the program take its mutant from its argument, so that it is built only once.
const selecting = `package main

import (
	process "os"
	"strconv"
)

func selected() uint32 {
	n, _ := strconv.Atoi(process.Args[1])
	simNoteWait = func(any) {}
	return uint32(n)
}

func second() bool { return len(process.Args) > 2 }
`

// A program that ignores its errors, or refuses to work, is no better. So no change makes it so.
func TestErrorsStay(t *testing.T) {
	const program = `package main

import "log"

func main() {
	if err := work(); err != nil {
		log.Fatal(err)
	}
}

func work() error {
	if err := other(); err != nil {
		return err
	}
	count++
	return nil
}
`
	var p mutants.Program
	if _, _, err := p.Add("main.go", []byte(program), true); err != nil {
		t.Fatal(err)
	}
	var lines []int
	for _, m := range p.Mutants {
		if m.Change != mutants.Whole && m.Change != mutants.Swap {
			lines = append(lines, p.Points[m.Point].Line)
		}
	}
	if want := []int{15}; !slices.Equal(lines, want) {
		t.Errorf("lines %v have changes, want %v", lines, want)
	}
}

// Each change does what it is for, and the program runs as ever without one.
func TestChanges(t *testing.T) {
	dir := t.TempDir()
	var p mutants.Program
	changed, _, err := p.Add("main.go", []byte(mutated), true)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := bytes.Count(changed, []byte("\n")), bytes.Count([]byte(mutated), []byte("\n")); got != want {
		t.Errorf("it has %d lines, and had %d", got, want)
	}
	// Here the variables belong to the program itself.
	support := regexp.MustCompile(`(?m)^(//go:linkname|import).*$`).ReplaceAll(mutants.Support("main"), nil)
	support = bytes.Replace(support, []byte("var simMost uint32"), []byte("var simMost uint32 = 1000"), 1)
	write := func(name string, data []byte) {
		if err := os.WriteFile(filepath.Join(dir, name), data, 0o666); err != nil {
			t.Fatal(err)
		}
	}
	write("go.mod", []byte("module mutated\n\ngo 1.25\n"))
	write("support.go", support)
	write("main.go", bytes.Replace(changed, []byte("SELECTED"), []byte("selected()"), 1))
	write("selected.go", []byte(selecting))
	build := exec.Command("go", "build", "-o", "mutated.exe")
	build.Dir = dir
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	run := func(selected uint32, more ...string) string {
		t.Helper()
		args := append([]string{fmt.Sprint(selected)}, more...)
		out, err := exec.Command(filepath.Join(dir, "mutated.exe"), args...).CombinedOutput()
		if err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		return string(bytes.TrimSpace(out))
	}
	if got, want := run(0), "lock unlock fine low none"; got != want {
		t.Errorf("without a change it prints %q, want %q", got, want)
	}
	var added []string
	for _, m := range p.Mutants {
		if at := p.Points[m.Point]; m.Change >= mutants.Rouse && at.Line > 37 {
			added = append(added, at.Part+": "+run(m.Point<<4|uint32(m.Change), "more"))
		}
	}
	// Without a change, one of 100 selects takes the end, but for a chance of 1 in 2^100.
	want := []string{": early 5", ": 5", "+ 1: early 4", "| 4: early 1", ": early roused 5", ": early 9"}
	if !slices.Equal(added, want) {
		t.Errorf("the mutants that add something print %q, want %q", added, want)
	}
	for _, test := range []struct {
		line   int
		change mutants.Change
		want   string
		part   string
	}{
		{7, mutants.Skip, "lock fine low none", ""},
		{6, mutants.Swap, "unlock lock fine low none", ""},
		{9, mutants.Always, "lock unlock low low none", ""},
		{9, mutants.Always, "lock unlock low low none", "i == 1"},
		{9, mutants.Always, "lock unlock fine low none", "left(i) <= 5"},
		{9, mutants.Never, "lock unlock fine fine none", ""},
		{11, mutants.Skip, "lock unlock fine low fine none", ""},
		{22, mutants.Never, "lock unlock fine low some", ""},
		{21, mutants.Whole, "lock unlock fine low ( ) none", ""},
		{8, mutants.Edge, "lock unlock fine low fine none", ""},
		{15, mutants.Wake, "lock unlock fine low none\nall", ""},
	} {
		found := false
		for _, m := range p.Mutants {
			if at := p.Points[m.Point]; at.Line != test.line || at.Part != test.part || m.Change != test.change {
				continue
			}
			found = true
			if got := run(m.Point<<4 | uint32(m.Change)); got != test.want {
				t.Errorf("line %d, change %d: it prints %q, want %q", test.line, test.change, got, test.want)
			}
		}
		if !found {
			t.Errorf("line %d has no change %d", test.line, test.change)
		}
	}
}
