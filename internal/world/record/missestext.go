package record

import (
	"slices"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/node"
)

// Limits of the list of a node's misses: its lines, the names in a line, and the characters of a name.
const missLines, missNames, missLength = 8, 6, 100

var missLabels = map[machine.Missing]string{
	machine.MissingHost:     "hosts",
	machine.MissingAddress:  "addresses",
	machine.MissingFile:     "files",
	machine.MissingProgram:  "programs",
	machine.MissingVariable: "variables",
}

// Missed lists what a watched node has looked for in vain. The world is over, and r is not nil. Each library gets
// lines of its own, so that the twenty optional variables of a database's driver don't hide the one that matters.
// Names are masked before they are shortened, since a part of a secret would not be recognised.
func (r *Recorder) Missed(n *node.Node, mask func(string) string) (lines []string) {
	for left := r.likeliestMisses(n); len(left) > 0 && len(lines) < missLines; {
		first := left[0]
		alike := func(m miss) bool { return m.what == first.what && m.asker.Library == first.asker.Library }
		var names []string
		for _, m := range left {
			if alike(m) {
				names = append(names, source.Shorten(mask(m.name), missLength, missLength/2))
			}
		}
		if first.asker.Line != "" {
			names[0] += " (" + first.asker.Line + ")"
		}
		label := missLabels[first.what]
		if first.asker.Library != "" {
			label += ", through " + first.asker.Library
		}
		lines = append(lines, label+": "+source.Some(names, missNames))
		left = slices.DeleteFunc(left, alike)
	}
	return lines
}

// likeliestMisses returns what a node still misses, the latest first. Files and variables come after all else,
// because programs often do without them.
func (r *Recorder) likeliestMisses(n *node.Node) []miss {
	var needed, optional []miss
	for _, address := range slices.Backward(hooks.OfHost(n.Host).Unanswered()) {
		needed = append(needed, miss{what: machine.MissingAddress, name: address})
	}
	for _, m := range slices.Backward(r.starts[n].misses) {
		switch {
		case r.hasAppeared(n, m):
		case m.what == machine.MissingFile || m.what == machine.MissingVariable:
			optional = append(optional, m)
		default:
			needed = append(needed, m)
		}
	}
	return append(needed, optional...)
}

// hasAppeared reports whether something is there at the end, although the program has not looked for it again.
func (r *Recorder) hasAppeared(n *node.Node, m miss) bool {
	switch m.what {
	case machine.MissingHost:
		return r.nodes.Named(m.name) != nil
	case machine.MissingFile, machine.MissingAddress: // a Unix socket is a file
		if d := n.UsedDisk(); d != nil {
			entry, err := hooks.OfDisk(d).Locate(m.name, true, nil)
			return err == nil && entry.Exists
		}
	}
	return false
}
