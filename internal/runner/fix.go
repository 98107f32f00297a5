package runner

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/worker"
)

// serveVerify runs a failure again, as it was and in close variations, and says what that tells about a fix.
func (r *Runner) serveVerify(q *worker.Verify) (*worker.Answer, error) {
	file, err := plan.ReadFile(q.File)
	if err != nil {
		return nil, err
	}
	f := &File{Name: q.File, File: file}
	if err := r.foreign(f); err != nil {
		return nil, err
	}
	c, err := f.Plan.Case()
	if err != nil {
		return nil, err
	}
	r.warm(c)
	t := newTrial(r.worlds(), f, c, false)
	v := t.Verify(q.Runs, func(at worker.Progress) { r.server.Answer(&worker.Answer{Progress: &at}) })
	if v == nil {
		return &worker.Answer{Verdict: worker.Misfit, Report: "sim: " + t.passing()}, nil
	}
	text := t.describeFix(r.t.Name(), v)
	if o := t.shown(); t.StillFails() && q.Still != "" {
		still := &failure{first: o}
		if rate := f.Rate(plan.Seeds); rate.Of > 0 {
			still.rarity = []plan.Rate{rate}
		}
		still.repeats = r.confirmFirst(still)
		if text += still.doubts(); !still.repeats {
			text += "\nA second run did not fail in the same way. Something outlives the worlds."
		} else if err := r.file(still).WriteFile(q.Still); err != nil {
			return nil, err
		} else {
			v.Still = q.Still
		}
	}
	a := &worker.Answer{Verified: v, Report: outside.Lines(text)}
	a.Skipped = t.base.Skipped
	return a, nil
}

// Verify runs each variation so often, and tells its progress after each run. With 0 it runs as many
// worlds as it takes to tell. It returns nil if the file does not fit the program any more.
func (t *trial) Verify(runs int, tell func(worker.Progress)) *worker.Verified {
	if len(t.base.Unused) > 0 {
		return nil
	}
	t.progress = func() {
		at := worker.Progress{Runs: 1 + t.runs(), Of: 1}
		for _, n := range t.tallies {
			at.Of += max(cmp.Or(runs, max(n.want, fewRuns)), n.Runs)
			at.Failed += n.Same + n.Other
		}
		at.Done = float64(at.Runs) / float64(at.Of)
		tell(at)
	}
	t.verify(runs)
	if t.shown().Failure == nil && len(t.unused()) > 0 {
		return nil
	}
	return t.verified()
}

// StillFails reports whether the run that is shown fails as the file says.
func (t *trial) StillFails() bool { return t.file.is(t.shown().Failure) }

// verify runs each variation so often. With 0 it runs as many worlds as it takes to tell.
func (t *trial) verify(runs int) {
	if runs > 0 {
		t.inTurn(func(n *tally) bool { return n.Runs < runs })
		return
	}
	t.inTurn(func(n *tally) bool {
		if n.Runs < fewRuns && (!n.wide || n.work < wideWork) {
			return true
		}
		return t.shown().Failure == nil && t.wants(n, patience)
	})
	t.settle(patience * mostWork)
}

// patience is how many times the work of a replay a verification may take.
const patience = 10

// verified returns the counts of a trial.
func (t *trial) verified() *worker.Verified {
	first := worker.Tally{Name: "as it was found", Runs: 1}
	switch {
	case t.file.is(t.base.Failure):
		first.Same++
	case t.base.Failure != nil:
		first.Other++
	}
	v := &worker.Verified{Tallies: []worker.Tally{first}}
	for _, n := range t.tallies {
		n.Before = [2]int{n.then.Fails, n.then.Of}
		v.Tallies = append(v.Tallies, n.Tally)
	}
	v.Conclusive = !slices.ContainsFunc(v.Tallies, failed) && t.measurable() && t.chance() <= doubt && t.gone()
	return v
}

func failed(n worker.Tally) bool { return n.Same+n.Other > 0 }

// describeFix says how often a failure still occurs, and what that is worth.
func (t *trial) describeFix(test string, v *worker.Verified) string {
	var b strings.Builder
	f := t.file
	switch {
	case slices.ContainsFunc(v.Tallies, func(n worker.Tally) bool { return n.Same > 0 }):
		fmt.Fprintf(&b, "%s still fails: %s\n\n", test, title(f.failure()))
	case slices.ContainsFunc(v.Tallies, failed):
		fmt.Fprintf(&b, "%s fails in another way: %s\n\n", test, title(cmp.Or(t.shown().Failure, failureOf(t.aside))))
	case t.base.Skipped != "":
		fmt.Fprintf(&b, "%s skips the world of the failure.\n\n", test)
	default:
		fmt.Fprintf(&b, "%s no longer fails.\n\n", test)
	}
	for _, n := range v.Tallies {
		fmt.Fprintf(&b, "    %-41s %d of %d fail", n.Name, n.Same+n.Other, n.Runs)
		if n.Runs > 1 {
			low, high := chance(n.Same+n.Other, n.Runs)
			fmt.Fprintf(&b, " (%s to %s)", percent(low), percent(high))
		}
		if n.Before[1] > 0 {
			fmt.Fprintf(&b, "; %d of %d did at first", n.Before[0], n.Before[1])
		}
		b.WriteByte('\n')
	}
	b.WriteString("\nThe intervals hold with 95 % confidence.")
	switch {
	case t.shown() == t.same && t.by.wide:
		b.WriteString("\nThe runs that are close to the file pass. The bug has moved, or another bug breaks the same check.")
	case !slices.ContainsFunc(v.Tallies, failed):
		b.WriteString("\n" + t.worth(v) + t.besides())
	}
	return b.String()
}

// failureOf returns how a world has failed, nil if there was none.
func failureOf(o *Outcome) *worker.Failure {
	if o == nil {
		return nil
	}
	return o.Failure
}

const fewRuns = 100

// worth compares runs that all pass with those of the time when the failure was found.
func (t *trial) worth(v *worker.Verified) string {
	switch f := t.file; {
	case v.Conclusive:
		return t.evidence() + "\nSo this is not chance: the fix holds."
	case f.otherDetector() != "":
		return "That says little: " + f.otherDetector() + "."
	case t.base.Skipped != "":
		return "That says little, because the world was skipped: " + t.base.Skipped
	case len(t.base.Redrawn) > 0:
		return "That says little, because the program can't draw these values any more:\n    " + strings.Join(t.base.Redrawn, "\n    ")
	case !t.measurable():
		return t.evidence()
	case t.enough() == 0:
		return t.evidence() + "\nMore runs would not tell: the faults no longer meet their events."
	}
	return t.evidence() + fmt.Sprintf("\nThat is too rare to be sure now: --runs %d would tell.", t.enough())
}

// chance returns an interval, at 95 %, for a probability of which a of n trials are known: Wilson's
// (1927). If there is none among them, the upper end is 3/n, the rule of three (Hanley and
// Lippman-Hand 1983).
func chance(a, n int) (low, high float64) {
	if a == 0 {
		return 0, min(3/float64(n), 1)
	}
	const z = 1.959964
	p, m := float64(a)/float64(n), float64(n)
	middle := (p + z*z/(2*m)) / (1 + z*z/m)
	half := z / (1 + z*z/m) * math.Sqrt(p*(1-p)/m+z*z/(4*m*m))
	return max(middle-half, 0), min(middle+half, 1)
}

func percent(p float64) string {
	if p > 0 && p < 0.1 {
		return fmt.Sprintf("%.1f %%", 100*p)
	}
	return fmt.Sprintf("%.0f %%", 100*p)
}
