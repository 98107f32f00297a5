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
	case name == "dev/tty": // no process has a terminal
		return nil, syscall.ENXIO
	case strings.HasPrefix(name, "dev/") && !ofProcess:
		if flags != 0 || p.Program == nil { // real servers look for special hardware whenever they start
			m.Refuse("device /" + name)
		}
		return nil, syscall.ENOENT
	}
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
		return vfs.NewProcFile(name, text, nil), nil
	case ofProcess && entry == "comm":
		return vfs.NewProcFile(name, text, func(to string) { s.SetThreadName(s.Thread, to) }), nil
	}
	return nil, syscall.EACCES
}

// below returns what a directory has of some files. The name of the top one is "".
func below(files map[string]string, dir string) (names []vfs.Name) {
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
			add(fs.ModeDir, strconv.Itoa(other.Pid))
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
func (m *Machine) systemFiles(p *process.Process) map[string]string {
	uptime := p.Now(process.ClockBoot)
	files := map[string]string{
		"proc/sys/net/core/somaxconn":    "4096\n",
		"proc/sys/kernel/hostname":       m.Name + "\n",
		"proc/sys/kernel/osrelease":      KernelRelease + "\n",
		"proc/sys/fs/file-max":           "1048576\n",
		"proc/sys/vm/max_map_count":      "65530\n",
		"proc/sys/vm/overcommit_memory":  "1\n",
		"proc/sys/kernel/random/boot_id": m.bootID() + "\n",
		"proc/loadavg":                   "0.00 0.00 0.00 1/1 1\n",
		"proc/meminfo":                   memory,
		"proc/cpuinfo":                   strings.Repeat("processor\t: 0\n\n", Processors),
		"proc/mounts":                    mounts,
		"proc/stat":                      "cpu  0 0 0 0 0 0 0 0 0 0\n",
		"proc/uptime":                    fmt.Sprintf("%.2f 0.00\n", uptime.Seconds()),

		"sys/devices/system/cpu/online":   allProcessors,
		"sys/devices/system/cpu/possible": allProcessors,
	}
	if p.Program == nil { // with longer texts, stored failures of Go programs would replay as other runs
		return files
	}
	files["proc/cpuinfo"] = ""
	for i := range Processors {
		files["proc/stat"] += fmt.Sprintf("cpu%d 0 0 0 0 0 0 0 0 0 0\n", i)
		files["proc/cpuinfo"] += fmt.Sprintf("processor\t: %d\nmodel name\t: Terrella simulated processor\n"+
			"cpu MHz\t\t: 2000.000\nphysical id\t: 0\ncore id\t\t: %[1]d\ncpu cores\t: %d\n\n", i, Processors)
	}
	booted := p.Now(process.ClockRealtime) - uptime
	files["proc/stat"] += fmt.Sprintf("intr 0\nctxt 0\nbtime %d\nprocesses 0\n", int64(booted.Seconds()))
	for _, field := range strings.Fields("Buffers Cached Active Inactive SwapTotal SwapFree Shmem") {
		files["proc/meminfo"] += fmt.Sprintf("%-23s0 kB\n", field+":")
	}
	maps.Copy(files, map[string]string{
		"proc/version":                   "Linux version " + KernelRelease + " #1 SMP\n",
		"proc/filesystems":               "\text4\n",
		"proc/sys/kernel/pid_max":        "4194304\n",
		"proc/sys/kernel/ngroups_max":    "65536\n",
		"proc/sys/kernel/random/uuid":    uuid(rand.Uint64(), rand.Uint64()) + "\n",
		"sys/devices/system/cpu/present": allProcessors,
	})
	return files
}

// processFiles returns what the directory of a process or a thread has.
func (m *Machine) processFiles(s process.Subject) map[string]string {
	const limitLine = "%-25v %-20v %-20v %-10v\n"
	most, name := s.Limit(syscall.RLIMIT_NOFILE), s.ThreadName(s.Thread)
	files := map[string]string{
		"mounts":    mounts,
		"mountinfo": "1 1 8:1 / / rw,noatime - ext4 /dev/sda1 rw\n",
		"cgroup":    "0::/\n",
		"cmdline":   "/" + m.Program() + "\x00",
		"comm":      name + "\n",
		"maps":      "",
		"stat":      fmt.Sprintf("%d (%s) R 1 1 1 0 -1 0 0 0 0 0 0 0 0 0 20 0 4 0 0 16777216 1024 0\n", s.Pid, m.Name),
		"statm":     "4096 1024 512 256 0 512 0\n",
		"status": fmt.Sprintf("Name:\t%s\nPid:\t%d\nUid:\t%d\t%[3]d\t%[3]d\t%[3]d\nVmRSS:\t4096 kB\n",
			m.Name, s.Pid, vfs.UserID),
		"limits": fmt.Sprintf(limitLine+limitLine,
			"Limit", "Soft Limit", "Hard Limit", "Units", "Max open files", most.Cur, most.Max, "files"),
		"task/": "", // list has its entries
	}
	if s.Program == nil {
		return files
	}
	state, threads := s.State(), max(len(s.Threads()), 1)
	files["maps"] = s.Program.Maps()
	files["cmdline"], files["environ"] = s.Program.Command()
	files["stat"] = fmt.Sprintf("%d (%s) %.1s %d %d %d 0 -1 0 0 0 0 0 0 0 0 0 20 0 %d 0 %d 16777216 1024 %d%s\n",
		s.Thread, name, state, s.ParentID(), s.Group, s.Session, threads, s.Began.Milliseconds()/10, process.Unlimited,
		strings.Repeat(" 0", 27))
	files["status"] = fmt.Sprintf("Name:\t%s\nState:\t%s\nTgid:\t%d\nPid:\t%d\nPPid:\t%d\nTracerPid:\t0\n"+
		"Uid:\t%d\t%[6]d\t%[6]d\t%[6]d\nGid:\t%[6]d\t%[6]d\t%[6]d\t%[6]d\n"+
		"VmSize:\t16384 kB\nVmHWM:\t4096 kB\nVmRSS:\t4096 kB\nThreads:\t%d\n",
		name, state, s.Pid, s.Thread, s.ParentID(), vfs.UserID, threads)
	return files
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
