package workload

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
)

// Jobs is for asynchronous work: each job that the system has accepted has to get its result. The workers are the
// system's own, so storms crash them too. A job has a name such as job-18, which is never padded. Its properties are:
//
//   - "lost job": an accepted job has no result, although the system works and shows no sign of still having it.
//   - "stuck job": an accepted job has no result, and is still Pending, or a worker hangs, or new jobs get none either,
//     or the job waits for a half-open connection to time out.
//   - "doubled job": with ExactlyOnce, a job has several results. Without it, new jobs still get more results than
//     others had when Redelivery and System.Recovery have passed since healing.
//   - "phantom value": a job has a result, although its Submit has failed for certain.
type Jobs[C any] struct {
	// Submit hands in a job. It returns nil if the system has accepted it.
	Submit func(ctx context.Context, c C, job string) error
	// Results returns the name of the job for each result, in any order. Other names are ignored, so the system need
	// not be empty at first. If jobs have different numbers of results by design, list each job only once.
	Results func(ctx context.Context, c C) ([]string, error)
	// Pending, which may be nil, returns the jobs that the system has and has not finished: those that wait, run, or
	// have been set aside. Without it, a job that waits for longer than Redelivery counts as lost.
	Pending func(ctx context.Context, c C) ([]string, error)
	// ExactlyOnce says that a job may have only one result. Otherwise it must have at least one.
	ExactlyOnce bool
	// Redelivery is the longest time after healing that the system may take to run an interrupted job again, as when a
	// lease ends. A world that misses a result or keeps doubling jobs waits for so long, and with ExactlyOnce every
	// world does. 0 means five minutes.
	Redelivery time.Duration
}

const lostJob, stuckJob, doubledJob = "lost job", "stuck job", "doubled job"

// working is Jobs in a run.
type working[C any] struct {
	Jobs[C]
	r       *run[C]
	h       checker.History[call, names]
	results map[string]int // by job, as last read
}

func (l Jobs[C]) begin(r *run[C]) ending[C] {
	r.need(l.Submit != nil && l.Results != nil && l.Redelivery >= 0, "Jobs", "Submit, Results and no negative Redelivery")
	l.Redelivery = cmp.Or(l.Redelivery, 5*time.Minute)
	j := &working[C]{Jobs: l, r: r}
	anyKind := r.mix("jobs", "submit")
	r.start(func(c *client[C]) func() {
		return func() {
			sim.Draw(r.w, anyKind, "op") // so that minimizing can drop the job
			j.submit(c)
		}
	})
	var done bool
	inspect := func() { done = j.await() && j.judge() }
	resume := func() {
		if done && j.r.insist(kindOfCall("submit", &j.h), j.submit) && j.await() && j.judge() {
			if !j.ExactlyOnce {
				j.checkDoublingEnds()
			} else if j.awaitDoubles() {
				j.judge()
			}
		}
		undone := slices.DeleteFunc(j.accepted(), j.isDone)
		control.OfWorld(r.w).NoteProgress(len(j.accepted()), len(j.accepted())-len(undone))
	}
	return ending[C]{inspect: inspect, resume: resume}
}

func (j *working[C]) submit(c *client[C]) error {
	in := call{kind: "submit", value: fmt.Sprint("job-", j.r.values.Add(1)), server: c.server}
	_, err := do(c, &j.h, in, func(ctx context.Context, conn C) (names, error) { return nil, j.Submit(ctx, conn, in.value) })
	return err
}

// list returns a function that makes an operation of Results or Pending.
func (j *working[C]) list(kind string, f func(context.Context, C) ([]string, error)) func(*client[C]) (names, error) {
	return func(c *client[C]) (names, error) {
		return do(c, &j.h, call{kind: kind, server: c.server}, func(ctx context.Context, conn C) (names, error) {
			found, err := f(ctx, conn)
			return append(names{}, found...), err
		})
	}
}

