//go:build linux

package machine

import (
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/internal/base/users"
	"github.com/terrella-go/terrella/internal/machine/process"
	"github.com/terrella-go/terrella/internal/machine/vfs"
)

// What all simulated machines are alike in.
const (
	KernelRelease = "6.12.0-terrella"
	Processors    = 4 // the runtime's simProcs
	allProcessors = "0-3\n"
)

var devices = map[string]vfs.File{
	"dev/null": vfs.Null{}, "dev/zero": vfs.Zero{}, "dev/full": vfs.Full{},
	"dev/random": vfs.Random{}, "dev/urandom": vfs.Random{},
}

// Special returns the file that has a name below /dev, /proc or /sys; nil if the name is on the
// disk. What a simulated machine lacks there is an error. The flags are 0 unless the file is being opened.
func (m *Machine) Special(p *process.Process, name string, flags int) (vfs.File, error) {
	if !vfs.Virtual(name) {
		return nil, nil
	}
	if f, ok := devices[name]; ok {
		return f, nil
	}
	s, ofProcess := p.SubjectOf(name)
	switch {
	case name == "proc/faults" && m.Faults != nil && flags != 0:
		if text := m.Faults(); text != "" {
			return vfs.NewProcFile(name, text, nil), nil
		}
		return nil, syscall.ENOENT
	case name == "dev/tty": // no process has a terminal
		return nil, syscall.ENXIO
	case strings.HasPrefix(name, "dev/") && !ofProcess:
		if flags != 0 || p.Program == nil { // real servers look for special hardware whenever they start
			m.Refuse("device /" + name)
		}
		return nil, syscall.ENOENT
	}
	// Listing the system's files draws random numbers. Stored failures rely on that, whichever file is asked for.
	files, entry := m.systemFiles(p), name
	if ofProcess {
		files, entry = m.processFiles(s), s.Entry
	}
	switch text, ok := files[entry]; {
	case !ok && (entry == "dev" || ofProcess && entry == "fd" || len(below(files, entry)) > 0):
		return vfs.NewFolder(name, func() []vfs.Name { return m.list(p, name) }), nil
	case !ok:
		return nil, syscall.ENOENT
	case flags&syscall.O_ACCMODE == syscall.O_RDONLY:
		return vfs.NewProcFile(name, text(), nil), nil
	case ofProcess && entry == "comm":
		return vfs.NewProcFile(name, text(), func(to string) { s.SetThreadName(s.Thread, to) }), nil
	}
	return nil, syscall.EACCES
}

// texts has a function for each file that returns its text. So only the file that is opened is formatted, which
// matters because servers poll some of them: Redis reads /proc/self/stat ten times a second.
type texts map[string]func() string

func fixed(text string) func() string { return func() string { return text } }

// below returns what a directory has of some files. The name of the top one is "".
func below(files texts, dir string) (names []vfs.Name) {
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if rest, ok := strings.CutPrefix(name, dir+"/"); ok || dir == "" {
			first, _, isDir := strings.Cut(rest, "/")
			names = append(names, vfs.Name{Name: first, Type: fs.ModeDir * fs.FileMode(vfs.Bit(isDir))})
		}
	}
	return slices.Compact(names)
}

// list returns the entries of a directory that is not on the disk.
func (m *Machine) list(p *process.Process, dir string) (names []vfs.Name) {
	add := func(kind fs.FileMode, list ...string) {
		for _, name := range list {
			names = append(names, vfs.Name{Name: name, Type: kind})
		}
	}
	s, ofProcess := p.SubjectOf(dir)
	switch {
	case dir == "dev":
		add(fs.ModeDevice|fs.ModeCharDevice, "full", "null", "random", "urandom", "zero")
		add(fs.ModeDir, "fd", "shm")
		add(fs.ModeSymlink, "stderr", "stdin", "stdout")
	case dir == "proc":
		add(fs.ModeSymlink, "self")
		for _, other := range p.Family.All() {
			if other.Program != nil || !m.FromImage { // a container does not see its runtime
				add(fs.ModeDir, strconv.Itoa(other.Pid))
			}
		}
		fallthrough
	case !ofProcess:
		names = append(names, below(m.systemFiles(p), dir)...)
	case s.Entry == "fd":
		fds := s.Files.Numbers()
		for _, fd := range fds {
			add(fs.ModeSymlink, strconv.Itoa(fd))
		}
	case s.Entry == "task":
		for _, id := range s.Threads() {
			add(fs.ModeDir, strconv.Itoa(id))
		}
	default:
		add(fs.ModeSymlink, "cwd", "exe", "root")
		add(fs.ModeDir, "fd")
		names = append(names, below(m.processFiles(s), "")...)
	}
	return names
}

