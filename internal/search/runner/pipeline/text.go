package pipeline

import (
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/report"
)

// Text returns the body of the failure's report.
func (r *Result) Text() string {
	told := r.Explanation.Story
	text := report.Failure(r.Smallest(), told, report.Screen)
	if r.Explanation.timedOut {
		text += "\nThis report has no timeline, because the test was too close to its -timeout.\n"
	}
	isTold := told != nil && (len(told.Events) >= 2 || told.Interleaving != nil)
	if turn := r.Measurement.turn; turn != "" && !isTold {
		text += fmt.Sprintf("\nfirst difference from a world that passes: %s\n", turn)
	}
	if m := &r.Reduction; m.outcome != nil {
		start, weight := r.start(), r.Measurement.weight
		text += report.Search{
			Smallest: m.outcome, Before: [2]int{len(start.Faults), len(start.Ops)}, Runs: m.used.Runs,
			Finished: m.finished, Late: m.late, Interrupted: m.interrupted, Odds: weight.Odds, Exact: weight.Exact,
		}.Text()
	}
	return text + r.Doubts()
}

// Doubts returns what a report says if the file of a failure is not all that it should be.
func (r *Result) Doubts() (text string) {
	for _, note := range slices.Concat(r.Confirmation.notes, r.Reduction.notes, r.Location.notes) {
		text += "\n" + note + "\n"
	}
	if r.Reduction.needsStrictDisk() {
		text += fmt.Sprintf("\nThe failure needs a disk that is stricter than ext4, as POSIX allows: "+
			"%d of %d worlds fail with such a disk, and none with ext4.\n", r.Reduction.strict, ext4Runs)
	}
	if mismatch := r.lastReplay().mismatch; r.Confirmation.Repeats && mismatch != "" {
		text += "\nThe failure file was replayed, and is not the same run: " + mismatch + ".\n"
	}
	return text
}
