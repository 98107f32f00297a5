package suite

import (
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/serial"
)

// needs has what the tests have looked for in vain that have failed, or have sent no request.
type needs struct{ variables, servers need }

type need struct {
	tests int
	names []string
}

func (n *need) add(names []string) {
	if len(names) > 0 {
		n.tests++
		n.names = distinct(slices.Concat(n.names, names))
	}
}

func (n *needs) add(listing *serial.Reference) {
	if listing.Failure == "" && len(listing.Requests) > 0 { // it has done without them
		return
	}
	n.variables.add(listing.Unset)
	n.servers.add(listing.Unreached)
}

// advice returns a sentence for each flag of terrella races that may help.
func (n *needs) advice() (lines []string) {
	const maxNames = 8
	add := func(lacking need, format string) {
		if lacking.tests > 0 {
			tests, names := source.Count(lacking.tests, "test"), source.Some(lacking.names, maxNames)
			lines = append(lines, fmt.Sprintf(format, tests, names))
		}
	}
	add(n.variables, "%s looked in vain for %s. "+
		"Worlds get no variables from your shell: put them in a file, and pass --env-file")
	add(n.servers, "%s could not reach %s. "+
		"To give worlds such a server, describe it in a compose file, and pass --compose")
	return lines
}
