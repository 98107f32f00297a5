package faults

import (
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
)

// Begins says in a report what the fault did.
func (a *Active) Begins() string {
	return a.sentence(a.Fault.Spec().Begins) + a.atCall() + a.alsoReaches()
}

// Ends says in a report what happened when the fault ended. It is empty if nothing did.
func (a *Active) Ends() string { return a.sentence(a.Fault.Spec().Ends) }

// sentence fills in who and how much.
func (a *Active) sentence(form string) string {
	return strings.NewReplacer("%s", a.who(), "%a", a.Fault.AmountText()).Replace(inflect(form, len(a.Victims()) > 1))
}

// inflect chooses the singular or the plural of each pair such as {is|are}.
func inflect(form string, plural bool) string {
	before, rest, found := strings.Cut(form, "{")
	if !found {
		return form
	}
	pair, rest, _ := strings.Cut(rest, "}")
	word, several, _ := strings.Cut(pair, "|")
	if plural {
		word = several
	}
	return before + word + inflect(rest, plural)
}

// who names the victims.
func (a *Active) who() string {
	groups := a.Fault.Groups
	switch a.Fault.Spec().Victims {
	case Groups:
		parts := make([]string, len(groups))
		for i, g := range groups {
			parts[i] = source.List(g)
		}
		return strings.Join(parts, " | ")
	case Ways:
		switch {
		case len(groups) == 2:
			return "the link from " + source.List(groups[0]) + " to " + source.List(groups[1])
		case groups[0][0] == "*":
			return "the whole network"
		case len(groups[0]) == 1:
			return "every link of " + groups[0][0]
		}
		return "each link between " + source.List(groups[0])
	}
	return source.List(a.Victims())
}
