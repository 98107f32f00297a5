//go:build linux && (amd64 || arm64)

package stub

import (
	"bytes"
	"slices"
	"sort"
	"strconv"
	"syscall"
	"unsafe"
)

// Docker 20.10 refuses process_vm_readv and process_vm_writev to a container without CAP_SYS_PTRACE, but allows
// /proc/PID/mem. That file is meant for debuggers, so it ignores the protection of pages. A world has to be the same
// either way, and a program has to get EFAULT for a guard page or a constant. So the protection is checked here.
//
// All calls are raw, for the reason that listener.receive gives.

// A memoryFile is /proc/PID/mem of the process that was reached last. Processes take long turns, so one descriptor
// serves all of a keeper's.
type memoryFile struct {
	of   *process // nil while the file is closed
	fd   uintptr
	maps []byte // room for the text of /proc/PID/maps
}

// A mapping is a range of memory that a process may read, write, or both.
type mapping struct {
	start, end uint64
	allows     [writing + 1]bool
}

// copy does what copyDirectly does. So it also copies the part that precedes a bad address.
func (f *memoryFile) copy(t *Thread, a access, at uint64, b []byte) error {
	if err := f.turnTo(t); err != nil {
		return err
	}
	trap := uintptr(syscall.SYS_PREAD64)
	if a == writing {
		trap = syscall.SYS_PWRITE64
	}
	size := min(uint64(len(b)), allowedFrom(t.process.mappings, a, at))
	n, _, errno := syscall.RawSyscall6(trap, f.fd, uintptr(unsafe.Pointer(&b[0])), uintptr(size), uintptr(at), 0, 0)
	switch {
	case errno != 0:
		return errno
	case int(n) != len(b):
		return syscall.EFAULT
	}
	return nil
}

// turnTo opens the file of a thread's process, and reads its mappings unless they are known.
func (f *memoryFile) turnTo(t *Thread) (err error) {
	if f.of != t.process {
		f.close()
		if f.fd, err = openOfThread(t.tid, "mem", syscall.O_RDWR); err != nil {
			return err
		}
		f.of = t.process
	}
	if t.process.mappings == nil {
		if err := f.readMaps(t.tid); err != nil {
			return err
		}
		t.process.mappings = parseMaps(f.maps)
	}
	return nil
}

// close closes the file until it is needed again. The receiver may be nil.
func (f *memoryFile) close() {
	if f != nil && f.of != nil {
		syscall.RawSyscall(syscall.SYS_CLOSE, f.fd, 0, 0)
		f.of = nil
	}
}

func (f *memoryFile) readMaps(tid int) error {
	fd, err := openOfThread(tid, "maps", syscall.O_RDONLY)
	if err != nil {
		return err
	}
	defer syscall.RawSyscall(syscall.SYS_CLOSE, fd, 0, 0)
	for f.maps = f.maps[:0]; ; {
		f.maps = slices.Grow(f.maps, pageSize)
		room := f.maps[len(f.maps):cap(f.maps)]
		n, _, errno := syscall.RawSyscall(syscall.SYS_READ, fd, uintptr(unsafe.Pointer(&room[0])), uintptr(len(room)))
		switch {
		case errno == syscall.EINTR:
		case errno != 0:
			return errno
		case n == 0:
			return nil
		default:
			f.maps = f.maps[:len(f.maps)+int(n)]
		}
	}
}

// openOfThread opens a file in a thread's directory of /proc. The first thread of its process may have ended.
func openOfThread(tid int, name string, mode uintptr) (uintptr, error) {
	const anyDirectory = 0 // the path is absolute
	path := []byte("/proc/" + strconv.Itoa(tid) + "/" + name + "\x00")
	mode |= syscall.O_CLOEXEC
	fd, _, errno := syscall.RawSyscall(syscall.SYS_OPENAT, anyDirectory, uintptr(unsafe.Pointer(&path[0])), mode)
	if errno != 0 {
		return 0, errno
	}
	return fd, nil
}

// parseMaps reads lines that begin as "1000-3000 rw-p"; see proc_pid_maps(5).
func parseMaps(text []byte) (all []mapping) {
	for line := range bytes.Lines(text) {
		first, rest, _ := bytes.Cut(line, []byte("-"))
		second, modes, _ := bytes.Cut(rest, []byte(" "))
		start, badStart := strconv.ParseUint(string(first), 16, 64)
		end, badEnd := strconv.ParseUint(string(second), 16, 64)
		if badStart == nil && badEnd == nil && len(modes) >= 2 {
			all = append(all, mapping{start, end, [...]bool{reading: modes[0] == 'r', writing: modes[1] == 'w'}})
		}
	}
	return all
}

// allowedFrom returns how many bytes in a row allow an access, from an address on.
func allowedFrom(all []mapping, a access, at uint64) uint64 {
	end := at
	for _, m := range all[sort.Search(len(all), func(i int) bool { return all[i].end > at }):] {
		if m.start > end || !m.allows[a] {
			break
		}
		end = m.end
	}
	return end - at
}

// forgetMappings is called for each system call that a thread makes in Linux. No other call changes its mappings.
func (t *Thread) forgetMappings(trap uintptr) {
	switch trap {
	case syscall.SYS_MMAP, syscall.SYS_MUNMAP, syscall.SYS_MREMAP, syscall.SYS_MPROTECT:
	default:
		return
	}
	t.process.mappings = nil
	for _, p := range t.keeper.children {
		if p.sharesSpace || t.process.sharesSpace { // this is rare, so nobody notes whose space it is
			p.mappings = nil
		}
	}
}
