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
			s := t.site()
			s.Met = t.met
			list = append(list, s)
		}
	}
	return list
}

// site returns the name and the ID of a site.
func (id targetID) site() Site {
	name := strings.TrimSpace(id.call + " " + id.subject)
	if id.stack.Text != "" && (!id.stack.Standard || id.subject == "") {
		name += " in " + id.stack.Text
	}
	return Site{ID: prng.Seed(0).Name(name).Name(strings.Join(id.stack.Places, " ")).Uint64(), Name: name}
}
