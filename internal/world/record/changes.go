package record

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/report/decode/traffic"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/node"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// AddChanges adds to a run what the database on a node has changed, and when.
func (r *Recorder) AddChanges(run *trace.Run, n *node.Node, logs []trace.ChangeLog) {
	if len(logs) == 0 {
		return
	}
	var events []*trace.Event
	for i := range run.Events {
		if run.Events[i].Node == n.Name {
			events = append(events, &run.Events[i])
		}
	}
	shows := func(at time.Duration) time.Time { return hooks.OfClock(n.Clock).WallTime(r.nodes.Start.Add(at)) }
	for _, log := range logs {
		log.Node = n.Name
		timeCommits(log.Commits, events, shows)
		traffic.MaskChanges(run.Secrets, &log)
		run.Changes = append(run.Changes, log)
	}
}

// timeCommits says when in the world the commits of a log happened. Shows returns what the node's clock showed.
func timeCommits(commits []trace.Commit, events []*trace.Event, shows func(time.Duration) time.Time) {
	if len(commits) > 0 && commits[0].File != "" {
		timeByWrites(commits, events)
	} else {
		timeByClock(commits, events, shows)
	}
	for i := 1; i < len(commits); i++ {
		if commits[i].Untimed {
			commits[i].At = commits[i-1].At
		}
	}
}

// timeByClock finds the moments at which a node's clock showed the times of commits. That clock may be wrong and may
// jump, but it runs evenly in the short while from a commit to the node's next event.
func timeByClock(commits []trace.Commit, events []*trace.Event, shows func(time.Duration) time.Time) {
	const precision = time.Microsecond // of the times in a log
	shown := make([]time.Time, len(events))
	for i, e := range events {
		shown[i] = shows(e.At)
	}
	next := 1
	for i := range commits {
		c := &commits[i]
		c.Untimed = true
		for j := next; c.Untimed && j < len(events); j++ {
			since, passed := shown[j].Sub(c.Clock), events[j].At-events[j-1].At
			stands := passed > 0 && shown[j].Equal(shown[j-1])
			if since >= 0 && since <= passed+precision && !stands {
				c.At, c.Untimed, next = events[j].At-since, false, j
			}
		}
	}
}

// timeByWrites finds the writes with which commits end. It goes backwards, because a crash can take the end of a file,
// which is then written again.
func timeByWrites(commits []trace.Commit, events []*trace.Event) {
	last := len(events) - 1
	for i := range slices.Backward(commits) {
		c := &commits[i]
		c.Untimed = true
		for j := last; c.Untimed && j >= 0; j-- {
			// A truncation is a write too, but has only a size.
			if e := events[j]; e.Kind == trace.Write && e.Subject == c.File && len(e.Detail) >= 2 {
				if offset, size := e.Detail[0].Number, e.Detail[1].Number; offset < c.End && c.End <= offset+size {
					c.At, c.Untimed, last = e.At, false, j
				}
			}
		}
	}
}
