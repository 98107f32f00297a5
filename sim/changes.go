package sim

import (
	"path"
	"slices"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/secrets"
	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/kernel/turn"
	"github.com/terrella-go/terrella/internal/trace"
)

// changeLogs returns what the databases of a world have changed. They are read from copies of the disks once the world
// is over, so the run can't notice.
func (w *World) changeLogs(run *trace.Run) (all []trace.ChangeLog) {
	for _, n := range w.dir.all() {
		if n.container == nil || n.container.Changes == nil || n.disk == nil {
			continue
		}
		var events []*trace.Event
		for i := range run.Events {
			if run.Events[i].Node == n.name {
				events = append(events, &run.Events[i])
			}
		}
		files, err := n.withRecycled(hooks.ImageOfDisk(n.disk), false)
		if err != nil { // a fault has taken their directory
			continue
		}
		for _, log := range n.container.Changes(files) {
			log.Node = n.name
			n.timeCommits(log.Commits, events)
			maskLog(run.Secrets, &log)
			all = append(all, log)
		}
	}
	return all
}

// recycledFiles are those of a node, oldest first.
type recycledFiles struct {
	mu   turn.Lock
	all  []recycledFile
	size int
}

// A recycledFile is a part of a database's log that the node's disk has no more.
type recycledFile struct {
	name string
	data []byte
}

// keepRecycled has the node copy the files that match a pattern before its programs discard them. The run can't notice.
func (n *Node) keepRecycled(pattern string, always bool) {
	const most = 1 << 30 // bytes
	if pattern == "" || !always && n.world.places == nil {
		return
	}
	n.machine.Discards = func(name string) {
		if is, _ := path.Match(pattern, "/"+name); !is { // a wrong pattern matches nothing
			return
		}
		kernel.Unmarked(0, func() {
			r, data := &n.recycled, hooks.Peek(n.machine.Disk(), name)
			r.mu.Lock()
			defer r.mu.Unlock()
			if r.size < most {
				r.all, r.size = append(r.all, recycledFile{name, data}), r.size+len(data)
			}
		})
	}
}

// withRecycled returns a copy of some files that has the recycled ones too. They replace others of the same
// name only if they are newer.
func (n *Node) withRecycled(files *hooks.Image, newer bool) (*hooks.Image, error) {
	n.recycled.mu.Lock()
	all := n.recycled.all
	n.recycled.mu.Unlock()
	if len(all) == 0 {
		return files, nil
	}
	had := disk.New(disk.Options{Files: files})
	return hooks.Extend(files, func(d any) error {
		for _, f := range all { // a crash can bring a file back, so its last copy counts
			if _, err := had.Stat(f.name); err == nil && !newer {
				continue
			}
			if err := disk.WriteFile(d.(*disk.Disk), f.name, f.data, 0o600); err != nil {
				return err
			}
		}
		return nil
	})
}

func (c nodeControl) AddRecycled(to *hooks.Image) (*hooks.Image, error) {
	return c.n.withRecycled(to, true)
}

// timeCommits says when in the world the commits of a log happened.
func (n *Node) timeCommits(commits []trace.Commit, events []*trace.Event) {
	if len(commits) > 0 && commits[0].File != "" {
		timeByWrites(commits, events)
	} else {
		shows := func(at time.Duration) time.Time { return hooks.WallTime(n.clock, n.world.start.Add(at)) }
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

func maskLog(known *secrets.Set, log *trace.ChangeLog) {
	log.Unread = known.Mask(log.Unread)
	for _, commit := range log.Commits {
		for i := range commit.Changes {
			c := &commit.Changes[i]
			c.Key, c.Fields, c.Old = known.Mask(c.Key), maskFields(known, c.Fields), maskFields(known, c.Old)
		}
	}
}

func maskFields(known *secrets.Set, fields []trace.Field) []trace.Field {
	fields = slices.Clone(fields) // several changes may share them
	for i, f := range fields {
		text := secrets.Replace(f.Value, known.FindInField(f.Name, f.Value))
		fields[i].Value = text[:min(len(text), trace.MostChangeText)]
	}
	return fields
}
