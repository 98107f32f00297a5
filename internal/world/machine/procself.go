//go:build linux

package machine

// This file has what /proc says about a real process.

import (
	"fmt"
	"strconv"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/internal/base/users"
	"github.com/terrella-go/terrella/internal/world/machine/process"
)

// addRealFiles turns the files of a Go program's directory into those of a real one.
func addRealFiles(files texts, s process.Subject) {
	const identity = "         0          0 4294967295\n"
	name, state, threads := s.ThreadName(s.Thread), s.State(), max(len(s.Threads()), 1)
	args, env := s.Program.Command()
	files["maps"], files["cmdline"], files["environ"] = s.Program.Maps, fixed(args), fixed(env)
	files["uid_map"], files["gid_map"], files["loginuid"] = fixed(identity), fixed(identity), fixed("4294967295")
	files["oom_score"], files["cpuset"] = fixed("0\n"), fixed("/\n")
	files["io"] = fixed("rchar: 0\nwchar: 0\nsyscr: 0\nsyscw: 0\n" +
		"read_bytes: 0\nwrite_bytes: 0\ncancelled_write_bytes: 0\n")
	files["mounts"], files["mountinfo"] = mountsText, func() string { return mountInfoText(s.Device()) }
	files["limits"] = func() string { return limitsText(s.Process) }
	for _, t := range tunables {
		files[t.entry] = func() string { return fmt.Sprintf(t.format, t.of(s)) }
	}
	files["stat"] = func() string {
		return fmt.Sprintf("%d (%s) %.1s %d %d %d 0 -1 0 0 0 0 0 0 0 0 0 20 0 %d 0 %d 16777216 1024 %d%s\n",
			s.Thread, name, state, s.ParentID(), s.Group, s.Session, threads, s.Began.Milliseconds()/10,
			process.Unlimited, strings.Repeat(" 0", 27))
	}
	files["status"] = func() string {
		c := s.Is()
		locked, _ := s.Option(process.NoNewPrivileges)
		return fmt.Sprintf("Name:\t%s\nUmask:\t%04o\nState:\t%s\nTgid:\t%d\nPid:\t%d\nPPid:\t%d\nTracerPid:\t0\n",
			name, s.Umask(), state, s.Pid, s.Thread, s.ParentID()) +
			fmt.Sprintf("Uid:\t%s\nGid:\t%s\nGroups:\t%s \nNSpid:\t%d\n",
				idsText(c.User), idsText(c.Group), strings.Trim(fmt.Sprint(c.Groups), "[]"), s.Thread) +
			"VmPeak:\t16384 kB\nVmSize:\t16384 kB\nVmLck:\t0 kB\nVmHWM:\t4096 kB\nVmRSS:\t4096 kB\nRssAnon:\t2048 kB\n" +
			"RssFile:\t2048 kB\nRssShmem:\t0 kB\nVmData:\t2048 kB\nVmSwap:\t0 kB\n" +
			fmt.Sprintf("Threads:\t%d\n%s", threads, s.Program.ThreadStatus(s.Thread)) +
			fmt.Sprintf("CapInh:\t%016x\nCapPrm:\t%016x\nCapEff:\t%016x\nCapBnd:\t%016x\nCapAmb:\t%016x\n",
				c.Inheritable, c.Permitted, c.Effective, c.Bounding, c.Ambient) +
			fmt.Sprintf("NoNewPrivs:\t%d\nMems_allowed:\t1\nMems_allowed_list:\t0\n", locked) +
			"voluntary_ctxt_switches:\t0\nnonvoluntary_ctxt_switches:\t0\n"
	}
}

func idsText(ids users.IDs) string {
	return fmt.Sprintf("%d\t%d\t%d\t%d", ids.Real, ids.Effective, ids.Saved, ids.Files)
}

const limitLine = "%-25v %-20v %-20v %-10v\n"

func limitsText(p *process.Process) string {
	text := fmt.Sprintf(limitLine, "Limit", "Soft Limit", "Hard Limit", "Units")
	amount := func(n uint64) any {
		if n == process.Unlimited {
			return "unlimited"
		}
		return n
	}
	for resource, r := range [...][2]string{
		{"cpu time", "seconds"}, {"file size", "bytes"}, {"data size", "bytes"}, {"stack size", "bytes"},
		{"core file size", "bytes"}, {"resident set", "bytes"}, {"processes", "processes"}, {"open files", "files"},
		{"locked memory", "bytes"}, {"address space", "bytes"}, {"file locks", "locks"}, {"pending signals", "signals"},
		{"msgqueue size", "bytes"}, {"nice priority"}, {"realtime priority"}, {"realtime timeout", "us"},
	} {
		l := p.Limit(resource)
		text += fmt.Sprintf(limitLine, "Max "+r[0], amount(l.Cur), amount(l.Max), r[1])
	}
	return text
}

// A tunable is a number that a process can write to a file and read back. None has an effect in a world.
type tunable struct {
	entry, format string
	option        int // under which the process keeps it; those of prctl are above 0
	first, most   uintptr
}

var tunables = []tunable{{"oom_score_adj", "%d\n", -1, 0, 1000}, {"coredump_filter", "%08x\n", -2, 0x33, 0x1ff}}

func (t tunable) of(s process.Subject) uintptr {
	if value, ok := s.Option(t.option); ok {
		return value
	}
	return t.first
}

// setter returns what takes the writes to an entry, nil if it can't be written.
func setter(s process.Subject) func(string) error {
	if s.Entry == "comm" {
		return func(to string) error {
			s.SetThreadName(s.Thread, to)
			return nil
		}
	}
	for _, t := range tunables {
		if t.entry != s.Entry {
			continue
		}
		return func(to string) error {
			switch value, err := strconv.ParseInt(strings.TrimSpace(to), 0, 32); {
			case err != nil || value > int64(t.most):
				return syscall.EINVAL
			case value < 0: // Docker grants no CAP_SYS_RESOURCE
				return syscall.EACCES
			default:
				s.SetOption(t.option, uintptr(value))
				return nil
			}
		}
	}
	return nil
}
