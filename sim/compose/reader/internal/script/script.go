// Package script works out what a command would do in a container. It runs nothing.
//
// A small shell follows the command over a tree of files. It knows the commands that move files, the go command,
// make, and programs that only start another one. During a build, any other command is passed over. At the start
// of a container, it becomes a step.
package script

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/sim/compose/reader/internal/makefile"
	"github.com/terrella-go/terrella/sim/compose/reader/internal/stack"
	"github.com/terrella-go/terrella/sim/compose/reader/internal/tree"
)

// A Machine is the container that a command runs in.
type Machine struct {
	Files *tree.Node
	Env   []string // as "NAME=value"; a later one wins
	Dir   string
	User  string // "" for root
	Log   Log
}

// A Log holds what could not be followed, but need not stop a service.
type Log struct {
	Notes    []string
	Skipped  []string // commands that may have made files
	Failures []string // why a command of a build was not followed; the program may be missing
	// LeftOut has all commands of a build that are not applied, also the commands that are taken to be harmless.
	LeftOut []string

	Debuggers []string // the addresses of those that a command starts, and that a world leaves out
}

// Add takes over the lines of another log that are new.
func (l *Log) Add(other Log) {
	add(&l.Notes, other.Notes...)
	add(&l.Skipped, other.Skipped...)
	add(&l.Failures, other.Failures...)
	add(&l.LeftOut, other.LeftOut...)
	add(&l.Debuggers, other.Debuggers...)
}

// Skip notes that a command which may have made files is not applied.
func (l *Log) Skip(args ...string) {
	add(&l.Skipped, brief(args))
	l.LeaveOut(args...)
}

// LeaveOut notes that a command is not applied. The note is long enough for a list of packages.
func (l *Log) LeaveOut(args ...string) {
	const maxLen = 600
	add(&l.LeftOut, backquoted(args, maxLen))
}

func add(list *[]string, lines ...string) {
	for _, line := range lines {
		if line = readable(line); !slices.Contains(*list, line) {
			*list = append(*list, line)
		}
	}
}

// unknown stands in a text for a part that is not known before the run.
const unknown = makefile.Unknown

func known(texts ...string) bool { return !strings.Contains(strings.Join(texts, ""), unknown) }

func readable(text string) string { return strings.ReplaceAll(text, unknown, "…") }

// brief returns a command in a form that fits into a sentence.
func brief(args []string) string { return backquoted(args, 60) }

// backquoted returns a command on one line of at most maxLen characters, between backquotes.
func backquoted(args []string, maxLen int) string {
	text := []rune(strings.Join(strings.Fields(readable(strings.Join(args, " "))), " "))
	if len(text) > maxLen {
		text = append(text[:maxLen-1], '…')
	}
	return "`" + string(text) + "`"
}

type mode int

const (
	building mode = iota
	starting
	checking // a health check, which sees files that change
)

// A run is one way through a command. Every step succeeds in it, and every guess holds, but for at most one.
type run struct {
	Machine
	mode mode
	flip int // the index of the choice that goes the other way, or -1

	choices []choice
	steps   []stack.Step
	writes  []string // the files that were changed
	status  int
	said    string // the last line of output
	behind  string // a step that was left running in the background
	awaited int    // its status
	fuel    int
	depth   int
	err     error
}

// A choice is a status that is not known before the run.
type choice struct {
	what string
	step int // its index, or one of the constants below for a guess
}

// These are the things that a guess can be about.
const (
	aboutOutput = -1 - iota // what a command prints
	aboutImage              // the files and programs of the published image
	aboutVolume             // what an earlier start has left in a volume
)

func follow(m Machine, mode mode, flip int, args []string) *run {
	r := &run{Machine: m, mode: mode, flip: flip, fuel: 20000, steps: []stack.Step{}}
	if mode != building {
		r.Files = m.Files.Clone()
	}
	r.Log = Log{}
	r.Log.Add(m.Log)
	r.status = newShell(r).spawn(args)
	return r
}

// choose returns a status that is not known before the run.
func (r *run) choose(what string, step int) int {
	r.choices = append(r.choices, choice{what, step})
	return status(len(r.choices)-1 != r.flip)
}

// guess is choose for a command that looks at unknown text.
func (r *run) guess(args []string) int { return r.choose(brief(args), aboutOutput) }

// assume is choose for a command that looks at the published image.
func (r *run) assume(args []string) int { return r.choose(brief(args), aboutImage) }

