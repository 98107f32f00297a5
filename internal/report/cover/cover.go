// Package cover adds up what some worlds have put a program through: which faults each of its call
// sites has met, and which of its branches that handle errors have run.
//
// It tells that in the user's terms, as a summary, a list, JSON, or a page with the annotated source.
// The sums of several processes can be added up in turn.
package cover

import (
	"cmp"
	"encoding/json"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// A Set is what some worlds have covered. The zero Set is empty.
type Set struct {
	// Root is the directory to which the names of files are relative.
	Root string

	sites    map[string]*Site // by their ids, since a library may have many ways from one line to a call
	handlers map[Place]bool   // and whether they have run
}

// A Place is a line of a source file.
type Place struct {
	File string `json:"file,omitempty"`
	Line int    `json:"line,omitempty"`
}

func (p Place) compare(other Place) int {
	return cmp.Or(cmp.Compare(p.File, other.File), cmp.Compare(p.Line, other.Line))
}

// A Site is a call site, and what has happened to its calls. Its Place is empty if none of its calls
// is in the user's code.
type Site struct {
	Name string `json:"name"`
	// Callers are the lines of the user's code that have led there, beyond those in the name.
	Callers []string `json:"callers,omitempty"`
	Purpose string   `json:"purpose"`
	Place
	// Faults are the kinds that were aimed at it, in order.
	Faults     []string `json:"faults,omitempty"`
	Failed     bool     `json:"failed"`
	LostAnswer bool     `json:"lost_answer"`
	CutOff     bool     `json:"cut_off"`
	StoodStill bool     `json:"stood_still"`
}

func siteID(name string, callers []string) string { return name + " " + strings.Join(callers, " ") }

// A Handler is a branch that handles an error. Its line is that of its if, else or case.
type Handler struct {
	Place
	Ran bool `json:"ran"`
}

// Add counts a world.
func (s *Set) Add(o *results.Outcome) {
	for _, at := range o.Sites {
		if s.sites[siteID(at.Name, at.Callers)] != nil && at.Met == nil {
			continue
		}
		has := func(e faults.Effect) bool { return at.Effects&e != 0 }
		s.addSite(Site{
			at.Name, at.Callers, at.Purpose, Place{s.relative(at.File), at.Line}, at.Met,
			has(faults.Fails), has(faults.ResponseLost), has(faults.ProcessKilled), has(faults.Stalled),
		})
	}
	for _, h := range o.Handlers {
		file := s.relative(h.File)
		for _, line := range h.Ran {
			s.addHandler(Handler{Place{file, line}, true})
		}
		for _, line := range h.Missed {
			s.addHandler(Handler{Place{file, line}, false})
		}
	}
}

func (s *Set) relative(file string) string {
	if name, err := filepath.Rel(s.Root, file); err == nil && filepath.IsAbs(file) {
		return filepath.ToSlash(name)
	}
	return file
}

func (s *Set) addSite(at Site) {
	if s.sites == nil {
		s.sites = make(map[string]*Site)
	}
	id := siteID(at.Name, at.Callers)
	sum := s.sites[id]
	if sum == nil {
		sum = &Site{Name: at.Name, Callers: at.Callers, Purpose: at.Purpose, Place: at.Place}
		s.sites[id] = sum
	}
	sum.Purpose = min(sum.Purpose, at.Purpose) // it may have several peers, and the order of worlds must not matter
	sum.Faults = slices.Compact(slices.Sorted(slices.Values(append(sum.Faults, at.Faults...))))
	sum.Failed, sum.LostAnswer = sum.Failed || at.Failed, sum.LostAnswer || at.LostAnswer
	sum.CutOff, sum.StoodStill = sum.CutOff || at.CutOff, sum.StoodStill || at.StoodStill
}

func (s *Set) addHandler(h Handler) {
	if s.handlers == nil {
		s.handlers = make(map[Place]bool)
	}
	s.handlers[h.Place] = s.handlers[h.Place] || h.Ran
}

// Merge adds what another set has, which may be nil.
func (s *Set) Merge(other *Set) {
	if other != nil {
		s.addAll(other.list())
	}
}

func (s *Set) addAll(l list) {
	for _, at := range l.Sites {
		s.addSite(at)
	}
	for _, h := range l.Handlers {
		s.addHandler(h)
	}
}

// Empty reports whether the worlds had no call site and no handler. A nil Set is empty.
func (s *Set) Empty() bool { return s == nil || len(s.sites) == 0 && len(s.handlers) == 0 }

// Schema is the version of the JSON form. Release 29d296cd wrote version 1 without saying so.
const Schema = 1

// A list is a set in order, as JSON has it.
type list struct {
	Schema   int       `json:"schema"`
	Sites    []Site    `json:"sites"`
	Handlers []Handler `json:"handlers"`
}

func (s *Set) list() list {
	l := list{Schema: Schema, Sites: []Site{}, Handlers: []Handler{}}
	for _, at := range s.sites {
		l.Sites = append(l.Sites, *at)
	}
	slices.SortFunc(l.Sites, func(a, b Site) int {
		return cmp.Or(a.compare(b.Place), cmp.Compare(a.Name, b.Name), slices.Compare(a.Callers, b.Callers))
	})
	for _, at := range slices.SortedFunc(maps.Keys(s.handlers), Place.compare) {
		l.Handlers = append(l.Handlers, Handler{at, s.handlers[at]})
	}
	return l
}

// labelled returns the list for people. Sites that share a name also get those of their callers
// that not all of them have.
func (s *Set) labelled() list {
	l := s.list()
	paths := make(map[string][][]string)
	for _, at := range l.Sites {
		paths[at.Name] = append(paths[at.Name], at.Callers)
	}
	for i, at := range l.Sites {
		var distinct []string
		for _, line := range at.Callers {
			if slices.ContainsFunc(paths[at.Name], func(path []string) bool { return !slices.Contains(path, line) }) {
				distinct = append(distinct, line)
			}
		}
		l.Sites[i].Name = faults.Place{Name: at.Name, Callers: strings.Join(distinct, ", ")}.String()
	}
	return l
}

// MarshalJSON returns an object with its "schema", and the lists "sites" and "handlers".
func (s *Set) MarshalJSON() ([]byte, error) { return json.Marshal(s.list()) }

// UnmarshalJSON adds what MarshalJSON has written.
func (s *Set) UnmarshalJSON(data []byte) error {
	var l list
	err := json.Unmarshal(data, &l)
	if newer := outside.CheckVersion("record of coverage", l.Schema, Schema); newer != nil {
		return newer
	}
	s.addAll(l)
	return err
}
