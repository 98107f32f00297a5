package faults

import (
	"cmp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
)

// An Effect is what a fault does to a call. Each is a bit, so several can be combined.
type Effect uint8

// The effects.
const (
	Fails         Effect = 1 << iota
	ResponseLost         // the other side has done what was asked
	ProcessKilled        // just before or just after the call
	Stalled
)

// A Site is a place in the program that storms could aim faults at.
type Site struct {
	// ID is the same in all worlds of a binary.
	ID uint64
	// Name says what is called, and where.
	Name string
	// Callers are the lines of the user's code that have led there, beyond those in the name.
	Callers []string `json:",omitempty"`
	// Purpose says what its calls are for, such as "to postgres".
	Purpose string
	// File and Line are those of the user's own call, if there is one.
	File string `json:",omitempty"`
	Line int    `json:",omitempty"`
	// Met has the kind of each fault that was aimed at it, and Effects what they have done.
	Met     []string `json:",omitempty"`
	Effects Effect   `json:",omitempty"`
}

// A triedPath has the faults that a storm has injected where one path leads to a target.
type triedPath struct {
	*site.Path
	met     []string // their kinds
	effects Effect
}

// reachedBy notes that a path leads to the target, and returns what has been tried there.
func (t *target) reachedBy(path *site.Path) *triedPath {
	for _, tried := range t.paths {
		if tried.Path == path {
			return tried
		}
	}
	tried := &triedPath{Path: path}
	t.paths = append(t.paths, tried)
	return tried
}

// Sites returns those that the storms of a world have seen, other than those of servers. The world has ended.
func (in *Injector) Sites() (list []Site) {
	for _, a := range in.aimers {
		for _, t := range a.all {
			if t.rand == nil || t.server || !slices.ContainsFunc(a.allowed, t.suits) {
				continue
			}
			for _, tried := range t.paths {
				s := t.site(tried.Path)
				s.Met, s.Effects = tried.met, tried.effects
				list = append(list, s)
			}
		}
	}
	return list
}

// Stormy reports whether the test of a world that has ended has begun a storm.
func (in *Injector) Stormy() bool {
	return slices.ContainsFunc(in.feeds, func(fd *feed) bool { return len(fd.storms) > 0 })
}

// HasVersions reports whether one of those storms names versions to upgrade to.
func (in *Injector) HasVersions() bool {
	return slices.ContainsFunc(in.feeds, func(fd *feed) bool {
		return slices.ContainsFunc(fd.storms, func(s Storm) bool { return len(s.Versions) > 0 })
	})
}

// site describes a target, as one path leads to it.
func (t *target) site(path *site.Path) Site {
	s := Site{Name: strings.TrimSpace(t.call + " " + t.subject), Callers: path.Callers, File: path.File, Line: path.Line}
	switch {
	case path.Text != "":
		s.Name += " in " + path.Text
	case t.stack.Text != "" && (!t.stack.Standard || t.subject == ""):
		s.Name += " in " + t.stack.Text
	}
	s.ID = prng.Seed(0).Name(s.Name).Name(strings.Join(t.stack.Places, " ")).Name(path.Key).Uint64()
	switch t.call {
	case site.Request:
		s.Purpose = "to " + cmp.Or(t.peer, "an unknown host")
	case site.Answer:
		s.Purpose = "for answers"
	case site.Receive:
		s.Purpose = "for receiving"
	case site.Send:
		s.Purpose = "for datagrams"
	default:
		s.Purpose = "for files"
	}
	return s
}
