//go:build linux

package process

import (
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// A Subject is the process and the thread that a name below /proc or /dev/fd is about.
type Subject struct {
	*Process
	Thread int
	Entry  string // the rest of the name; "" for their directory
}

// SubjectOf returns whom a clean name is about. It reports false if that is nobody.
func (p *Process) SubjectOf(name string) (s Subject, ok bool) {
	if fd := slices.Index([]string{"dev/stdin", "dev/stdout", "dev/stderr"}, name); fd >= 0 {
		name = "dev/fd/" + strconv.Itoa(fd)
	}
	if name == "dev/fd" || strings.HasPrefix(name, "dev/fd/") {
		return Subject{p, p.Pid, name[len("dev/"):]}, true
	}
	if name, ok = strings.CutPrefix(name, "proc/"); !ok {
		return s, false
	}
	who, entry, _ := strings.Cut(name, "/")
	of := p
	if who != "self" && who != "thread-self" {
		pid, _ := strconv.Atoi(who) // no process has the id 0
		if of = p.Family.Find(pid); of == nil {
			return s, false
		}
	}
	id := of.Pid
	if rest, ok := strings.CutPrefix(entry, "task/"); ok {
		who, entry, _ = strings.Cut(rest, "/")
		if id, _ = strconv.Atoi(who); !slices.Contains(of.Threads(), id) {
			return s, false
		}
	}
	return Subject{of, id, entry}, true
}

// handle returns the open file of an entry such as "fd/3", nil for others.
func (s Subject) handle(entry string) *vfs.Open {
	number, ok := strings.CutPrefix(entry, "fd/")
	fd, err := strconv.Atoi(number)
	if !ok || err != nil {
		return nil
	}
	o, _ := s.Files.GetAny(fd)
	return o
}

// Link returns where an entry leads. It reports false if that is no symbolic link.
func (s Subject) Link(entry string) (target string, ok bool) {
	switch {
	case entry == "root":
		target, _ = s.root.DirName()
		return path.Clean("/" + target), true
	case entry == "cwd":
		target, _ = s.WorkingName()
		return target, true
	case entry == "exe" && s.Program != nil:
		return s.Program.Path(), true
	}
	o := s.handle(entry)
	if o == nil {
		return "", false
	}
	if f := o.Node(); f != nil {
		if now, ok := f.Handle().Path(); ok {
			return "/" + now, true
		}
		return "/" + o.Path + " (deleted)", true
	}
	var info syscall.Stat_t
	switch {
	case strings.HasPrefix(o.Path, "anon_inode:"):
		return o.Path, true
	case o.Path != "" || o.Fstat(&info) != nil:
	case info.Mode&syscall.S_IFMT == syscall.S_IFIFO:
		return fmt.Sprintf("pipe:[%d]", info.Ino), true
	case info.Mode&syscall.S_IFMT == syscall.S_IFSOCK:
		return fmt.Sprintf("socket:[%d]", info.Ino), true
	case info.Mode&syscall.S_IFMT == syscall.S_IFCHR: // the standard input of the first process
		return "/dev/null", true
	}
	return "/" + o.Path, true
}

// beyond returns the path that the entry stands for, "" if it leads through no link. A link to an open
// file counts only as a directory, because the file may have no name.
func (s Subject) beyond(follow bool) string {
	link, rest, more := strings.Cut(s.Entry, "/")
	if link == "fd" {
		link, rest, more = strings.Cut(rest, "/")
		link, follow = "fd/"+link, false
	}
	if !follow && !more {
		return ""
	}
	target, _ := s.Link(link)
	if more && target != "" {
		target += "/" + rest
	}
	return target
}

// Threads returns the ids of the threads. Those of a Go program all have the id of the process.
func (p *Process) Threads() []int {
	if p.Program == nil {
		return []int{p.Pid}
	}
	return p.Program.ThreadIDs()
}

// State returns that line of /proc/self/status. A process that waits counts as running.
func (p *Process) State() string {
	switch {
	case p.dead:
		return "Z (zombie)"
	case p.Program != nil && p.Program.Stopped():
		return "T (stopped)"
	}
	return "R (running)"
}

// ParentID answers getppid.
func (p *Process) ParentID() int {
	if p.Pid == 1 { // its parent is outside of the container
		return 0
	}
	if p.Parent == nil {
		return 1
	}
	return p.Parent.Pid
}
