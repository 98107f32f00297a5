package trial

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/report/explain/story"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// is reports whether a failure, which may be nil, is that of the file.
func (f *kept) is(o *results.Failure) bool { return samebug.Recurs(results.FailureIn(f.File), o) }

func (f *kept) failure() *results.Failure { return results.FailureIn(f.File) }

// Judge says what has come of a trial. A run is the same as the recorded one if it fails by the
// same property, at the same step and the same nanosecond. Its hashes may differ: they take in what
// is said of the failure, and another version of Terrella may say it in other words.
func (t *Trial) Judge() worker.Verdict {
	f, o := t.file, t.Shown()
	recorded := f.Found.Schedule != 0 || f.Property != "" || f.Site.Func != ""
	switch {
	case o.Divergence != "":
		return worker.Diverges
	case o.Failure == nil && len(t.unused()) > 0:
		return worker.Misfit
	case o.Failure == nil && !t.gone():
		return worker.Unclear
	case o.Failure == nil:
		return worker.Passes
	case !recorded:
		return worker.Same
	case !f.is(o.Failure):
		return worker.Different
	case o == t.Base && f.Found.Step == o.Failure.Step && time.Duration(f.Found.Time) == o.Failure.At:
		return worker.Same
	}
	return worker.Changed
}

// gone reports whether it is likely that the failure does not occur any more, when no run has shown it.
func (t *Trial) gone() bool {
	f := t.file
	switch {
	case t.blind(), t.late:
		return false
	case f.sameSchedule(t.Base), f.Found.Schedule == 0:
		return true
	case t.measurable():
		return t.chance() <= doubt
	}
	return !t.tooRare()
}

// tooRare reports whether variations were run when the failure was found, and none of them failed.
func (t *Trial) tooRare() bool {
	return !t.measurable() && t.file.Rate(plan.Schedules).Of+t.file.Rate(plan.Near).Of > 0
}

// Unfinished reports whether the test's timeout has ended the trial, or the rarity of a failure calls for more
// runs than were made. The test must not pass then, unless it runs a stack and has made all the runs that its
// budget allows: those are seldom enough, so no failure of a stack could stay as a regression test. The same holds
// for a sweep.
func (t *Trial) Unfinished() bool {
	switch {
	case t.late:
		return true
	case t.runsStack(), t.swept != nil:
		return false
	}
	return t.needsRuns()
}

// needsRuns reports whether more runs could show that the failure is gone. Files without a rarity are older than this
// rule.
func (t *Trial) needsRuns() bool {
	switch {
	case len(t.file.Rarity) == 0:
		return false
	case !t.measurable(): // no variation has ever failed
		return false
	case t.blind(): // further runs could not show the failure either
		return false
	}
	return !t.gone()
}

// runsStack reports whether the file's world has services or real programs, or costs as much as such a world.
func (t *Trial) runsStack() bool {
	return len(t.Base.Services) > 0 || t.Base.RealStarts > 0 || t.costly()
}

// blind reports whether the file's world could not have shown the failure.
func (t *Trial) blind() bool { return t.whyInconclusive() != noReason }

// sameSchedule reports whether a run is the recorded one, step by step. Without scheduling noise
// programs have the same schedule that differ in much.
func (f *kept) sameSchedule(o *pool.Outcome) bool {
	return !o.Case.FIFO && f.Found.Schedule == o.Schedule
}

// what says what has changed since a failure was found, if its run is another.
func (t *Trial) what() string {
	f := t.file
	was, now := f.Versions, options.Versions()
	switch {
	case t.edited:
		return "the file's plan has changed"
	case t.otherInstallation() != "":
		return "the installation has changed (" + t.otherInstallation() + ")"
	case was.Platform == "", was.Terrella != now.Terrella, was.Random != now.Random:
		return "Terrella or the program has changed"
	case was.Go != now.Go:
		return fmt.Sprintf("Go (%s, now %s) or the program has changed", was.Go, now.Go)
	}
	return "the program has changed"
}

