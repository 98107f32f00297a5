package writers

import (
	"slices"

	"github.com/terrella-go/terrella/internal/report/explain/action"
)

// fileWriters returns the last writes to the part of a file that a node has read last, and then that read. Before the
// last write, a write counts only if it was cut short, damaged or misplaced.
func fileWriters(h *action.History, node string, before uint64) (all []*action.Action) {
	read := lastFileRead(h, node, before)
	if read == nil {
		return nil
	}
	name := read.File
	for _, a := range slices.Backward(h.Actions) {
		switch {
		case a.From != node || a.Event > read.Last || a.File != name:
		case a.Lost() || a.Wanted > 0 || a.Over > 0:
			all = append(all, a)
		case all != nil:
		case a.Kind == action.Rename:
			name = a.Field("from")
		case a.Kind == action.Write && a.Offset < read.Offset+read.Bytes && read.Offset < a.Offset+a.Bytes:
			all = append(all, a)
		}
	}
	if all == nil {
		return nil
	}
	return append(all[:min(len(all), maxWriters)], read)
}

// lastFileRead returns the last read that the user's code has made in a node's current process, or nil.
func lastFileRead(h *action.History, node string, before uint64) (last *action.Action) {
	for _, a := range h.Actions {
		switch {
		case a.From != node || a.Event > before:
		case a.Kind == action.Process:
			last = nil
		case a.Kind != action.Read || a.Place == "":
		case last == nil || a.Last > last.Last:
			last = a
		}
	}
	return last
}
