package container

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// serviceFaults are those that the fake on a node has to carry out. It reads them from /proc/faults, with package
// injected of the module sim/services/servers.
type serviceFaults struct {
	list  []*serviceFault
	count int
}

type serviceFault struct {
	line string
	over bool // it is listed once more, so that the fake misses no fault
}

// CarriesOut reports whether the container's program carries out a kind of fault itself. C may be nil.
func (c *Container) CarriesOut(kind string) bool { return c != nil && slices.Contains(c.Faults, kind) }

// BeginFault begins such a fault. It returns nil for any other kind, since a role or * may have named the node.
func (c *Container) BeginFault(kind string, ratio int64) (end func()) {
	if !c.CarriesOut(kind) {
		return nil
	}
	s, f := &Of(c.runtime.Nodes.Named(cmp.Or(c.FaultsAt, c.Name))).faults, new(serviceFault)
	c.locked(func() {
		s.count++
		f.line = fmt.Sprintf("%d %s %q %d", s.count, kind, c.Name, ratio)
		s.list = append(s.list, f)
	})
	return func() { c.locked(func() { f.over = true }) }
}

// readFaults returns the text of the node's /proc/faults.
func (c *Container) readFaults() string {
	var text strings.Builder
	c.locked(func() {
		for _, f := range c.faults.list {
			fmt.Fprintln(&text, f.line, f.over)
		}
		c.faults.list = slices.DeleteFunc(c.faults.list, func(f *serviceFault) bool { return f.over })
	})
	return text.String()
}
