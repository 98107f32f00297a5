package sim

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// serviceFaults are those that the fake on a node has to carry out. It reads them from /proc/faults, with package
// injected of the module sim/services/servers. They are guarded by the directory's lock.
type serviceFaults struct {
	list  []*serviceFault
	count int
}

type serviceFault struct {
	line string
	over bool // it is listed once more, so that the fake misses no fault
}

func (c cluster) CanErr(machine, kind string) bool {
	n := c.dir.node(machine)
	return n != nil && n.container != nil && slices.Contains(n.container.Faults, kind)
}

func (c cluster) Err(machine, kind string, ratio int64) (end func()) {
	if !c.CanErr(machine, kind) {
		return nil // a role or * has named it
	}
	n, f := c.dir.node(cmp.Or(c.dir.node(machine).container.FaultsAt, machine)), new(serviceFault)
	n.changeFaults(func(s *faultState) {
		s.service.count++
		f.line = fmt.Sprintf("%d %s %q %d", s.service.count, kind, machine, ratio)
		s.service.list = append(s.service.list, f)
	})
	return func() { n.changeFaults(func(*faultState) { f.over = true }) }
}

// readFaults returns the text of the node's /proc/faults.
func (n *Node) readFaults() string {
	var text strings.Builder
	n.changeFaults(func(s *faultState) {
		for _, f := range s.service.list {
			fmt.Fprintln(&text, f.line, f.over)
		}
		s.service.list = slices.DeleteFunc(s.service.list, func(f *serviceFault) bool { return f.over })
	})
	return text.String()
}
