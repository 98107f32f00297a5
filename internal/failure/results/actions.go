package results

import (
	"cmp"
	"slices"
)

// An Action counts how often an action of an operator, or a kind of operation, had one result. In a single world
// it may well never succeed, so only all worlds together tell whether it works.
type Action struct {
	Name  string `json:"name"`
	Error string `json:"error,omitempty"` // empty for a success
	Times int    `json:"times"`
}

// Actions are such counts.
type Actions []Action

// maxErrors is how many different errors of one action are told apart. The last stands for all further ones.
const maxErrors = 32

// Add adds a count.
func (all *Actions) Add(a Action) {
	errors, last := 0, 0
	for i, known := range *all {
		if known.Name == a.Name && known.Error == a.Error {
			(*all)[i].Times += a.Times
			return
		}
		if known.Name == a.Name && known.Error != "" {
			errors, last = errors+1, i
		}
	}
	if a.Error != "" && errors >= maxErrors {
		(*all)[last].Times += a.Times
		return
	}
	*all = append(*all, a)
}

// Succeeded reports whether the action with this name has succeeded once.
func (all Actions) Succeeded(name string) bool {
	return slices.ContainsFunc(all, func(a Action) bool { return a.Name == name && a.Error == "" })
}

// NeverSucceeded returns the actions that were tried without a success. Each has all its tries, and its most common
// error.
func (all Actions) NeverSucceeded() (never Actions) {
	sorted := slices.Clone(all)
	slices.SortStableFunc(sorted, func(a, b Action) int { return cmp.Or(cmp.Compare(a.Name, b.Name), b.Times-a.Times) })
	for _, a := range sorted {
		if last := len(never) - 1; last >= 0 && never[last].Name == a.Name {
			never[last].Times += a.Times
		} else if !all.Succeeded(a.Name) {
			never = append(never, a)
		}
	}
	return never
}
