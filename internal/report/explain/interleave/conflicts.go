package interleave

import (
	"slices"
	"strings"
	"unicode"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// A variable is state that goroutines may share: an object that the runtime knows, or a name on one node.
type variable struct {
	object            uint64
	node, scope, name string
}

// A mode is a way to use a variable.
type mode int

const (
	reads mode = iota
	adds       // to a counter without looking at it, so the order of two such steps does not matter
	writes
)

// A use is what a step does to one variable.
type use struct {
	variable
	mode mode
}

func (u use) conflictsWith(other use) bool {
	return u.variable == other.variable && (u.mode != other.mode || u.mode == writes)
}

// findUses returns those of a step. Locks don't count, because they are rarely the state that a race is about.
func (s *step) findUses() (all []use) {
	if !s.runs() || s.isLocking() {
		return nil
	}
	if s.Object != 0 && (s.isDirect() || s.Op == trace.OpClose || s.Finds == trace.FindsClosed) {
		all = append(all, use{variable{object: s.Object}, s.mode()})
	}
	for _, name := range s.Writes {
		if !s.Blind || s.Op == trace.OpPlain && !s.calls { // otherwise its object or its steps say it exactly
			all = append(all, use{s.named(name), writes})
		}
	}
	for _, name := range s.Reads {
		all = append(all, use{s.named(name), reads})
	}
	return all
}

// mode returns how a step uses its object. A signal that nobody receives still counts as a change, since it conflicts
// with a later wait.
func (s *step) mode() mode {
	switch {
	case s.Op == trace.OpRead, s.Op == trace.OpAwait, s.Op == trace.OpReceive && s.Finds != "":
		return reads
	case s.Op == trace.OpCount, s.Blind && strings.Contains(s.Text, ".Add"):
		return adds
	}
	return writes
}

// named returns the variable of a name. Only an exported field can be the same in two packages.
func (s *step) named(name string) variable {
	if len(name) > 1 && name[0] == '.' && unicode.IsUpper(rune(name[1])) {
		return variable{node: s.Node, name: name}
	}
	return variable{node: s.Node, scope: s.Package(), name: name}
}

func (s *step) changes() bool {
	return slices.ContainsFunc(s.uses, func(u use) bool { return u.mode != reads })
}

// An index has some steps by the variables that they use.
type index map[variable][]*step

func indexOf(steps []*step) index {
	x := make(index)
	for _, s := range steps {
		for _, u := range s.uses {
			if all := x[u.variable]; len(all) == 0 || all[len(all)-1] != s {
				x[u.variable] = append(all, s)
			}
		}
	}
	return x
}

// conflicting returns the steps that conflict with a use that one step makes, the last one first.
func (x index) conflicting(by *step, u use) (all []*step) {
	for _, s := range slices.Backward(x[u.variable]) {
		bothTooLate := s.Finds == trace.FindsClosed && by.Finds == trace.FindsClosed
		unrelated := bothTooLate || u.object == 0 && s.inOtherStruct(by)
		if !unrelated && slices.ContainsFunc(s.uses, u.conflictsWith) {
			all = append(all, s)
		}
	}
	return all
}

// distinct returns up to so many of some steps, no two of which do the same at the same line.
func distinct(steps []*step, most int) (some []*step) {
	for _, s := range steps {
		alike := func(o *step) bool { return o.Place == s.Place && o.Finds == s.Finds }
		if len(some) < most && !slices.ContainsFunc(some, alike) {
			some = append(some, s)
		}
	}
	return some
}
