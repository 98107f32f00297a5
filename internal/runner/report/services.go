package report

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/worker"
)

// services is what became of the parts of a stack in all worlds of a test.
type services struct {
	ran     map[string]*service
	leftOut map[string]string // why, by name
}

type service struct {
	runs                  []string
	closed                []int // in all of its worlds
	composed              bool
	worlds, exited, stuck int
}

func (all *services) add(list []worker.Service) {
	if all.ran == nil {
		all.ran, all.leftOut = make(map[string]*service), make(map[string]string)
	}
	for _, one := range list {
		if one.LeftOut != "" {
			all.leftOut[one.Name] = one.LeftOut
			continue
		}
		s := all.ran[one.Name]
		if s == nil {
			s = &service{closed: slices.Clone(one.Closed), composed: one.Composed}
			all.ran[one.Name] = s
		}
		s.closed = slices.DeleteFunc(s.closed, func(port int) bool { return !slices.Contains(one.Closed, port) })
		for _, program := range one.Runs {
			if !slices.Contains(s.runs, program) {
				s.runs = append(s.runs, program)
			}
		}
		s.worlds++
		if one.Exited {
			s.exited++
		}
		if one.Stuck {
			s.stuck++
		}
	}
}

// text returns the lines that say which programs ran, and which were left out.
func (all *services) text(test string) string {
	ran, leftOut := make(map[string]string), maps.Clone(all.leftOut)
	for name, s := range all.ran {
		ran[name] = s.describe()
		delete(leftOut, name) // some world has run it
	}
	var out strings.Builder
	if len(ran) > 0 {
		fmt.Fprintf(&out, "sim: %s: ran: %s\n", test, byDescription(ran))
	}
	if len(leftOut) > 0 {
		fmt.Fprintf(&out, "sim: %s: left out: %s\n", test, byDescription(leftOut))
	}
	return out.String()
}

// shownPorts is how many ports a description lists. A compose file may publish a range of thousands.
const shownPorts = 5

func (s *service) describe() string {
	facts := slices.Clone(s.runs)
	count := func(what string, worlds int) {
		if worlds == s.worlds {
			facts = append(facts, what)
		} else if worlds > 0 {
			facts = append(facts, what+" in "+source.Count(worlds, "world"))
		}
	}
	count("exited with code 0", s.exited)
	count("was not up at the end", s.stuck)
	for i, port := range s.closed {
		if i == shownPorts {
			facts = append(facts, fmt.Sprintf("nor %d more", len(s.closed)-i))
			break
		}
		facts = append(facts, fmt.Sprint("never opened port ", port))
	}
	return strings.Join(facts, ", ")
}

// byDescription lists names in order, each with its description. Neighbours with the same one, such as replicas,
// share it.
func byDescription(descriptions map[string]string) string {
	var out strings.Builder
	names := slices.Sorted(maps.Keys(descriptions))
	for i, name := range names {
		out.WriteString(name)
		switch text := descriptions[name]; {
		case i == len(names)-1:
			fmt.Fprintf(&out, " (%s)", text)
		case descriptions[names[i+1]] == text:
			out.WriteString(", ")
		default:
			fmt.Fprintf(&out, " (%s); ", text)
		}
	}
	return out.String()
}

// idle returns a warning if a compose file did not come to serve anything in any world. Otherwise it returns "".
func (all *services) idle() string {
	var composed, exited, stuck []string
	for _, name := range slices.Sorted(maps.Keys(all.ran)) {
		s := all.ran[name]
		if !s.composed {
			continue
		}
		composed = append(composed, name)
		if s.exited == s.worlds {
			exited = append(exited, name)
		}
		if s.stuck == s.worlds {
			stuck = append(stuck, name)
		}
	}
	switch {
	case len(stuck) > 0:
		return "these services were not up at the end of any world, so the test may check nothing: " +
			strings.Join(stuck, ", ")
	case len(exited) > 0 && len(exited) == len(composed):
		return "every service has exited with code 0, so the test may check nothing: " + strings.Join(exited, ", ")
	}
	return ""
}