// otherInstallation says which real programs are not those that ran when the failure was found. It returns
// "" if all are.
func (t *Trial) otherInstallation() string {
	const most = 4
	names := t.file.Installation.Differences(t.Base.Installation)
	if len(names) > most {
		names = append(names[:most-1], source.Count(len(names)-most+1, "more file"))
	}
	var changes []string
	if len(names) > 0 {
		changes = append(changes, "another build of "+strings.Join(names, ", "))
	}
	if t.file.Installation.OtherProcessor(t.Base.Installation) {
		changes = append(changes, "generated code sees another processor")
	}
	return strings.Join(changes, "; ")
}

// Passing tells what it means that no run of a trial has failed.
func (t *Trial) Passing() string {
	f := t.file
	list := func(what []string) string { return "\n    " + strings.Join(what, "\n    ") + "\n" }
	if unused := t.unused(); len(unused) > 0 {
		return fmt.Sprintf("%s does not fit the program any more, so nobody knows whether the failure still occurs:%s"+
			"Correct the file, or delete it.", f.Name, list(unused))
	}
	why, others := t.what()+" since the failure was recorded", ""
	if t.runs() > 0 {
		others = fmt.Sprintf(", and %s with other schedules and timings don't show it either", source.Count(t.runs(), "run"))
	}
	switch {
	case f.otherBuild() != "":
		why = f.otherBuild()
	case t.Base.Skipped != "":
		why = "its world was skipped: " + t.Base.Skipped
	case t.longer != nil:
		why += others + ". " + t.doubtOfTimers()
	case t.sleeps != nil:
		why += others + ". " + t.doubtOfSleeps()
	case t.hidden != nil:
		why += others + ". " + t.hidden.doubt()
	case t.Base.Halted && t.blind():
		why = "its world ends at another failure, which the test accepts" + others
	case len(t.Base.Redrawn) > 0:
		why = "it does not fit the program any more, which has drawn others in place of these values:" + list(t.Base.Redrawn)
	case f.sameSchedule(t.Base) && t.otherInstallation() == "":
		why = "its goroutines run in the very order that had failed" + others
	case t.runs() > 0:
		why += others + ". " + t.evidence()
	}
	text := f.Name + " no longer fails: " + why
	if !t.gone() {
		text = f.Name + " does not fail now, but the bug may still be there: " + why
	} else {
		text += t.assumption()
	}
	if t.needsRuns() {
		text += "\nTo find out, run this in the test's directory:\n    terrella verify " + shell.File(f.Name)
	}
	if t.late {
		text += "\nThe test's -timeout has cut the search short, so give it a longer one."
	} else if t.Unfinished() {
		text += "\nDelete the file when that says that the fix holds."
	}
	return text + t.besides()
}

// evidence says what it is worth that all runs have passed.
func (t *Trial) evidence() string {
	switch {
	case t.tooRare():
		return "No variation failed when the failure was found, either: it is so rare that this may be chance."
	case !t.measurable():
		return "The file does not say how rare the failure was."
	}
	odds := "less than 0.1 %"
	if p := t.chance(); p >= 0.001 {
		odds = percent(p)
	}
	return "If the failure were as frequent as before, the chance that all runs pass would be " + odds + "."
}

// besides tells of a variation that has failed in another way.
func (t *Trial) besides() string {
	if t.aside == nil {
		return ""
	}
	text := "\nA run with other faults or requests fails, perhaps by another bug: " + report.Title(t.aside.Failure)
	if !t.aside.Case.Given {
		text += "\n    " + t.worlds.Again(t.aside.Case.Seed)
	}
	return text
}

