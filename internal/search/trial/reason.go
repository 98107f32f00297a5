package trial

// A reason says why the runs that have passed are no evidence of a fix.
type reason int

const (
	noReason reason = iota
	differentBuild
	worldSkipped
	valuesRedrawn
	longerTimeout
	newSleeps
	hiddenBySleep
	worldHalted
)

// whyInconclusive returns the first reason why the file's world could not have shown the failure, or noReason.
func (t *Trial) whyInconclusive() reason {
	switch {
	case t.file.otherBuild() != "":
		return differentBuild // the same source may run differently on another platform, or with -race
	case t.Base.Skipped != "":
		return worldSkipped
	case len(t.Base.Redrawn) > 0:
		return valuesRedrawn // the program no longer draws the saved values
	case t.longer != nil:
		return longerTimeout // it may only outlast the fault
	case t.sleeps != nil:
		return newSleeps // they may only keep the two sides of a race apart
	case t.hidden != nil:
		return hiddenBySleep // a long hold has brought the failure back
	case t.Base.Halted && t.chance() > doubt:
		return worldHalted // an accepted failure has ended it, and too few variations have made up for that
	}
	return noReason
}