const (
	mounts = "/dev/sda1 / ext4 rw,noatime 0 0\n"
	memory = "MemTotal:        8388608 kB\nMemFree:         4194304 kB\nMemAvailable:    6291456 kB\n"
)

// systemFiles returns what a process reads of the whole machine.
func (m *Machine) systemFiles(p *process.Process) texts {
	const total = "cpu  0 0 0 0 0 0 0 0 0 0\n"
	uptime := p.Now(process.ClockBoot)
	files := texts{
		"proc/sys/net/core/somaxconn":    fixed("4096\n"),
		"proc/sys/kernel/hostname":       fixed(m.Name + "\n"),
		"proc/sys/kernel/osrelease":      fixed(KernelRelease + "\n"),
		"proc/sys/fs/file-max":           fixed("1048576\n"),
		"proc/sys/vm/max_map_count":      fixed("65530\n"),
		"proc/sys/vm/overcommit_memory":  fixed("1\n"),
		"proc/sys/kernel/random/boot_id": func() string { return m.bootID() + "\n" },
		"proc/loadavg":                   fixed("0.00 0.00 0.00 1/1 1\n"),
		"proc/meminfo":                   fixed(memory),
		"proc/cpuinfo":                   func() string { return strings.Repeat("processor\t: 0\n\n", Processors) },
		"proc/mounts":                    fixed(mounts),
		"proc/stat":                      fixed(total),
		"proc/uptime":                    func() string { return fmt.Sprintf("%.2f 0.00\n", uptime.Seconds()) },

		"sys/devices/system/cpu/online":   fixed(allProcessors),
		"sys/devices/system/cpu/possible": fixed(allProcessors),
	}
	if p.Program == nil { // with longer texts, stored failures of Go programs would replay as other runs
		return files
	}
	booted := p.Now(process.ClockRealtime) - uptime
	files["proc/cpuinfo"] = func() string {
		return forProcessors("processor\t: %d\nmodel name\t: Terrella simulated processor\ncpu MHz\t\t: 2000.000\n" +
			"physical id\t: 0\ncore id\t\t: %[1]d\ncpu cores\t: " + strconv.Itoa(Processors) + "\n\n")
	}
	files["proc/stat"] = func() string {
		return total + forProcessors("cpu%d 0 0 0 0 0 0 0 0 0 0\n") +
			fmt.Sprintf("intr 0\nctxt 0\nbtime %d\nprocesses 0\n", int64(booted.Seconds()))
	}
	files["proc/meminfo"] = func() string {
		text := memory
		for _, field := range strings.Fields("Buffers Cached Active Inactive SwapTotal SwapFree Shmem") {
			text += fmt.Sprintf("%-23s0 kB\n", field+":")
		}
		return text
	}
	// Go draws random numbers to make a map of up to eight entries on the stack, and to walk it. So stored failures
	// would replay as other runs without this map, or with a larger one.
	maps.Copy(files, texts{
		"proc/version":                   fixed("Linux version " + KernelRelease + " #1 SMP\n"),
		"proc/filesystems":               fixed("\text4\n"),
		"proc/sys/kernel/pid_max":        fixed("4194304\n"),
		"proc/sys/kernel/ngroups_max":    fixed("65536\n"),
		"proc/sys/kernel/random/uuid":    randomUUID(),
		"sys/devices/system/cpu/present": fixed(allProcessors),
	})
	if m.FromImage {
		files["proc/sys/kernel/cap_last_cap"] = fixed(fmt.Sprintln(users.Last))
		files["proc/net/tcp"], files["proc/net/tcp6"] = m.listenersText, fixed("")
	}
	return files
}

