package story

import (
	"cmp"
	"slices"
	"strings"
)

func (h *history) tell(chosen []*deed) []Event {
	var events []Event
	last := -1
	for _, d := range chosen {
		e, at := d.Event, slices.Index(h.deeds, d)
		e.Between = at - last - 1
		last = at
		room := maxWords
		if e.Kind == Fault {
			e.Nodes, room = h.struck(d), 2*maxWords // it may list many nodes
		}
		slices.Sort(e.Also)
		if len(e.Peers) > 0 {
			slices.Sort(e.Peers)
			e.Text = strings.Replace(e.Text, " "+e.Peer, " "+e.Peer+", "+strings.Join(e.Peers, ", "), 1)
		}
		e.Text, e.Result = short(e.Text, room), short(e.Result, maxWords*3/4)
		events = append(events, e)
	}
	f := h.failed
	message := detail(f, "message")
	end := Event{Kind: Failure, At: f.At, Node: f.Node, Place: f.Place, Wrong: true, First: f.Number, Last: f.Number}
	end.Text = short(headline(cmp.Or(message, f.Subject)), 2*maxWords)
	end.Between = len(h.deeds) - last - 1
	return append(events, end)
}

func (h *history) struck(d *deed) (nodes []string) {
	for _, w := range strings.Fields(d.key) {
		if _, ok := h.lives[w]; ok {
			nodes = append(nodes, w)
		}
	}
	return nodes
}

// mostWrites is how much data a disk shows.
const mostWrites = 40

// machines returns the nodes of a story's events, with their lives up to the failure.
func (h *history) machines(events []Event) []Machine {
	var order []string             // of their first events, so that arrows are short
	disks := make(map[string]bool) // that the story is about
	for _, e := range events {
		for _, n := range slices.Concat([]string{e.Node, e.Peer}, e.Peers, e.Also, e.Nodes) {
			if n != "" && !slices.Contains(order, n) {
				order = append(order, n)
			}
		}
		for _, n := range append([]string{e.Node}, e.Also...) {
			disks[n] = disks[n] || e.File != ""
		}
	}
	serves := make(map[string]bool)
	for _, d := range h.deeds {
		serves[d.Peer] = true
	}
	var all []Machine
	for _, name := range order {
		writes := slices.ContainsFunc(h.writes, func(w *writing) bool { return w.Node == name })
		m := Machine{Name: name, Client: !serves[name] && !writes}
		for _, up := range h.lives[name] {
			if up[1] < 0 {
				up[1] = h.failed.At
			}
			m.Up = append(m.Up, up)
		}
		for _, w := range h.writes {
			if w.Node == name && disks[name] {
				m.Writes = append(m.Writes, Write{w.File, w.At, w.bytes, w.state, w.First})
			}
		}
		m.Writes = m.Writes[max(0, len(m.Writes)-mostWrites):]
		all = append(all, m)
	}
	slices.SortStableFunc(all, func(a, b Machine) int {
		if a.Client != b.Client {
			return map[bool]int{true: -1, false: 1}[a.Client]
		}
		return 0
	})
	return all
}