// Changed tells how the run that fails differs from the recorded one. A file written by hand may
// record nothing.
func (t *Trial) Changed() string {
	f, o, verdict := t.file, t.Shown(), t.Judge()
	recorded := f.Found.Schedule != 0
	switch {
	case verdict == worker.Same && !recorded:
		return ""
	case verdict == worker.Same && t.otherInstallation() != "":
		return t.what() + " since it was found, and it fails at the same step"
	case verdict == worker.Same && f.Found.Schedule == o.Schedule && f.Found.Events == o.Events:
		return "the run is the same as when it was found: schedule and events"
	case verdict == worker.Same && f.Found.Schedule == o.Schedule:
		return "the run is the same as when it was found in its schedule, but its events differ"
	case f.otherBuild() != "" && verdict == worker.Different:
		return "it fails in another way, but " + f.otherBuild()
	case f.otherPlatform() && recorded:
		text := fmt.Sprintf("it was found on %s and this is %s, where programs are other builds. ",
			f.Versions.Platform, options.Versions().Platform)
		if o == t.Base {
			return text + "Its plan fails here in the same way"
		}
		return t.foundIn(text + "Its own run passes here, and a search has found the same failure")
	case f.otherBuild() != "":
		return f.otherBuild()
	case verdict == worker.Different:
		return t.what() + " since it was found, and fails in another way: it was " + strings.TrimSuffix(report.Title(f.failure()), ":")
	case !recorded:
		return ""
	}
	return t.foundIn(t.what() + " since it was found, and fails still")
}

// foundIn completes a text with the variation that shows the failure, unless the file's own run does.
func (t *Trial) foundIn(text string) string {
	switch o := t.Shown(); {
	case o == t.Base:
		return text
	case t.by.ID == plan.Schedules:
		return fmt.Sprintf("%s: with the same faults and operations, in another schedule (luck %d in the file's plan)", text, o.Case.Luck)
	case t.by.Wide:
		text = fmt.Sprintf("%s: %s, at seed %s.\nThe file's own plan passes: the bug has moved, or another bug breaks the same check.",
			text, t.by.Label, options.FormatSeed(o.Case.Seed))
		if !o.Case.Given {
			text += "\nTo minimize this failure and save it in a file of its own, run:\n" + t.worlds.Again(o.Case.Seed)
		}
		return text
	}
	return text + ": " + t.by.Label + ", as shown above"
}

func (f *kept) otherPlatform() bool {
	return f.Versions.Platform != "" && f.Versions.Platform != options.Versions().Platform
}

// otherBuild tells that a failure was found on another platform, or that only one of the two runs has the
// race detector. It returns "" if neither is so.
func (f *kept) otherBuild() string {
	now := options.Versions()
	switch {
	case f.Found.Schedule == 0: // a file that was written by hand tells nothing
		return ""
	case f.otherPlatform():
		return fmt.Sprintf("it was found on %s and this is %s, where the same program may run differently: "+
			"replay it on %[1]s to be sure", f.Versions.Platform, now.Platform)
	case f.Versions.Race == now.Race:
		return ""
	case now.Race:
		return "it was found without the race detector, which changes the run: leave out -race to see it again"
	}
	return "it was found with the race detector, without which the run differs and races go unseen: add -race to see it again"
}

// Known returns what the file knows about the run that is shown. Its odds are those of its own faults.
func (t *Trial) Known() story.Known {
	k := report.Known(t.file.File)
	if t.moved() {
		k.Odds = nil
	}
	return k
}

// moved reports whether the run that is shown has other faults or operations than the file.
func (t *Trial) moved() bool { return t.Shown() == t.same && t.by.ID != plan.Schedules }

// FailedAgain tells how the failure of the file has occurred again.
func (t *Trial) FailedAgain(told *story.Story, length report.Length) string {
	f, o := t.file, t.Shown()
	how := "as saved in"
	if o != t.Base {
		how = "in a variation of"
	}
	text := fmt.Sprintf("sim: %s failed again, %s %s\n\n%s", t.worlds.Test.Name, how, f.Name, report.Failure(o, told, length))
	if len(o.Case.Faults)+len(o.Case.Ops) > 0 {
		odds := f.Odds
		if t.moved() {
			odds = nil
		}
		text += "\nwith these faults and operations:\n" + report.Plan(o, odds, length)
	}
	if f.StrictDisk {
		text += "\nThe failure needs a disk that is stricter than ext4, as POSIX allows.\n"
	}
	if changed := t.Changed(); changed != "" {
		text += "\n" + changed + "\n"
	}
	if misfits := slices.Concat(t.Base.Unused, t.Base.Redrawn); len(misfits) > 0 {
		text += "\nthe file does not quite fit the program any more:\n    " + strings.Join(misfits, "\n    ") + "\n"
	}
	return text
}
