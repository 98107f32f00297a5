package faults

import (
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/prng"
)

// A Site is a place in the program that storms could aim faults at.
type Site struct {
	// ID is the same in all worlds of a binary.
	ID uint64
	// Name says what is called, and where.
	Name string
	// Met has the kind of each fault that was aimed at it.
	Met []string
}

// Sites returns those that the storms of a world have seen, other than those of servers. The world has ended.
func (in *Injector) Sites() (list []Site) {
	for _, a := range in.aimers {
		for _, t := range a.all {
			if t.rand == nil || t.server || !slices.ContainsFunc(a.allowed, t.suits) {
				continue
			}
			name := strings.TrimSpace(t.call + " " + t.subject)
			if funcs := t.stack.Funcs; len(funcs) > 0 && (!t.stack.Standard || t.subject == "") {
				name += " in " + funcs[0] + " (" + t.stack.Places[0] + ")"
				if len(funcs) > 1 {
					name += " from " + funcs[len(funcs)-1]
				}
			}
			id := prng.Seed(0).Name(name).Name(strings.Join(t.stack.Places, " "))
			list = append(list, Site{id.Uint64(), name, t.met})
		}
	}
	return list
}
