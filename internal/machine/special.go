//go:build linux

package machine

import (
	"fmt"
	"io/fs"
	"math/rand/v2"
	"strconv"
	"strings"
	"syscall"
)

// virtual reports whether a name is below a folder that is not on the disk.
func virtual(name string) bool {
	top, _, _ := strings.Cut(name, "/")
	return top == "dev" || top == "proc" || top == "sys"
}

// special returns the file that has a name below /dev, /proc or /sys; nil if the name is on the
// disk. What a simulated machine lacks there is an error.
func (p *Process) special(name string, flags int) (file, error) {
	if !virtual(name) {
		return nil, nil
	}
	switch name {
	case "dev/null":
		return null{}, nil
	case "dev/zero":
		return zero{}, nil
	case "dev/full":
		return full{}, nil
	case "dev/random", "dev/urandom":
		return random{}, nil
	case "dev/stdin", "dev/stdout", "dev/stderr":
		fd := map[string]int{"dev/stdin": 0, "dev/stdout": 1, "dev/stderr": 2}[name]
		o, err := p.file(fd)
		if err != nil {
			return nil, syscall.ENOENT
		}
		return o.file, nil
	case "dev", "proc", "proc/self", "sys", "proc/self/fd":
		return &folder{name: name, p: p}, nil
	}
	text, ok := p.proc()[name]
	if !ok {
		if strings.HasPrefix(name, "dev/") {
			p.refuse("device /" + name)
		}
		return nil, syscall.ENOENT
	}
	if flags&(syscall.O_WRONLY|syscall.O_RDWR) != 0 {
		return nil, syscall.EACCES
	}
	return &procFile{name, strings.NewReader(text)}, nil
}

// proc returns what programs read of the system.
func (p *Process) proc() map[string]string {
	m := p.machine
	command, files := "/"+m.program(), p.limit(syscall.RLIMIT_NOFILE)
	const limitLine = "%-25v %-20v %-20v %-10v\n"
	return map[string]string{
		"proc/sys/net/core/somaxconn":    "4096\n",
		"proc/sys/kernel/hostname":       m.Name + "\n",
		"proc/sys/kernel/osrelease":      release + "\n",
		"proc/sys/fs/file-max":           "1048576\n",
		"proc/sys/vm/max_map_count":      "65530\n",
		"proc/sys/vm/overcommit_memory":  "0\n",
		"proc/sys/kernel/random/boot_id": m.bootID() + "\n",
		"proc/loadavg":                   "0.00 0.00 0.00 1/1 1\n",
		"proc/meminfo":                   "MemTotal:        8388608 kB\nMemFree:         4194304 kB\nMemAvailable:    6291456 kB\n",
		"proc/cpuinfo":                   strings.Repeat("processor\t: 0\n\n", processors),
		"proc/mounts":                    "/dev/sda1 / ext4 rw,noatime 0 0\n",
		"proc/self/mounts":               "/dev/sda1 / ext4 rw,noatime 0 0\n",
		"proc/self/mountinfo":            "1 1 8:1 / / rw,noatime - ext4 /dev/sda1 rw\n",
		"proc/self/cgroup":               "0::/\n",
		"proc/self/cmdline":              command + "\x00",
		"proc/self/comm":                 string(p.name()) + "\n",
		"proc/self/maps":                 "",
		"proc/self/stat":                 fmt.Sprintf("%d (%s) R 1 1 1 0 -1 0 0 0 0 0 0 0 0 0 20 0 4 0 0 16777216 1024 0\n", p.pid, m.Name),
		"proc/self/statm":                "4096 1024 512 256 0 512 0\n",
		"proc/self/status":               fmt.Sprintf("Name:\t%s\nPid:\t%d\nUid:\t%d\t%[3]d\t%[3]d\t%[3]d\nVmRSS:\t4096 kB\n", m.Name, p.pid, userID),
		"proc/self/limits":               fmt.Sprintf(limitLine+limitLine, "Limit", "Soft Limit", "Hard Limit", "Units", "Max open files", files.Cur, files.Max, "files"),
		"proc/stat":                      "cpu  0 0 0 0 0 0 0 0 0 0\n",
		"proc/uptime":                    fmt.Sprintf("%.2f 0.00\n", p.now(clockBoot).Seconds()),
	}
}

