package story

// This file has what only the picture of a story needs.

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// mostWrites is how much data a disk shows.
const mostWrites = 40

// together is how far apart the parts of one change may be.
const together = time.Millisecond

// machines returns the nodes of some events with their lives up to the failure. Clients come first, and then the others in the
// order of their first events, so that arrows are short.
func (t *builder) machines(events []Event) []Machine {
	var clients, others []Machine
	seen := map[string]bool{"": true}
	for _, e := range events {
		for _, name := range slices.Concat([]string{e.Node, e.Peer}, e.Also, e.Nodes) {
			if seen[name] {
				continue
			}
			seen[name] = true
			onDisk := func(e Event) bool { return e.File != "" && (e.Node == name || slices.Contains(e.Also, name)) }
			if m := t.machine(name, slices.ContainsFunc(events, onDisk)); m.Client {
				clients = append(clients, m)
			} else {
				others = append(others, m)
			}
		}
	}
	return append(clients, others...)
}

func (t *builder) machine(name string, withDisk bool) Machine {
	m := Machine{Name: name, Client: true}
	for _, up := range t.Up[name] {
		if up[1] < 0 {
			up[1] = t.failed.At
		}
		m.Up = append(m.Up, up)
	}
	for _, a := range t.Actions {
		changes := a.From == name && (a.Kind == action.Write || a.Kind == action.Rename)
		m.Client = m.Client && !changes && (a.To != name || a.Request != nil)
		if !changes || !withDisk || a.Event > t.failed.Number {
			continue
		}
		w := Write{a.File, a.At, a.Bytes, stateOf(a), a.Event}
		if n := len(m.Writes) - 1; n >= 0 && w.continues(m.Writes[n]) {
			m.Writes[n].Bytes += w.Bytes
		} else {
			m.Writes = append(m.Writes, w)
		}
	}
	m.Writes = m.Writes[max(0, len(m.Writes)-mostWrites):]
	return m
}

// continues reports whether a write is a further part of the one before it.
func (w Write) continues(before Write) bool {
	return w.Bytes > 0 && before.Bytes > 0 && w.File == before.File && w.State == before.State && w.At-before.At < together
}

// steps is how many parts the marks of a run have.
const steps = 120

// marks says in which parts of a run something happened on each machine.
func marks(run *trace.Run, machines []Machine) [][]int {
	rows := make(map[string]int)
	all := make([][]int, len(machines))
	for i, m := range machines {
		rows[m.Name] = i
	}
	end := run.Events[len(run.Events)-1].At + 1
	for i := range run.Events {
		e := &run.Events[i]
		row, ok := rows[e.Node]
		if !ok {
			continue
		}
		at := int(float64(e.At) / float64(end) * steps)
		if n := len(all[row]); n == 0 || all[row][n-1] < at {
			all[row] = append(all[row], at)
		}
	}
	return all
}
