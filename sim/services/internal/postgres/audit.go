package postgres

// This file finds all logs that a database has had in a world, and makes sure that each of their
// commits is checked. Whatever stands in the way of that is a breach too.

import (
	"bytes"
	"cmp"
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/machine/provision"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// auditor implements [server.Auditor].
type auditor struct{ *postgres }

func (p auditor) NewMirror() server.Mirror { return &mirror{dir: p.logPath(), pages: make(pages)} }

// LogDelay is three times wal_writer_delay, within which PostgreSQL writes an asynchronous commit.
// If anything sets that parameter, it assumes the largest value.
func (p auditor) LogDelay(s *server.Instance) time.Duration {
	const name, usual, largest = "wal_writer_delay", 200 * time.Millisecond, 10 * time.Second
	isSet := cmp.Or(s.Options.Value(name, ""), p.setting(name)) != ""
	for _, file := range []string{"postgresql.conf", "postgresql.auto.conf"} {
		for line := range bytes.Lines(p.peek(s.Node.Disk(), file)) {
			isSet = isSet || bytes.HasPrefix(bytes.TrimSpace(line), []byte(name))
		}
	}
	if isSet {
		return 3 * largest
	}
	return 3 * usual
}

// peek returns a file of the data directory, or nil.
func (p *postgres) peek(d disk.FS, name string) []byte {
	return hooks.OfDisk(d).Peek(path.Join(p.data[1:], name))
}

// An audit checks the invariants of one world.
type audit struct {
	*postgres
	checks  []*check
	found   func(*control.Breach) (goOn bool)
	checked map[commit]bool // logs have their first commits in common
	failed  bool            // the test does not accept one of the breaches
}

func (p auditor) Check(disks []server.AuditedDisk, o *server.Options, end control.Ending,
	found func(*control.Breach) bool) {
	a := &audit{postgres: p.postgres, found: found, checked: make(map[commit]bool)}
	for _, inv := range o.Invariants {
		a.checks = append(a.checks, &check{Invariant: inv})
	}
	first, err := p.Disk()
	if err != nil {
		a.giveUp(err.Error())
		return
	}
	original := disk.New(disk.Options{Files: first})
	begin := readControl(p.peek(original, controlFile)).checkpoint
	start := readWAL(original, p.logPath(), begin, nil)
	for _, d := range slices.Backward(disks) { // a later log often has all commits of an earlier one
		files, m := disk.New(disk.Options{Files: d.Files}), d.Mirror.(*mirror)
		if _, err := files.Stat(p.data[1:] + "/standby.signal"); err == nil && o.Primary == nil {
			continue // it has only the commits of a primary
		}
		log := readWAL(files, p.logPath(), begin, m.pages.after(start))
		a.replay(first, log)
		if log.end <= max(begin, readControl(p.peek(files, controlFile)).checkpoint) {
			a.giveUp("a part of the server's log is damaged or missing")
		}
		for _, written := range m.abandoned {
			a.replay(first, readWAL(files, p.logPath(), begin, written.after(start)))
		}
	}
	// A world that has ended before its first commit has had no chance to create the tables.
	if end == control.Completed || end == control.Excused && len(a.checked) > 1 {
		a.reportUnused(end)
	}
}

// reportUnused reports the invariants whose tables have never been there.
func (a *audit) reportUnused(end control.Ending) {
	for _, c := range a.checks {
		if c.everRan || c.err == nil || a.failed {
			continue
		}
		b := c.misuse("its query has never run: %v", c.err)
		b.Misuse = end == control.Completed // else the accepted failure may have cut a migration short
		a.report(b)
	}
}

// replay checks those commits of a log that no other log has had.
func (a *audit) replay(first *hooks.Image, log *wal) {
	fresh := slices.IndexFunc(log.commits, func(c commit) bool { return !a.checked[c] })
	if fresh < 0 {
		return
	}
	log.dropLocks()
	// The commit before shows which tables there are.
	s := &standby{audit: a, log: log, commits: log.commits[max(fresh-1, 0):], fed: log.begin - log.begin%segmentSize}
	err := provision.Drive(s.step(first), s.run)
	switch {
	case err != nil && s.host == nil:
		a.report(a.checks[0].misuse("it can't be checked, since no standby of the server starts: %v", err))
	case err != nil:
		a.giveUp(fmt.Sprint("the standby that replays the log has failed: ", err))
	}
}

// giveUp reports that some commits can't be checked.
func (a *audit) giveUp(why string) {
	message := "it was not checked to the end, because " + why
	for _, c := range a.checks {
		a.report(&control.Breach{Property: c.Name, Site: c.Site, Message: message})
	}
}

// report passes a breach on, and reports whether the test accepts it.
func (a *audit) report(b *control.Breach) (accepted bool) {
	accepted = a.found(b)
	a.failed = a.failed || !accepted
	return accepted
}
