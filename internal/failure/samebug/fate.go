package samebug

import (
	"slices"

	"github.com/terrella-go/terrella/internal/failure/results"
)

// contradicts reports whether a smaller run fails by another bug: its value has another fate, or the
// service that had lost the value is stuck instead. Either fate may be nil.
func contradicts(f, small *results.Fate) bool {
	if f == nil || small == nil {
		return false
	}
	isNew := func(line string) bool { return !slices.Contains(f.Waits[f.Holder], line) }
	switch {
	case f.Holder != "" && slices.ContainsFunc(small.Waits[f.Holder], isNew):
		return true
	case f.Finding == "", small.Finding == "" && len(small.Reached) == 0:
		return false
	case small.Finding != "" && small.Finding != f.Finding:
		return true
	case f.Holder == "":
		return false
	case small.Holder != "":
		return small.Holder != f.Holder || small.Acknowledged != f.Acknowledged
	}
	return !slices.Contains(small.Reached, f.Holder)
}
