package cover

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
)

// A summary names at most so many sites and handlers.
const namedSites, namedHandlers = 2, 4

// Summary returns at most three lines: what the call sites have met, which have met nothing, and
// which handlers never ran. If it leaves any out, it names the flag that lists them all.
func (s *Set) Summary(flag string) (lines []string) {
	l := s.labelled()
	some := func(names []string, most int, between string) string {
		if len(names) <= most {
			return strings.Join(names, between)
		}
		text := fmt.Sprintf("%s%sand %d more", strings.Join(names[:most], between), between, len(names)-most)
		if flag != "" {
			text += " (" + flag + " lists all)"
		}
		return text
	}
	if len(l.Sites) > 0 {
		lines = append(lines, l.met())
	}
	if spared := l.spared(); spared != nil {
		lines = append(lines, "no fault at: "+some(spared, namedSites, "; "))
	}
	all := source.Count(len(l.Handlers), "error handler")
	if missed := l.missed(); missed != nil {
		lines = append(lines, fmt.Sprintf("%d of %s never ran: %s", len(missed), all, some(missed, namedHandlers, ", ")))
	} else if n := len(l.Handlers); n > 0 {
		lines = append(lines, fmt.Sprintf("%d of %s ran", n, all))
	}
	for i := range lines {
		lines[i] = outside.Line(lines[i])
	}
	return lines
}

// met says how many sites have met which faults.
func (l list) met() string {
	purposes, struck := make(map[string]int), 0
	var effects [len(effectNouns)]int
	for _, at := range l.Sites {
		if purposes[at.Purpose]++; at.Faults != nil {
			struck++
		}
		for i, has := range at.effects() {
			if has {
				effects[i]++
			}
		}
	}
	text := fmt.Sprintf("faults were injected at %d of %s (%s)",
		struck, source.Count(len(l.Sites), "call site"), source.ByFrequency(purposes))
	var parts []string
	for i, n := range effects {
		if n > 0 {
			parts = append(parts, fmt.Sprintf("%s: %d", effectNouns[i], n))
		}
	}
	if parts != nil {
		text += "; call sites tested with " + strings.Join(parts, ", ")
	}
	return text
}

var effectNouns = [...]string{"an error", "a lost response", "a kill", "a power failure", "a stall"}

// effects tells a kill from a power failure, since only the latter shows whether a program syncs its files.
func (at Site) effects() [len(effectNouns)]bool {
	lostPower := slices.Contains(at.Faults, "crash")
	wasKilled := slices.Contains(at.Faults, "kill") || at.CutOff && !lostPower
	return [...]bool{at.Failed, at.LostAnswer, wasKilled, lostPower, at.StoodStill}
}

// Met says what has happened to the calls of a site.
func (at Site) Met() string {
	var words []string
	for i, has := range at.effects() {
		if has {
			words = append(words, effectNouns[i])
		}
	}
	switch {
	case at.Faults == nil:
		return "has met no fault"
	case words == nil:
		return "has met " + source.List(at.Faults)
	}
	return "has met " + source.List(words)
}

// spared returns the names of the sites that have met no fault. A change matters more than a read.
func (l list) spared() (names []string) {
	for _, at := range l.Sites {
		if at.Faults == nil {
			names = append(names, at.Name)
		}
	}
	reads := func(name string) int {
		call, _, _ := strings.Cut(name, " ")
		return slices.Index([]string{site.Open, site.Receive, site.Read}, call)
	}
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(reads(a), reads(b)) })
	return names
}

// missed returns the places of the handlers that never ran. Those outside the root come last, since the user can seldom
// change them. For example, the source of an older revision lies in the cache.
func (l list) missed() []string {
	var own, others []string
	for _, h := range l.Handlers {
		switch place := fmt.Sprintf("%s:%d", h.File, h.Line); {
		case h.Ran:
		case filepath.IsLocal(filepath.FromSlash(h.File)):
			own = append(own, place)
		default:
			others = append(others, place)
		}
	}
	return append(own, others...)
}

// writeText lists all sites, and the handlers that never ran.
func (s *Set) writeText(to io.Writer) error {
	l := s.labelled()
	lines := s.Summary("")
	if lines == nil {
		lines = []string{nothing}
	}
	for _, at := range l.Sites {
		lines = append(lines, outside.Line(at.Name+": "+at.Met()))
	}
	for _, at := range l.missed() {
		lines = append(lines, outside.Line(at)+": this error handler never ran")
	}
	_, err := io.WriteString(to, strings.Join(lines, "\n")+"\n")
	return err
}

const nothing = "no storm has seen a call site, and no function with an error handler has run"

// Off stands in the place of a file's name, and says that error handlers are not to be watched.
const Off = "none"

// Write writes a set to a file: as a page if its name ends in .html, as JSON if it ends in .json, and
// otherwise as a list. The name "-" stands for stdout.
func (s *Set) Write(name string, stdout io.Writer) error {
	if name == "-" {
		return s.writeText(stdout)
	}
	return wholefile.WriteBy(name, func(to io.Writer) error {
		switch strings.ToLower(filepath.Ext(name)) {
		case ".html":
			return s.writePage(to)
		case ".json":
			e := json.NewEncoder(to)
			e.SetIndent("", "  ")
			return e.Encode(s)
		}
		return s.writeText(to)
	})
}
