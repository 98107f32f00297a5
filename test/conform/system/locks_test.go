//go:build linux

package system

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"time"

	"golang.org/x/sys/unix"
)

var locks = []program{
	flockOfTwoHandles, flockShared, flockChangesKind, flockEndsWithHandle, flockWaits,
	rangeLocksOfOneProcess, rangeLocksOfHandles, rangeLocksLostAtClose, rangeLockErrors,
	rangeLockWaits, sqliteLocks, databaseOfOneFile, processIDFile, lockedFolder,
}

func flockOfTwoHandles(out io.Writer) {
	a, b := must(os.Create("f")), must(os.Open("f"))
	defer a.Close()
	defer b.Close()
	report(out, "a", unix.Flock(int(a.Fd()), unix.LOCK_EX|unix.LOCK_NB))
	report(out, "a again", unix.Flock(int(a.Fd()), unix.LOCK_EX|unix.LOCK_NB))
	err := unix.Flock(int(b.Fd()), unix.LOCK_EX|unix.LOCK_NB)
	report(out, "b", err)
	fmt.Fprintln(out, errors.Is(err, unix.EWOULDBLOCK), err == unix.EAGAIN)
	report(out, "a free", unix.Flock(int(a.Fd()), unix.LOCK_UN))
	report(out, "b", unix.Flock(int(b.Fd()), unix.LOCK_EX|unix.LOCK_NB))
	report(out, "nonsense", unix.Flock(int(b.Fd()), 77))
	report(out, "closed", unix.Flock(-1, unix.LOCK_EX))
}

func flockShared(out io.Writer) {
	var handles [3]*os.File
	for i := range handles {
		handles[i] = must(os.OpenFile("f", os.O_CREATE|os.O_RDWR, 0o600))
		defer handles[i].Close()
		report(out, fmt.Sprint("shared ", i), unix.Flock(int(handles[i].Fd()), unix.LOCK_SH|unix.LOCK_NB))
	}
	w := must(os.OpenFile("f", os.O_RDWR, 0))
	defer w.Close()
	report(out, "exclusive", unix.Flock(int(w.Fd()), unix.LOCK_EX|unix.LOCK_NB))
	for _, h := range handles {
		check(h.Close())
	}
	report(out, "exclusive", unix.Flock(int(w.Fd()), unix.LOCK_EX|unix.LOCK_NB))
}

func flockChangesKind(out io.Writer) {
	a, b := must(os.Create("f")), must(os.Open("f"))
	defer a.Close()
	defer b.Close()
	check(unix.Flock(int(a.Fd()), unix.LOCK_SH))
	check(unix.Flock(int(b.Fd()), unix.LOCK_SH))
	report(out, "up beside another", unix.Flock(int(a.Fd()), unix.LOCK_EX|unix.LOCK_NB))
	check(unix.Flock(int(b.Fd()), unix.LOCK_UN))
	report(out, "up alone", unix.Flock(int(a.Fd()), unix.LOCK_EX|unix.LOCK_NB))
	report(out, "down", unix.Flock(int(a.Fd()), unix.LOCK_SH|unix.LOCK_NB))
	report(out, "b", unix.Flock(int(b.Fd()), unix.LOCK_SH|unix.LOCK_NB))
}

func flockEndsWithHandle(out io.Writer) {
	a := must(os.Create("f"))
	copied := must(unix.Dup(int(a.Fd())))
	check(unix.Flock(int(a.Fd()), unix.LOCK_EX))
	check(a.Close())
	b := must(os.Open("f"))
	defer b.Close()
	report(out, "a copy is open", unix.Flock(int(b.Fd()), unix.LOCK_EX|unix.LOCK_NB))
	check(unix.Close(copied))
	report(out, "all closed", unix.Flock(int(b.Fd()), unix.LOCK_EX|unix.LOCK_NB))
	check(os.Remove("f"))
	c := must(os.Create("f"))
	defer c.Close()
	report(out, "a new file of that name", unix.Flock(int(c.Fd()), unix.LOCK_EX|unix.LOCK_NB))
}

func flockWaits(out io.Writer) {
	a, b := must(os.Create("f")), must(os.Open("f"))
	defer a.Close()
	defer b.Close()
	check(unix.Flock(int(a.Fd()), unix.LOCK_EX))
	got := make(chan error, 1)
	go func() { got <- unix.Flock(int(b.Fd()), unix.LOCK_EX) }()
	select {
	case <-got:
		fmt.Fprintln(out, "both have it")
	case <-time.After(50 * time.Millisecond):
		fmt.Fprintln(out, "b waits")
	}
	check(unix.Flock(int(a.Fd()), unix.LOCK_UN))
	report(out, "b", <-got)
}

