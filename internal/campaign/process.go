package campaign

import (
	"runtime"

	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/worker"
)

func (c *Campaign) start(root *root) (*worker.Process, error) {
	program := worker.Program{
		Binary: root.pkg.Binary,
		Dir:    root.pkg.Dir,
		Args:   c.config.Args,
		Memory: c.config.Memory,
		// A collector that used all cores would take them from other workers.
		Cores:  max(1, runtime.NumCPU()/c.config.Workers),
		Config: worker.Config{Base: plan.Number(c.config.Seed)},
	}
	pattern := "^" + root.test + "$"
	if c.config.Pattern != nil {
		pattern = c.config.Pattern(root.test)
	}
	p, err := program.Start(pattern)
	if err == nil && c.started != nil {
		c.started(p.ID())
	}
	return p, err
}
