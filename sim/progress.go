package sim

import (
	"cmp"
	"slices"

	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/worker"
)

// clientsDid returns what the clients of a world have got done. The world is over.
func (w *World) clientsDid() worker.Clients {
	c := worker.Clients{Failed: w.declined, Unknown: max(w.called-w.answered-w.declined, 0)}
	c.NoneBegan = w.clients > 0 && !w.clientBegan.Load()
	for _, n := range w.dir.all() {
		if n.client && n.host != nil {
			heard := hooks.HeardBy(n.host)
			c.Dialled += heard.Dialled
			c.Heard += heard.Answered
			c.Datagrams += heard.Datagrams
		}
	}
	return c
}

func init() {
	hooks.NoteAction = func(world any, name string, err error) {
		w, a := world.(*World), worker.Action{Name: name, Times: 1}
		kernel.Unmarked(0, func() {
			if err != nil {
				a.Error = cmp.Or(err.Error(), "an error without a text")
			}
			w.mu.Lock()
			defer w.mu.Unlock()
			w.actions.Add(a)
		})
	}
}

// actionsDid returns what came of the operator's actions. The world is over.
func (w *World) actionsDid() worker.Actions {
	if !slices.ContainsFunc(w.actions, func(a worker.Action) bool { return a.Error != "" }) {
		return w.actions
	}
	masked, secrets := slices.Clone(w.actions), w.secrets()
	for i, a := range masked {
		masked[i].Error = secrets.Mask(a.Error)
	}
	return masked
}