// watch reads the results until enough reports true, or the time is over. It reports whether they could be read.
func (j *working[C]) watch(patience func() time.Duration, enough func() bool) bool {
	count := func(lists []names) {
		j.results = make(map[string]int)
		for _, list := range lists { // each server may list the same results
			times := make(map[string]int)
			for _, job := range list {
				times[job]++
				j.results[job] = max(j.results[job], times[job])
			}
		}
	}
	final := settleWithin(j.r, kindOfCall("results", &j.h), patience, j.list("results", j.Results), func(lists []names) bool {
		count(lists)
		return enough() || j.doubled() != nil
	})
	count(final)
	return final != nil
}

// hasty shortens a wait in the trial runs that minimize a missing result.
func (j *working[C]) hasty(d time.Duration) time.Duration {
	w := control.OfWorld(j.r.w)
	return min(w.Patience(lostJob, d), w.Patience(stuckJob, d))
}

// await waits for the missing results. The system gets more time as long as it works off a backlog.
func (j *working[C]) await() bool {
	r := j.r
	began, fewest := r.w.Elapsed(), len(j.accepted())
	progress := began
	patience := func() time.Duration {
		return max(j.hasty(j.Redelivery+r.clockJumps()), progress-began+j.hasty(r.Recovery))
	}
	return j.watch(patience, func() bool {
		if n := len(j.missing()); n < fewest {
			fewest, progress = n, r.w.Elapsed()
		}
		return len(j.missing()) == 0
	})
}

// awaitDoubles gives the system time to run a job again whose worker died just after its work.
func (j *working[C]) awaitDoubles() bool {
	return j.watch(func() time.Duration { return j.hasty(j.Redelivery) }, func() bool { return false })
}

type submission = checker.Operation[call, names]

// submissions returns those for which a function reports true.
func (j *working[C]) submissions(keep func(submission) bool) (some []submission) {
	for _, op := range j.h.Operations() {
		if op.In.kind == "submit" && keep(op) {
			some = append(some, op)
		}
	}
	return some
}

func (j *working[C]) accepted() []submission {
	return j.submissions(func(op submission) bool { return op.Outcome == checker.OutcomeOK })
}

func (j *working[C]) isDone(op submission) bool { return j.results[op.In.value] > 0 }

// isNoted reports whether a job has a violation already. The run has gone on, so the test knows that one.
func (j *working[C]) isNoted(op submission, property string) bool {
	return j.r.verdict.of(&j.h).noted[subject{property, op.In.value}]
}

func (j *working[C]) missing() []submission {
	return slices.DeleteFunc(j.accepted(), func(op submission) bool {
		return j.isDone(op) || j.isNoted(op, lostJob) || j.isNoted(op, stuckJob)
	})
}

func (j *working[C]) doubled() []submission {
	if !j.ExactlyOnce {
		return nil
	}
	return j.submissions(func(op submission) bool { return j.results[op.In.value] > 1 && !j.isNoted(op, doubledJob) })
}

// judge judges the results that were read last, and reports whether they have no failures but known ones.
func (j *working[C]) judge() bool {
	f := j.r.verdict.of(&j.h)
	refused := func(op submission) bool { return op.Outcome == checker.OutcomeFailed && j.isDone(op) }
	for _, op := range j.submissions(refused) {
		f.add(phantomValue, nil, "%s has a result, but its submission had failed: %s", wrongValue(op.In.value), op.Err)
	}
	if doubled := j.doubled(); doubled != nil {
		for _, op := range doubled {
			f.add(doubledJob, nil, "%s was submitted once, at %v, but was done %d times",
				doubledValue(op.In.value), when(op.Call), j.results[op.In.value])
		}
		return !j.r.hasFailed() && j.await() && j.judge() // the last wait has ended at the first of them
	}
	if missing := j.missing(); len(missing) > 0 {
		j.explain(f, missing)
	}
	return !j.r.hasFailed()
}

