//go:build unix && !linux && !darwin

package processes

func parent(id int) (Process, bool) { return psParent(id) }