// specialLink returns where the symbolic links of /proc lead.
func (p *Process) specialLink(name string) (target string, ok bool) {
	switch name {
	case "proc/self/exe":
		return "/" + p.machine.program(), true
	case "proc/self/cwd":
		at, _ := p.workingName()
		return at, true
	case "proc/self":
		return strconv.Itoa(p.pid), true
	}
	o := p.handleAt(name)
	if o == nil {
		return "", false
	}
	if f := o.node(); f != nil {
		if now, ok := f.handle().Path(); ok {
			return "/" + now, true
		}
		return "/" + o.path + " (deleted)", true
	}
	return "/" + o.path, true
}

type null struct{}

func (null) read([]byte) (int, error)      { return 0, nil }
func (null) write(b []byte) (int, error)   { return len(b), nil }
func (null) stat(to *syscall.Stat_t) error { return describeDevice(to, "null") }
func (null) close()                        {}

// Devices have no offset, and take any.
func (null) Seek(int64, int) (int64, error)            { return 0, nil }
func (n null) readAt(b []byte, _ int64) (int, error)   { return n.read(b) }
func (n null) writeAt(b []byte, _ int64) (int, error)  { return n.write(b) }
func (z zero) readAt(b []byte, _ int64) (int, error)   { return z.read(b) }
func (f full) writeAt(b []byte, _ int64) (int, error)  { return f.write(b) }
func (r random) readAt(b []byte, _ int64) (int, error) { return r.read(b) }

type zero struct{ null }

func (zero) read(b []byte) (int, error) {
	clear(b)
	return len(b), nil
}

type full struct{ zero }

func (full) write([]byte) (int, error) { return 0, syscall.ENOSPC }

type random struct{ null }

func (random) read(b []byte) (int, error) {
	for i := range b {
		b[i] = byte(rand.Uint32())
	}
	return len(b), nil
}

func describeDevice(to *syscall.Stat_t, name string) error {
	describe(to, specialInfo{name: name, mode: fs.ModeDevice | fs.ModeCharDevice | 0o666})
	return nil
}

// A folder is one that is not on the disk. It can be opened, and looks empty, but for that of the
// process's open files.
type folder struct {
	name string
	p    *Process
	list listing
}

func (*folder) read([]byte) (int, error)  { return 0, syscall.EISDIR }
func (*folder) write([]byte) (int, error) { return 0, syscall.EBADF }
func (*folder) close()                    {}

func (f *folder) Seek(off int64, whence int) (int64, error) { return f.list.seek(off, whence) }

func (f *folder) listed() (*listing, error) {
	if f.list.entries != nil || f.name != "proc/self/fd" {
		return &f.list, nil
	}
	list := appendEntry(appendEntry(nil, ".", 1, fs.ModeDir), "..", 1, fs.ModeDir)
	f.p.mu.Lock()
	defer f.p.mu.Unlock()
	for i := range f.p.files {
		if f.p.files[i] != nil {
			list = appendEntry(list, strconv.Itoa(f.p.number(i)), uint64(i+2), fs.ModeSymlink)
		}
	}
	f.list.entries, f.list.end = list, 0
	return &f.list, nil
}

func (f *folder) stat(to *syscall.Stat_t) error {
	describe(to, specialInfo{name: f.name, mode: fs.ModeDir | 0o555})
	return nil
}

// A procFile has its whole text from the moment when it is opened.
type procFile struct {
	name string
	*strings.Reader
}

func (f *procFile) read(b []byte) (int, error) {
	n, _ := f.Read(b)
	return n, nil
}

func (f *procFile) readAt(b []byte, off int64) (int, error) {
	n, _ := f.ReadAt(b, off)
	return n, nil
}

func (f *procFile) write([]byte) (int, error)          { return 0, syscall.EBADF }
func (f *procFile) writeAt([]byte, int64) (int, error) { return 0, syscall.EBADF }
func (f *procFile) close()                             {}

func (f *procFile) stat(to *syscall.Stat_t) error {
	describe(to, specialInfo{name: f.name, mode: 0o444})
	return nil
}

func (f *procFile) Seek(off int64, whence int) (int64, error) {
	at, err := f.Reader.Seek(off, whence)
	if err != nil {
		return 0, syscall.EINVAL
	}
	return at, nil
}