func lock(f *os.File, command int, kind int16, start, length int64) error {
	return unix.FcntlFlock(f.Fd(), command, &unix.Flock_t{Type: kind, Start: start, Len: length})
}

func rangeLocksOfOneProcess(out io.Writer) {
	a, b := must(os.Create("f")), must(os.OpenFile("f", os.O_RDWR, 0))
	defer a.Close()
	defer b.Close()
	report(out, "a", lock(a, unix.F_SETLK, unix.F_WRLCK, 0, 10))
	report(out, "b", lock(b, unix.F_SETLK, unix.F_WRLCK, 0, 10))
	l := unix.Flock_t{Type: unix.F_WRLCK, Start: 0, Len: 10}
	report(out, "who", unix.FcntlFlock(b.Fd(), unix.F_GETLK, &l))
	fmt.Fprintln(out, "nobody:", l.Type == unix.F_UNLCK, l.Start, l.Len)
	report(out, "free", lock(a, unix.F_SETLK, unix.F_UNLCK, 0, 0))
}

func rangeLocksOfHandles(out io.Writer) {
	a, b := must(os.Create("f")), must(os.OpenFile("f", os.O_RDWR, 0))
	defer a.Close()
	defer b.Close()
	report(out, "a", lock(a, unix.F_OFD_SETLK, unix.F_WRLCK, 0, 10))
	report(out, "b over it", lock(b, unix.F_OFD_SETLK, unix.F_RDLCK, 5, 10))
	report(out, "b beside it", lock(b, unix.F_OFD_SETLK, unix.F_WRLCK, 10, 0))
	l := unix.Flock_t{Type: unix.F_WRLCK, Start: 3, Len: 1}
	report(out, "who", unix.FcntlFlock(b.Fd(), unix.F_OFD_GETLK, &l))
	fmt.Fprintln(out, l.Type == unix.F_WRLCK, l.Start, l.Len, l.Pid)
	report(out, "a frees the middle", lock(a, unix.F_OFD_SETLK, unix.F_UNLCK, 3, 2))
	report(out, "b has it", lock(b, unix.F_OFD_SETLK, unix.F_WRLCK, 3, 2))
	report(out, "b wants the rest", lock(b, unix.F_OFD_SETLK, unix.F_WRLCK, 0, 3))
	check(a.Close())
	report(out, "a is closed", lock(b, unix.F_OFD_SETLK, unix.F_WRLCK, 0, 0))
}

// rangeLocksLostAtClose shows what SQLite works around: a process loses its locks on a file when
// it closes any of its handles.
func rangeLocksLostAtClose(out io.Writer) {
	a, other := must(os.Create("f")), must(os.OpenFile("f", os.O_RDWR, 0))
	defer a.Close()
	defer other.Close()
	check(lock(a, unix.F_SETLK, unix.F_WRLCK, 0, 0))
	report(out, "kept", lock(other, unix.F_OFD_SETLK, unix.F_WRLCK, 0, 0))
	must(os.ReadFile("f"))
	report(out, "lost", lock(other, unix.F_OFD_SETLK, unix.F_WRLCK, 0, 0))
}

func rangeLockErrors(out io.Writer) {
	check(os.WriteFile("f", nil, 0o644))
	r, w := must(os.Open("f")), must(os.OpenFile("f", os.O_WRONLY, 0))
	defer r.Close()
	defer w.Close()
	report(out, "write lock of a reader", lock(r, unix.F_SETLK, unix.F_WRLCK, 0, 0))
	report(out, "read lock of a writer", lock(w, unix.F_SETLK, unix.F_RDLCK, 0, 0))
	report(out, "read lock", lock(r, unix.F_SETLK, unix.F_RDLCK, 0, 0))
	report(out, "nonsense", lock(r, unix.F_SETLK, 42, 0, 0))
	report(out, "before the start", lock(r, unix.F_SETLK, unix.F_RDLCK, -5, 1))
	check(w.Close())
	report(out, "closed", lock(w, unix.F_SETLK, unix.F_WRLCK, 0, 0))
}

func rangeLockWaits(out io.Writer) {
	a, b := must(os.Create("f")), must(os.OpenFile("f", os.O_RDWR, 0))
	defer b.Close()
	check(lock(a, unix.F_OFD_SETLK, unix.F_WRLCK, 0, 1))
	got := make(chan error, 1)
	go func() { got <- lock(b, unix.F_OFD_SETLKW, unix.F_WRLCK, 0, 1) }()
	select {
	case <-got:
		fmt.Fprintln(out, "both have it")
	case <-time.After(50 * time.Millisecond):
		fmt.Fprintln(out, "b waits")
	}
	check(a.Close())
	report(out, "b", <-got)
}

