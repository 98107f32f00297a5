//go:build linux

package machine

import (
	"fmt"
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

// Special returns the file that has a name below /dev, /proc or /sys; nil if the name is on the
// disk. What a simulated machine lacks there is an error.
func (m *Machine) Special(p *process.Process, name string, flags int) (vfs.File, error) {
	if !vfs.Virtual(name) {
		return nil, nil
	}
	switch name {
	case "dev/null":
		return vfs.Null{}, nil
	case "dev/zero":
		return vfs.Zero{}, nil
	case "dev/full":
		return vfs.Full{}, nil
	case "dev/random", "dev/urandom":
		return vfs.Random{}, nil
	case "dev/stdin", "dev/stdout", "dev/stderr": // the descriptor is closed
		return nil, syscall.ENOENT
	case "dev/tty": // no process has a terminal
		return nil, syscall.ENXIO
	case "dev", "proc", "proc/self", "sys", "proc/self/fd":
		return vfs.NewFolder(name, p.Files.Numbers), nil
	}
	text, ok := m.proc(p)[name]
	if name == "proc/self/maps" && p.Program != nil {
		text = p.Program.Maps()
	}
	if !ok {
		if strings.HasPrefix(name, "dev/") {
			m.Refuse("device /" + name)
		}
		return nil, syscall.ENOENT
	}
	if flags&(syscall.O_WRONLY|syscall.O_RDWR) != 0 {
		return nil, syscall.EACCES
	}
	return vfs.NewProcFile(name, text), nil
}

// proc returns what programs read of the system.
func (m *Machine) proc(p *process.Process) map[string]string {
	command, files := "/"+m.Program(), p.Limit(syscall.RLIMIT_NOFILE)
	if p.Program != nil {
		command = strings.Join(p.Program.Args(), "\x00")
	}
	const limitLine = "%-25v %-20v %-20v %-10v\n"
	return map[string]string{
		"proc/sys/net/core/somaxconn":    "4096\n",
		"proc/sys/kernel/hostname":       m.Name + "\n",
		"proc/sys/kernel/osrelease":      KernelRelease + "\n",
		"proc/sys/fs/file-max":           "1048576\n",
		"proc/sys/vm/max_map_count":      "65530\n",
		"proc/sys/vm/overcommit_memory":  "1\n",
		"proc/sys/kernel/random/boot_id": m.bootID() + "\n",
		"proc/loadavg":                   "0.00 0.00 0.00 1/1 1\n",
		"proc/meminfo":                   "MemTotal:        8388608 kB\nMemFree:         4194304 kB\nMemAvailable:    6291456 kB\n",
		"proc/cpuinfo":                   strings.Repeat("processor\t: 0\n\n", Processors),
		"proc/mounts":                    "/dev/sda1 / ext4 rw,noatime 0 0\n",
		"proc/self/mounts":               "/dev/sda1 / ext4 rw,noatime 0 0\n",
		"proc/self/mountinfo":            "1 1 8:1 / / rw,noatime - ext4 /dev/sda1 rw\n",
		"proc/self/cgroup":               "0::/\n",
		"proc/self/cmdline":              command + "\x00",
		"proc/self/comm":                 string(p.Command()) + "\n",
		"proc/self/maps":                 "",
		"proc/self/stat":                 fmt.Sprintf("%d (%s) R 1 1 1 0 -1 0 0 0 0 0 0 0 0 0 20 0 4 0 0 16777216 1024 0\n", p.Pid, m.Name),
		"proc/self/statm":                "4096 1024 512 256 0 512 0\n",
		"proc/self/status":               fmt.Sprintf("Name:\t%s\nPid:\t%d\nUid:\t%d\t%[3]d\t%[3]d\t%[3]d\nVmRSS:\t4096 kB\n", m.Name, p.Pid, vfs.UserID),
		"proc/self/limits":               fmt.Sprintf(limitLine+limitLine, "Limit", "Soft Limit", "Hard Limit", "Units", "Max open files", files.Cur, files.Max, "files"),
		"proc/stat":                      "cpu  0 0 0 0 0 0 0 0 0 0\n",
		"proc/uptime":                    fmt.Sprintf("%.2f 0.00\n", p.Now(process.ClockBoot).Seconds()),

		"sys/devices/system/cpu/online":   allProcessors,
		"sys/devices/system/cpu/possible": allProcessors,
	}
}

// SpecialLink returns where the symbolic links of /proc lead.
func (m *Machine) SpecialLink(p *process.Process, name string) (target string, ok bool) {
	switch name {
	case "proc/self/exe":
		if p.Program != nil {
			return p.Program.Path(), true
		}
		return "/" + m.Program(), true
	case "proc/self/cwd":
		at, _ := p.WorkingName()
		return at, true
	case "proc/self":
		return strconv.Itoa(p.Pid), true
	}
	o := p.HandleAt(name)
	if o == nil {
		return "", false
	}
	if f := o.Node(); f != nil {
		if now, ok := f.Handle().Path(); ok {
			return "/" + now, true
		}
		return "/" + o.Path + " (deleted)", true
	}
	return "/" + o.Path, true
}