// randomUUID draws its numbers at once, whether the text is read or not.
func randomUUID() func() string {
	high, low := rand.Uint64(), rand.Uint64()
	return func() string { return uuid(high, low) + "\n" }
}

// forProcessors repeats a format with the number of each processor.
func forProcessors(format string) (text string) {
	for i := range Processors {
		text += fmt.Sprintf(format, i)
	}
	return text
}

// processFiles returns what the directory of a process or a thread has.
func (m *Machine) processFiles(s process.Subject) texts {
	const limitLine = "%-25v %-20v %-20v %-10v\n"
	most, name := s.Limit(syscall.RLIMIT_NOFILE), s.ThreadName(s.Thread)
	files := texts{
		"mounts":    fixed(mounts),
		"mountinfo": fixed("1 1 8:1 / / rw,noatime - ext4 /dev/sda1 rw\n"),
		"cgroup":    fixed("0::/\n"),
		"cmdline":   fixed("/" + m.Program() + "\x00"),
		"comm":      fixed(name + "\n"),
		"maps":      fixed(""),
		"stat": func() string {
			return fmt.Sprintf("%d (%s) R 1 1 1 0 -1 0 0 0 0 0 0 0 0 0 20 0 4 0 0 16777216 1024 0\n", s.Pid, m.Name)
		},
		"statm": fixed("4096 1024 512 256 0 512 0\n"),
		"status": func() string {
			return fmt.Sprintf("Name:\t%s\nPid:\t%d\nUid:\t%d\t%[3]d\t%[3]d\t%[3]d\nVmRSS:\t4096 kB\n",
				m.Name, s.Pid, s.Is().User.Real)
		},
		"limits": func() string {
			return fmt.Sprintf(limitLine+limitLine,
				"Limit", "Soft Limit", "Hard Limit", "Units", "Max open files", most.Cur, most.Max, "files")
		},
		"task/": fixed(""), // list has its entries
	}
	if s.Program == nil {
		return files
	}
	state, threads := s.State(), max(len(s.Threads()), 1)
	args, env := s.Program.Command()
	files["maps"], files["cmdline"], files["environ"] = s.Program.Maps, fixed(args), fixed(env)
	files["stat"] = func() string {
		return fmt.Sprintf("%d (%s) %.1s %d %d %d 0 -1 0 0 0 0 0 0 0 0 0 20 0 %d 0 %d 16777216 1024 %d%s\n",
			s.Thread, name, state, s.ParentID(), s.Group, s.Session, threads, s.Began.Milliseconds()/10,
			process.Unlimited, strings.Repeat(" 0", 27))
	}
	files["status"] = func() string {
		return fmt.Sprintf("Name:\t%s\nState:\t%s\nTgid:\t%d\nPid:\t%d\nPPid:\t%d\nTracerPid:\t0\n"+
			"Uid:\t%s\nGid:\t%s\nVmSize:\t16384 kB\nVmHWM:\t4096 kB\nVmRSS:\t4096 kB\nThreads:\t%d\n",
			name, state, s.Pid, s.Thread, s.ParentID(), idsText(s.Is().User), idsText(s.Is().Group), threads) +
			m.capabilitiesText(s.Is())
	}
	return files
}

func idsText(ids users.IDs) string {
	return fmt.Sprintf("%d\t%d\t%d\t%d", ids.Real, ids.Effective, ids.Saved, ids.Files)
}

// capabilitiesText returns the lines of /proc/self/status about them. Only a container's processes can have any.
func (m *Machine) capabilitiesText(c *users.Credentials) string {
	if !m.FromImage {
		return ""
	}
	return fmt.Sprintf("CapInh:\t%016x\nCapPrm:\t%016x\nCapEff:\t%016x\nCapBnd:\t%016x\nCapAmb:\t%016x\n",
		c.Inheritable, c.Permitted, c.Effective, c.Bounding, c.Ambient)
}

// SpecialLink returns where the symbolic links of /proc lead.
func (m *Machine) SpecialLink(p *process.Process, name string) (target string, ok bool) {
	if name == "proc/self" {
		return strconv.Itoa(p.Pid), true
	}
	s, ok := p.SubjectOf(name)
	if ok && s.Entry == "exe" && s.Program == nil {
		return "/" + m.Program(), true
	}
	return s.Link(s.Entry)
}