// refuse ends the run, since it can't be followed.
func (r *run) refuse(format string, args ...any) int {
	if r.err == nil {
		r.err = errors.New(readable(fmt.Sprintf(format, args...)))
	}
	return 1
}

func (r *run) note(format string, args ...any) { add(&r.Log.Notes, fmt.Sprintf(format, args...)) }

func (r *run) failure() error {
	if r.said != "" {
		return fmt.Errorf("it ends with status %d after it says %q", r.status, readable(r.said))
	}
	return fmt.Errorf("it ends with status %d", r.status)
}

func status(ok bool) int {
	if ok {
		return 0
	}
	return 1
}

// Build applies the command of a RUN instruction to the files of m.
func (m *Machine) Build(args []string) error {
	r := follow(*m, building, -1, args)
	m.Log = r.Log
	if r.err == nil && r.status != 0 {
		if len(r.choices) == 0 && len(r.Log.Skipped)+len(r.Log.Failures) == 0 {
			return r.failure()
		}
		m.Log.Skip(args[len(args)-1])
	}
	return r.err
}

// Start returns the steps of a container's command. What the command does to files is applied to those of m.
func (m *Machine) Start(args []string) ([]stack.Step, error) {
	first, err := m.explore(starting, args)
	m.Log = first.Log
	if err != nil {
		return nil, err
	}
	m.Files = first.Files
	if len(first.writes) > 0 {
		again := follow(*m, starting, -1, args)
		if again.err == nil && again.status == 0 && !same(again.steps, first.steps) {
			return nil, errors.New("it runs other commands after a restart than at the first start")
		}
	}
	return first.steps, nil
}

// Check returns the steps of a health check.
func (m *Machine) Check(args []string) ([]stack.Step, error) {
	r, err := m.explore(checking, args)
	if err != nil {
		return nil, err
	}
	return r.steps, nil
}

// explore follows a command once with every step succeeding, and once more for each choice going the other way.
// What happens then says whether a step must succeed, may fail or is repeated. All else is an error.
func (m *Machine) explore(mode mode, args []string) (*run, error) {
	r := follow(*m, mode, -1, args)
	if r.err != nil || r.status != 0 {
		for i, c := range r.choices[:min(len(r.choices), 20)] {
			if c.step >= 0 {
				continue
			}
			if other := follow(*m, mode, i, args); other.err == nil && other.status == 0 {
				return r, depends(c)
			}
		}
		return r, cmp.Or(r.err, r.failure())
	}
	for i, c := range r.choices {
		other := follow(*m, mode, i, args)
		if other.err != nil || c.step >= len(other.steps) {
			return r, depends(c)
		}
		alike := same(other.steps, r.steps)
		if c.step < 0 {
			// A guess does no harm if it changes nothing, or if it only guards against a broken image.
			guard := c.step == aboutImage && mode == starting && other.status != 0 && prefix(other.steps, r.steps)
			alike = alike && other.status == 0 && (c.step == aboutVolume || slices.Equal(other.writes, r.writes))
			if !guard && !alike {
				return r, depends(c)
			}
			continue
		}
		step, rest := &r.steps[c.step], other.steps[c.step+1:]
		switch {
		case alike && other.status == 0:
			step.MayFail = true
		case repeats(rest, r.steps, c.step):
			step.Until = true
		case slices.ContainsFunc(rest, func(s stack.Step) bool { return s.Args[0] != "sleep" }):
			return r, depends(c)
		case other.status == 0:
			r.note("if %s fails, the service fails, though its script would end with status 0", c.what)
		}
	}
	return r, nil
}

func depends(c choice) error {
	return fmt.Errorf("what it does depends on %s, whose result is not known before the run", c.what)
}

// repeats reports whether rest, which follows a failure of steps[i], pauses and then goes back to it.
func repeats(rest, steps []stack.Step, i int) bool {
	for len(rest) > 0 && rest[0].Args[0] == "sleep" {
		if rest = rest[1:]; len(rest) == 0 {
			return false
		}
	}
	from := len(steps) - len(rest)
	return from >= 0 && from <= i && same(rest, steps[from:])
}

func prefix(a, b []stack.Step) bool { return len(a) <= len(b) && same(a, b[:len(a)]) }

func same(a, b []stack.Step) bool {
	return slices.EqualFunc(a, b, func(a, b stack.Step) bool {
		a.Until, a.MayFail = b.Until, b.MayFail
		return reflect.DeepEqual(a, b)
	})
}
