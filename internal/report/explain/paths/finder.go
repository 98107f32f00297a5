package paths

import (
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/match"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// MaxTried is how many values from the message of one failure are tried.
const MaxTried = 6

// A Finder finds paths in one run. It keeps the work that several values can share.
type Finder struct {
	run *flow.Run
	// The tokens of files are many, and only numbers need them.
	withFiles, withoutFiles *vocabulary
}

// NewFinder returns a finder for a run.
func NewFinder(run *flow.Run) *Finder { return &Finder{run: run} }

func (f *Finder) vocabularyFor(p match.Pattern) *vocabulary {
	cached := &f.withoutFiles
	if p.Number {
		cached = &f.withFiles
	}
	if *cached == nil {
		*cached = newVocabulary(f.run, p.Number)
	}
	return *cached
}

// OfFailure yields the paths of the values that the run's failure states, or else of those that its message may name.
// It skips the values that appear nowhere in the run.
func (f *Finder) OfFailure() iter.Seq[*Path] {
	problem := f.run.Run.Problem
	names := problem.Values
	if len(names) == 0 && problem.Wrong != trace.Broken {
		isNode := func(name string) bool { return f.run.Up[name] != nil }
		names = slices.DeleteFunc(match.Candidates(f.run.Headline), isNode)
	}
	return func(yield func(*Path) bool) {
		for _, name := range names[:min(len(names), MaxTried)] {
			if p := f.Find(name); len(p.Mentions) > 0 && !yield(p) {
				return
			}
		}
	}
}

// Find returns the path of a value, which may be empty. A word before a number, as in "order 18", says what the number
// stands for.
func (f *Finder) Find(name string) *Path {
	pattern := match.Parse(name)
	v := f.vocabularyFor(pattern)
	var seen []sighting
	if pattern.Number {
		seen = v.sightNumbers(pattern)
	} else {
		seen = v.sightWords(f.run, pattern)
	}
	origins := make(map[string]origin)
	for _, s := range slices.Backward(seen) {
		origins[s.value] = origin{s.item.Hop(), s.field, s.label}
	}
	start, ok := origins[pattern.Value]
	if !ok {
		return &Path{Name: name, Pattern: pattern, group: new(group)}
	}
	alike := flow.Filter(seen, func(s sighting) bool { return pattern.Number || origins[s.value] == start })
	g := newGroup(seen, findAliases(v, alike), pattern.Number)

	pathOf := func(value string) *Path {
		p := &Path{Name: strings.TrimSuffix(name, pattern.Value) + value, Pattern: pattern, group: g}
		p.Pattern.Value = value
		p.Items = flow.Merge(g.items[value])
		return p
	}
	p := pathOf(pattern.Value)
	p.Mentions = flow.Merge(p.Items, v.bareNumbers(pattern))
	delivered := func(it *flow.Item) bool { return it.IsMessage() && it.TookEffect() }
	for _, value := range slices.Sorted(maps.Keys(origins)) {
		if value != pattern.Value && origins[value] == start && slices.ContainsFunc(g.items[value], delivered) {
			p.Similar = append(p.Similar, pathOf(value))
		}
	}
	return p
}

// An origin is where a value first appears.
type origin struct {
	hop          flow.Hop
	field, label string
}

// A visit is a value in an item.
type visit struct {
	value string
	item  *flow.Item
}

// A group has what is known about all values of one shape.
type group struct {
	items      map[string][]*flow.Item
	names      map[visit]string
	pairings   map[string][]*token
	ownName    map[flow.Hop]bool
	attributed map[*flow.Item]bool
}

func newGroup(seen []sighting, aliases *aliasSearch, numbers bool) *group {
	g := &group{
		items:      make(map[string][]*flow.Item),
		names:      make(map[visit]string),
		pairings:   aliases.pairings,
		ownName:    make(map[flow.Hop]bool),
		attributed: make(map[*flow.Item]bool),
	}
	for _, s := range slices.Concat(seen, aliases.found) {
		if numbers && slices.ContainsFunc(aliases.byText[s.value], func(t *token) bool { return t.part == s.part }) {
			s.name = s.value // The alias has shown that the same number in this part stands for the value.
		}
		for _, it := range aliases.withRepeats(s.item) {
			if g.names[visit{s.value, it}] != "" {
				break
			}
			g.names[visit{s.value, it}] = s.name
			g.items[s.value] = append(g.items[s.value], it)
			g.attributed[it] = true
			if s.name == s.value {
				g.ownName[it.Hop()] = true
			}
		}
	}
	return g
}