// sqliteLocks goes through SQLite's states: shared, reserved, pending, exclusive.
func sqliteLocks(out io.Writer) {
	const pending, reserved, shared, size = 0x40000000, 0x40000001, 0x40000002, 510
	a, b := must(os.Create("db")), must(os.OpenFile("db", os.O_RDWR, 0))
	defer a.Close()
	defer b.Close()
	set := func(name string, f *os.File, kind int16, start, length int64) {
		report(out, name, lock(f, unix.F_OFD_SETLK, kind, start, length))
	}
	set("a shared", a, unix.F_RDLCK, shared, size)
	set("b shared", b, unix.F_RDLCK, shared, size)
	set("a reserved", a, unix.F_WRLCK, reserved, 1)
	set("b reserved", b, unix.F_WRLCK, reserved, 1)
	set("a pending", a, unix.F_WRLCK, pending, 1)
	set("a exclusive", a, unix.F_WRLCK, shared, size)
	set("b leaves", b, unix.F_UNLCK, 0, 0)
	set("a exclusive", a, unix.F_WRLCK, shared, size)
	set("b shared", b, unix.F_RDLCK, shared, size)
	set("a back to shared", a, unix.F_RDLCK, shared, size)
	set("a frees the others", a, unix.F_UNLCK, pending, 2)
	set("b shared", b, unix.F_RDLCK, shared, size)
}

// databaseOfOneFile opens a file as bbolt does: a lock with a time-out, pages, a mapping.
func databaseOfOneFile(out io.Writer) {
	open := func(timeout time.Duration) (*os.File, []byte, error) {
		f := must(os.OpenFile("db", os.O_RDWR|os.O_CREATE, 0o600))
		for end := time.Now().Add(timeout); ; time.Sleep(5 * time.Millisecond) {
			err := unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB)
			if err == nil {
				break
			}
			if err != unix.EWOULDBLOCK {
				return nil, nil, err
			}
			if time.Now().After(end) {
				return nil, nil, errors.Join(errors.New("timeout"), f.Close())
			}
		}
		if must(f.Stat()).Size() == 0 {
			must(f.WriteAt([]byte("meta"), 0))
			check(unix.Fdatasync(int(f.Fd())))
		}
		check(f.Truncate(32 << 10))
		data := must(unix.Mmap(int(f.Fd()), 0, 32<<10, unix.PROT_READ, unix.MAP_SHARED|unix.MAP_POPULATE))
		report(out, "advise", unix.Madvise(data, unix.MADV_RANDOM))
		return f, data, nil
	}
	f, data, err := open(0)
	report(out, string(data[:4]), err)
	must(f.WriteAt([]byte("page"), 4096))
	check(unix.Fdatasync(int(f.Fd())))
	fmt.Fprintf(out, "%s\n", data[4096:4100])
	_, _, err = open(20 * time.Millisecond)
	report(out, "a second time", err)
	check(unix.Munmap(data))
	check(unix.Flock(int(f.Fd()), unix.LOCK_UN))
	check(f.Close())
	f, data, err = open(20 * time.Millisecond)
	report(out, string(data[4096:4100]), err)
	check(errors.Join(unix.Munmap(data), f.Close()))
}

func processIDFile(out io.Writer) {
	write := func() error {
		f, err := os.OpenFile("pid", os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o644)
		if err != nil {
			return err
		}
		must(fmt.Fprintln(f, os.Getpid()))
		return f.Close()
	}
	report(out, "first", write())
	report(out, "second", write())
	data := must(os.ReadFile("pid"))
	pid, err := strconv.Atoi(string(data[:len(data)-1]))
	report(out, fmt.Sprint("mine: ", pid == os.Getpid()), err)
	report(out, "alive", unix.Kill(pid, 0))
}

func lockedFolder(out io.Writer) {
	check(os.Mkdir("data", 0o755))
	a, b := must(os.Open("data")), must(os.Open("data"))
	defer a.Close()
	defer b.Close()
	report(out, "a", unix.Flock(int(a.Fd()), unix.LOCK_EX|unix.LOCK_NB))
	report(out, "b", unix.Flock(int(b.Fd()), unix.LOCK_EX|unix.LOCK_NB))
	report(out, "range", lock(a, unix.F_SETLK, unix.F_RDLCK, 0, 0))
}
