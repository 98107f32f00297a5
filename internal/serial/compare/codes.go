package compare

import (
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// A code is random, but so short that two rows may draw the same one. So it can't be followed like an id, which must
// lead to one row only. But where each reference has copied a code, as from a row to its response, any run has to.

// A route leads from the column with the copy of a code to the column that owns it.
type route struct{ from, to column }

func (r reference) route() route { return route{r.from.column, r.to.column} }

// codesIn returns the words of a masked cell that may be codes.
func (r *rule) codesIn(c state.Cell) (codes []state.Cell) {
	const shortest = 3
	for _, word := range words(c.Value) {
		if len(word) >= shortest && !r.constant[word] && strings.ContainsFunc(word, unicode.IsDigit) {
			codes = append(codes, state.Cell{Column: c.Column, Value: word, Path: c.Path})
		}
	}
	return codes
}

func codesOf(r *Row) []state.Cell { return r.codes }

// copies returns the references by codes. It leaves out a code that several rows of one column have.
func (v view) copies() map[string][]reference {
	byCode := make(map[string][]reference)
	for code, mentions := range v.mentions(codesOf) {
		columns := make(map[column]bool)
		for _, m := range mentions {
			columns[m.column] = true
		}
		if len(columns) == len(mentions) {
			byCode[code] = referencesAmong(mentions)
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
	for code, mentions := range got.mentions(codesOf) {
		for _, m := range mentions {
			codes[m.text()] = append(codes[m.text()], code)
		}
	}
	for _, r := range wanted {
		isOwners := func(code string) bool { return slices.Contains(codes[r.to.text()], code) }
		if !slices.ContainsFunc(codes[r.from.text()], isOwners) {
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

// learnCopies finds the routes on which the random bytes of a twin lead to another code, and all runs have the copy.
func (m *Model) learnCopies(groups []Group) {
	copied, isBroken := make(map[route]bool), make(map[route]bool)
	for _, g := range groups {
		first := m.view(g.Runs[0], g.Runs[0])
		copies := first.copies()
		if len(copies) == 0 {
			continue
		}
		for i, run := range g.all() {
			other := m.view(run, run)
			if diffRows(other, first) != nil { // some work is not done yet
				continue
			}
			for _, r := range missingCopies(other, first) {
				isBroken[r.route()] = true
			}
			if g.roleOf(i) != twin || g.IsReread {
				continue
			}
			inTwin := other.mentions(codesOf)
			for code, references := range copies {
				for _, r := range references {
					copied[r.route()] = copied[r.route()] || inTwin[code] == nil
				}
			}
		}
	}
	maps.DeleteFunc(copied, func(r route, is bool) bool { return !is || isBroken[r] })
	m.copied = copied
}
