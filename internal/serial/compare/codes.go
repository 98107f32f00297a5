package compare

import (
	"maps"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// A code is random, but so short that two rows may draw the same one. So it can't be followed like an id, which must
// lead to one row only. But where each reference has copied a code, as from a row to its response, any run has to.
// The same holds for a copy in another form; see forms.go.

// A route leads from the column with the copy of a code to the column that owns it.
type route struct{ from, to column }

func (r reference) route() route { return route{r.from.column, r.to.column} }

// codesIn returns the words of a masked cell that may be codes.
func (r *rule) codesIn(c state.Cell) (codes []state.Cell) {
	for _, word := range r.words(c.Value) {
		if !r.constant[word] || r.unexplained[word] { // a few twins may all have made the same choice
			codes = append(codes, state.Cell{Column: c.Column, Value: word})
		}
	}
	return codes
}

func randomWordsOf(r *Row) []state.Cell { return slices.Concat(r.ids, r.codes) }

// codes returns the cells that have each code, in any form. An id counts as a code where it has two forms.
func (v view) codes() map[string][]mention {
	byWord, byCode := v.mentions(randomWordsOf), v.mentions(func(r *Row) []state.Cell { return r.codes })
	for code := range byCode { // another column may have it as an id
		byCode[code] = slices.Clone(byWord[code])
	}
	var lengths []int
	for word := range byWord {
		lengths = append(lengths, len(word))
	}
	lengths = slices.Compact(slices.Sorted(slices.Values(lengths)))
	for _, word := range slices.Sorted(maps.Keys(byWord)) {
		for _, form := range formsOf(word, lengths) {
			if byWord[form] == nil {
				continue
			}
			if byCode[form] == nil {
				byCode[form] = slices.Clone(byWord[form])
			}
			for _, m := range byWord[word] {
				m.isForm = !strings.EqualFold(form, word)
				byCode[form] = append(byCode[form], m)
			}
		}
	}
	return byCode
}

// copies returns the references by codes. Of the rows that have a copy in one column, only the first counts.
func (v view) copies() map[string][]reference {
	byCode := make(map[string][]reference)
	for code, mentions := range v.codes() {
		var firsts []mention
		byColumn := make(map[column][]mention)
		for _, m := range mentions {
			if byColumn[m.column] == nil {
				firsts = append(firsts, m)
			}
			byColumn[m.column] = append(byColumn[m.column], m)
		}
		for _, r := range referencesAmong(firsts) {
			r.owners = byColumn[r.to.column]
			byCode[code] = append(byCode[code], r)
		}
	}
	return byCode
}

// missingCopies returns the copies of the wanted run that another run lacks, in order.
func missingCopies(got, want view) (missing []reference) {
	wanted := slices.Concat(slices.Collect(maps.Values(want.copies()))...)
	if wanted == nil {
		return nil
	}
	codes := make(map[string][]string) // by the texts of their mentions
	isAt := make(map[[2]string]bool)   // by such a text and a code
	for code, mentions := range got.codes() {
		for _, m := range mentions {
			text := m.text()
			codes[text], isAt[[2]string{text, code}] = append(codes[text], code), true
		}
	}
	for _, r := range wanted {
		isOwners := func(code string) bool {
			return slices.ContainsFunc(r.owners, func(owner mention) bool {
				return owner.isForm == r.to.isForm && isAt[[2]string{owner.text(), code}]
			})
		}
		if !slices.ContainsFunc(codes[r.from.text()], isOwners) {
			r.isCopy = true
			missing = append(missing, r)
		}
	}
	return without(missing, nil, reference.text)
}

// diffCodes compares the copies of codes in two states whose rows agree.
func (m *Model) diffCodes(got, want view) []Difference {
	if len(m.copied) == 0 {
		return nil
	}
	missing := slices.DeleteFunc(missingCopies(got, want), func(r reference) bool { return !m.copied[r.route()] })
	return missingLinks(missing, got, want)
}

// A copying is what the references have shown of one route.
type copying struct {
	codes map[string]bool
	// runs is the most that have had the copy within one group.
	runs int
	// isRandom says that a twin has had another code. IsBroken says that some run has lacked the copy.
	isRandom, isBroken bool
}

// RunsForChoices is how many runs of a group show that a choice between two words is copied. Two separate choices agree
// in so many of them once in 16,000 tests.
const RunsForChoices = 14

// mayBeChance reports whether the copies could be a coincidence. Two random words out of a few may
// well be equal in some runs, but hardly with three different values.
func (c *copying) mayBeChance() bool {
	const enough = 3
	if len(c.codes) > 1 && c.runs >= RunsForChoices {
		return false
	}
	return len(c.codes) < enough
}

// learnCopies finds the routes on which all runs copy a code.
func (m *Model) learnCopies(groups []Group) {
	routes := make(map[route]*copying)
	of := func(r reference) *copying {
		if routes[r.route()] == nil {
			routes[r.route()] = &copying{codes: make(map[string]bool)}
		}
		return routes[r.route()]
	}
	for _, g := range groups {
		first := m.view(g.Runs[0], g.Runs[0])
		inFirst := first.codes()
		if len(inFirst) == 0 {
			continue
		}
		runs := make(map[route]int)
		for i, run := range g.all() {
			other := m.view(run, run)
			if diffRows(other, first) != nil { // some work is not done yet
				continue
			}
			for _, r := range slices.Concat(missingCopies(other, first), missingCopies(first, other)) {
				of(r).isBroken = true
			}
			hasCopy := make(map[route]bool)
			for code, references := range other.copies() {
				for _, r := range references {
					hasCopy[r.route()] = true
					of(r).codes[code] = true
					of(r).isRandom = of(r).isRandom || g.roleOf(i) == twin && inFirst[code] == nil
				}
			}
			for r := range hasCopy {
				runs[r]++
				routes[r].runs = max(routes[r].runs, runs[r])
			}
		}
	}
	m.copied = make(map[route]bool)
	for r, c := range routes {
		switch {
		case c.isBroken:
		case c.isRandom && !c.mayBeChance():
			m.copied[r] = true
		case len(c.codes) > 1:
			m.hasOpenChoices = true
		}
	}
}

// HasOpenChoices reports whether the runs are too few to tell if some choice among a few words is copied.
func (m *Model) HasOpenChoices() bool { return m.hasOpenChoices }
