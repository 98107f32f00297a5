package results

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
)

// ServiceCounts says what became of the parts of a stack in all worlds of a test. It is sorted by their names.
type ServiceCounts []ServiceCount

// A ServiceCount is a [Service] in several worlds.
type ServiceCount struct {
	Name string   `json:"name"`
	Runs []string `json:"runs,omitempty"`
	// LeftOut says why no world has run it. It is empty if one has.
	LeftOut string `json:"left_out,omitempty"`
	// Worlds counts the worlds that have run it. Exited and Stuck are among these.
	Worlds int `json:"worlds"`
	Exited int `json:"exited,omitempty"`
	Stuck  int `json:"stuck,omitempty"`
	// Closed has the ports that it has opened in none of them.
	Closed []int `json:"closed,omitempty"`
	// Addrs are its addresses in the first world that has run it.
	Addrs []string `json:"addrs,omitempty"`

	composed bool
}

// Add counts the services of a world.
func (all *ServiceCounts) Add(o *Outcome) {
	for _, one := range o.Services {
		i, known := slices.BinarySearchFunc(*all, one.Name, func(s ServiceCount, name string) int {
			return strings.Compare(s.Name, name)
		})
		if !known {
			*all = slices.Insert(*all, i, ServiceCount{Name: one.Name, LeftOut: one.LeftOut})
		}
		if one.LeftOut == "" {
			(*all)[i].add(one)
		}
	}
}

func (s *ServiceCount) add(one Service) {
	if s.Worlds++; s.Worlds == 1 {
		s.LeftOut, s.Closed, s.composed = "", slices.Clone(one.Closed), one.Composed
		s.Addrs = one.Addrs
	}
	s.Closed = slices.DeleteFunc(s.Closed, func(port int) bool { return !slices.Contains(one.Closed, port) })
	for _, program := range one.Runs {
		if !slices.Contains(s.Runs, program) {
			s.Runs = append(s.Runs, program)
		}
	}
	if one.Exited {
		s.Exited++
	}
	if one.Stuck {
		s.Stuck++
	}
}

// Lines says which programs ran, and which were left out.
func (all ServiceCounts) Lines() (lines []string) {
	if ran := slices.DeleteFunc(slices.Clone(all), func(s ServiceCount) bool { return s.Worlds == 0 }); len(ran) > 0 {
		lines = append(lines, "ran: "+ran.List())
	}
	if leftOut := slices.DeleteFunc(slices.Clone(all), func(s ServiceCount) bool { return s.Worlds > 0 }); len(leftOut) > 0 {
		lines = append(lines, "left out: "+leftOut.List())
	}
	return lines
}

// List names the services, each with what it has run or with why it was left out.
func (all ServiceCounts) List() string {
	descriptions := make(map[string]string)
	for _, s := range all {
		if descriptions[s.Name] = s.LeftOut; s.Worlds > 0 {
			descriptions[s.Name] = s.describe()
		}
	}
	return byDescription(descriptions)
}

// shownPorts is how many ports a description lists. A compose file may publish a range of thousands.
const shownPorts = 5

func (s *ServiceCount) describe() string {
	facts := slices.Clone(s.Runs)
	count := func(what string, worlds int) {
		if worlds == s.Worlds {
			facts = append(facts, what)
		} else if worlds > 0 {
			facts = append(facts, what+" in "+source.Count(worlds, "world"))
		}
	}
	count("exited with code 0", s.Exited)
	count("was not up at the end", s.Stuck)
	if len(s.Closed) > 0 {
		facts = append(facts, "never opened "+namePorts(s.Closed))
	}
	return strings.Join(facts, ", ")
}

func namePorts(ports []int) string {
	if len(ports) == 1 {
		return fmt.Sprint("port ", ports[0])
	}
	list := strings.ReplaceAll(strings.Trim(fmt.Sprint(ports[:min(len(ports), shownPorts)]), "[]"), " ", ", ")
	if len(ports) > shownPorts {
		list += fmt.Sprintf(" and %d more", len(ports)-shownPorts)
	}
	return "ports " + list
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

// neverServes reports whether a service of a compose file was of no use at the end of each world that has run it.
func (s *ServiceCount) neverServes() bool {
	switch {
	case !s.composed:
		return false
	case s.Stuck == s.Worlds:
		return true
	}
	// A job may exit with code 0. A server that does so before it has opened its ports has only printed its usage.
	return s.Exited == s.Worlds && len(s.Closed) > 0
}

// WaivePorts tells the user how to say that some ports of a compose service or a deployment may stay closed.
func WaivePorts(service string, composed bool, ports []int) string {
	if !composed {
		return "take " + namePorts(ports) + " out of Deployment.Ports"
	}
	keys := `, "ports"`
	if len(ports) <= shownPorts {
		keys = ""
		for _, port := range ports {
			keys += fmt.Sprintf(`, "port %d"`, port)
		}
	}
	return fmt.Sprintf("add compose.Ignore(%q%s)", service, keys)
}