// explain tells lost jobs from stuck ones. Its last resort is a new job, which comes only now because it may wake a
// worker up.
func (j *working[C]) explain(f *findings, missing []submission) {
	r, accepted := j.r, len(j.accepted())
	tell := func(property string, jobs []submission, fate string) {
		for _, op := range jobs {
			f.add(property, nil, "%s was accepted at %v, but %s (unfinished jobs: %d of %d)",
				lostValue(op.In.value), when(op.Return), fate, len(missing), accepted)
		}
	}
	var pending []string
	if j.Pending != nil {
		lists := settle(r, kindOfCall("pending", &j.h), j.list("pending", j.Pending), nil)
		if lists == nil {
			return
		}
		pending = slices.Concat(lists...)
		// A job that has ended between the two reads is in neither list.
		if !j.watch(func() time.Duration { return r.Recovery }, func() bool { return true }) {
			return
		}
		if missing = j.missing(); len(missing) == 0 {
			return
		}
	}
	isPending := func(op submission) bool { return slices.Contains(pending, op.In.value) }
	gone, waiting := partition(missing, isPending)
	if gone == nil {
		tell(stuckJob, waiting, cmp.Or(j.behindHalfOpen(waiting), stillPending))
		return
	}
	j.explainGone(gone, tell) // the first violation heads the report, so the worse ones go first
	tell(stuckJob, waiting, stillPending)
}

// explainGone tells what has become of jobs that have no result, and are not known to be pending.
func (j *working[C]) explainGone(gone []submission, tell func(property string, jobs []submission, fate string)) {
	r := j.r
	if j.Pending == nil && control.OfWorld(r.w).Hangs(j.hasty(j.Redelivery)) {
		tell(stuckJob, gone, "still has no result after the faults ended, and a goroutine of the system hangs")
		return
	}
	completes, isJudged := j.tryNewJobs()
	if !isJudged {
		return
	}
	if len(j.missing()) == len(j.accepted()) && len(j.results) > 0 {
		r.verdict.notLive(neverSucceeded, fmt.Sprintf("no job completed in this world; Results returns only names "+
			"that belong to no job, such as %q", slices.Min(slices.Collect(maps.Keys(j.results)))))
		return
	}
	gone, woken := partition(gone, j.isDone)
	switch {
	case gone == nil:
	case !completes && j.Pending == nil:
		tell(stuckJob, gone, "still has no result after the faults ended, and new jobs don't complete either")
	case j.Pending != nil:
		tell(lostJob, gone, "is neither done nor pending after the faults ended")
	default:
		if why := j.behindHalfOpen(gone); why != "" {
			var freed []submission
			gone, freed = partition(gone, j.isDone)
			tell(stuckJob, freed, why)
		}
		tell(lostJob, gone, "still has no result "+source.Minutes(j.Redelivery)+
			" after the faults ended, although new jobs complete")
	}
	tell(stuckJob, woken, "stayed stuck after the faults ended, until a new job was submitted")
}

// tryNewJobs reports whether a new job completes. It tries a few, since the bug that loses jobs may lose that one too.
func (j *working[C]) tryNewJobs() (completes, isJudged bool) {
	const tries = 3
	for range tries {
		if !j.r.insist(kindOfCall("submit", &j.h), j.submit) {
			return false, false
		}
		all := j.accepted()
		isDone := func() bool { return j.isDone(all[len(all)-1]) }
		if !j.watch(func() time.Duration { return j.hasty(j.r.Recovery) }, isDone) {
			return false, false
		}
		if isDone() {
			return true, true
		}
	}
	return false, true
}

const stillPending = "is still pending after the faults ended"

// partition returns the jobs for which a function reports false, and the others.
func partition(jobs []submission, f func(submission) bool) (without, with []submission) {
	for _, op := range jobs {
		if f(op) {
			with = append(with, op)
		} else {
			without = append(without, op)
		}
	}
	return without, with
}

// behindHalfOpen finds out whether some jobs wait for a half-open connection, such as the session of a worker that has
// lost power while it held a lock. It ends all such connections. If the first result then comes, it returns a clause
// that says so.
func (j *working[C]) behindHalfOpen(jobs []submission) string {
	ends := control.OfWorld(j.r.w).EndHalfOpen()
	patience := func() time.Duration { return j.hasty(j.r.Recovery) }
	allDone := func() bool { return len(j.missing()) == 0 }
	if len(ends) == 0 || !j.watch(patience, allDone) || !j.isDone(jobs[0]) {
		return ""
	}
	return "stayed stuck after the faults ended, until the half-open connections " + strings.Join(ends, " and ") +
		" timed out; a dead client's session may hold a lock for that long"
}
