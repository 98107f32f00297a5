//go:build linux

package system

import (
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"
)

var offsets = []program{
	seeks, appending, appendersAtOnce, twoHandles, truncates, truncateUnderReader, sparseFile, holes,
	sharedOffset, fileSizeLimit, allocate, punchHole, vectors, directCalls, copyRange,
	appendWithReads, numberGivenAway, vectorsAtOffsets,
}

func seeks(out io.Writer) {
	check(os.WriteFile("f", []byte("0123456789"), 0o644))
	f := must(os.OpenFile("f", os.O_RDWR, 0))
	defer f.Close()
	for _, s := range []struct {
		offset int64
		whence int
	}{{3, io.SeekStart}, {2, io.SeekCurrent}, {-1, io.SeekEnd}, {0, io.SeekEnd}, {100, io.SeekStart},
		{-1, io.SeekStart}, {-1000, io.SeekCurrent}, {0, 99}} {
		n, err := f.Seek(s.offset, s.whence)
		report(out, fmt.Sprint(s, n), err)
	}
	must(f.Seek(12, io.SeekStart))
	must(f.WriteString("x"))
	fmt.Fprintf(out, "%q\n", must(os.ReadFile("f")))
}

func appending(out io.Writer) {
	f := must(os.OpenFile("log", os.O_CREATE|os.O_APPEND|os.O_RDWR, 0o644))
	defer f.Close()
	must(f.WriteString("one "))
	n, err := f.Seek(0, io.SeekStart)
	report(out, fmt.Sprint("seek ", n), err)
	must(f.WriteString("two "))
	n, err = f.Seek(0, io.SeekCurrent)
	report(out, fmt.Sprint("position ", n), err)
	_, err = f.WriteAt([]byte("x"), 0)
	report(out, "write at", err)
	m, err := unix.Pwrite(int(f.Fd()), []byte("three"), 0)
	report(out, fmt.Sprint("pwrite ", m), err)
	fmt.Fprintf(out, "%q\n", must(os.ReadFile("log")))
	check(f.Truncate(0))
	must(f.WriteString("new"))
	fmt.Fprintf(out, "%q\n", must(os.ReadFile("log")))
}

func appendersAtOnce(out io.Writer) {
	var wg sync.WaitGroup
	for i := range 8 {
		wg.Go(func() {
			f := must(os.OpenFile("log", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644))
			defer f.Close()
			for j := range 20 {
				must(fmt.Fprintf(f, "%d:%02d\n", i, j))
			}
		})
	}
	wg.Wait()
	data := must(os.ReadFile("log"))
	lines := make(map[string]bool)
	for i := 0; i < len(data); i += 5 {
		lines[string(data[i:i+5])] = true
	}
	fmt.Fprintln(out, len(data), len(lines))
}

func twoHandles(out io.Writer) {
	a := must(os.Create("f"))
	b := must(os.OpenFile("f", os.O_RDWR, 0))
	defer a.Close()
	defer b.Close()
	must(a.WriteString("from a"))
	buffer := make([]byte, 10)
	n, err := b.Read(buffer)
	report(out, fmt.Sprintf("%q", buffer[:n]), err)
	must(b.WriteAt([]byte("F"), 0))
	n, err = a.ReadAt(buffer, 0)
	report(out, fmt.Sprintf("%q", buffer[:n]), err)
	check(os.Truncate("f", 2))
	fmt.Fprintln(out, must(a.Stat()).Size(), must(a.Seek(0, io.SeekCurrent)))
}

func truncates(out io.Writer) {
	f := must(os.Create("f"))
	defer f.Close()
	must(f.WriteString("0123456789"))
	for _, size := range []int64{4, 8, 0, 3, -1} {
		report(out, fmt.Sprint(size), f.Truncate(size))
		fmt.Fprintf(out, "%q at %d\n", must(os.ReadFile("f")), must(f.Seek(0, io.SeekCurrent)))
	}
	must(f.WriteString("x"))
	fmt.Fprintf(out, "%q\n", must(os.ReadFile("f")))
}

func truncateUnderReader(out io.Writer) {
	check(os.WriteFile("f", []byte("0123456789"), 0o644))
	f := must(os.Open("f"))
	defer f.Close()
	b := make([]byte, 4)
	must(io.ReadFull(f, b))
	check(os.Truncate("f", 2))
	n, err := f.Read(b)
	report(out, fmt.Sprint(n), err)
	check(os.WriteFile("f", []byte("abcdefgh"), 0o644))
	n, err = f.Read(b)
	report(out, fmt.Sprintf("%q", b[:n]), err)
}

func sparseFile(out io.Writer) {
	f := must(os.Create("f"))
	defer f.Close()
	must(f.WriteAt([]byte("end"), 100<<20))
	info := must(f.Stat())
	taken := info.Sys().(*syscall.Stat_t).Blocks * 512
	fmt.Fprintln(out, info.Size(), "takes less:", taken < info.Size())
	b := make([]byte, 5)
	must(f.ReadAt(b, 50<<20))
	fmt.Fprintln(out, b)
	must(f.ReadAt(b[:4], 100<<20-1))
	fmt.Fprintf(out, "%q\n", b[:4])
}

func holes(out io.Writer) {
	f := must(os.Create("f"))
	defer f.Close()
	must(f.WriteAt(make([]byte, 1<<20), 4<<20))
	for _, from := range []int64{0, 4<<20 + 5} {
		n, err := f.Seek(from, unix.SEEK_DATA)
		report(out, fmt.Sprint("data ", from, n), err)
		n, err = f.Seek(from, unix.SEEK_HOLE)
		report(out, fmt.Sprint("hole ", from, n), err)
	}
	_, err := f.Seek(100<<20, unix.SEEK_DATA)
	report(out, "behind the end", err)
}

func sharedOffset(out io.Writer) {
	check(os.WriteFile("f", []byte("0123456789"), 0o644))
	f := must(os.Open("f"))
	fd, err := unix.Dup(int(f.Fd()))
	report(out, "dup", err)
	g := os.NewFile(uintptr(fd), "copy")
	b := make([]byte, 4)
	must(f.Read(b))
	must(g.Read(b))
	fmt.Fprintf(out, "%q %s\n", b, g.Name())
	report(out, "close", f.Close())
	n, err := g.Read(b)
	report(out, fmt.Sprintf("%q", b[:n]), err)
	report(out, "close", g.Close())
}

func fileSizeLimit(out io.Writer) {
	f := must(os.Create("f"))
	defer f.Close()
	_, err := f.WriteAt([]byte("x"), 1<<63-1)
	report(out, "at the end of all numbers", err)
	_, err = f.ReadAt(make([]byte, 1), 1<<63-1)
	report(out, "read there", err)
	fmt.Fprintln(out, must(f.Stat()).Size())
}

// allocate reserves space, as etcd does for its log.
func allocate(out io.Writer) {
	f := must(os.Create("f"))
	defer f.Close()
	must(f.WriteString("abc"))
	err := unix.Fallocate(int(f.Fd()), unix.FALLOC_FL_KEEP_SIZE, 0, 1<<20)
	report(out, "keep the size", err)
	fmt.Fprintln(out, must(f.Stat()).Size())
	report(out, "grow", unix.Fallocate(int(f.Fd()), 0, 0, 10_000))
	fmt.Fprintln(out, must(f.Stat()).Size())
	report(out, "nothing", unix.Fallocate(int(f.Fd()), 0, 0, 0))
	report(out, "negative", unix.Fallocate(int(f.Fd()), 0, -1, 10))
	r := must(os.Open("f"))
	defer r.Close()
	report(out, "read only", unix.Fallocate(int(r.Fd()), 0, 0, 100))
	fmt.Fprintf(out, "%q\n", must(os.ReadFile("f"))[:5])
}

func punchHole(out io.Writer) {
	check(os.WriteFile("f", []byte("0123456789"), 0o644))
	f := must(os.OpenFile("f", os.O_RDWR, 0))
	defer f.Close()
	const mode = unix.FALLOC_FL_PUNCH_HOLE
	report(out, "punch", unix.Fallocate(int(f.Fd()), mode|unix.FALLOC_FL_KEEP_SIZE, 2, 3))
	fmt.Fprintf(out, "%q\n", must(os.ReadFile("f")))
	report(out, "without keeping the size", unix.Fallocate(int(f.Fd()), mode, 2, 3))
}

func vectors(out io.Writer) {
	f := must(os.Create("f"))
	defer f.Close()
	n, err := unix.Writev(int(f.Fd()), [][]byte{[]byte("ab"), nil, []byte("cde")})
	report(out, fmt.Sprint("writev ", n), err)
	n, err = unix.Pwritev(int(f.Fd()), [][]byte{[]byte("X"), []byte("Y")}, 1)
	report(out, fmt.Sprint("pwritev ", n), err)
	a, b := make([]byte, 2), make([]byte, 10)
	n, err = unix.Preadv(int(f.Fd()), [][]byte{a, b}, 0)
	report(out, fmt.Sprintf("preadv %d %q %q", n, a, b[:max(0, n-2)]), err)
	n, err = unix.Readv(int(f.Fd()), [][]byte{a})
	report(out, fmt.Sprint("readv ", n), err)
}

func directCalls(out io.Writer) {
	fd, err := syscall.Open("f", syscall.O_CREAT|syscall.O_RDWR|syscall.O_CLOEXEC, 0o644)
	report(out, "open", err)
	n, err := syscall.Write(fd, []byte("hello"))
	report(out, fmt.Sprint("write ", n), err)
	position, err := syscall.Seek(fd, 1, io.SeekStart)
	report(out, fmt.Sprint("seek ", position), err)
	b := make([]byte, 10)
	n, err = syscall.Read(fd, b)
	report(out, fmt.Sprintf("read %q", b[:n]), err)
	n, err = syscall.Pread(fd, b, 3)
	report(out, fmt.Sprintf("pread %q", b[:n]), err)
	var s syscall.Stat_t
	report(out, fmt.Sprint("fstat ", syscall.Fstat(fd, &s) == nil, s.Size), nil)
	report(out, "close", syscall.Close(fd))
	report(out, "close", syscall.Close(fd))
	_, err = syscall.Read(fd, b)
	report(out, "read", err)
	_, err = syscall.Open("missing", syscall.O_RDONLY, 0)
	report(out, "open", err)
	fmt.Fprintln(out, errors.Is(err, os.ErrNotExist))
}

func copyRange(out io.Writer) {
	check(os.WriteFile("a", []byte("0123456789"), 0o644))
	a, b := must(os.Open("a")), must(os.Create("b"))
	defer a.Close()
	defer b.Close()
	from := int64(2)
	n, err := unix.CopyFileRange(int(a.Fd()), &from, int(b.Fd()), nil, 5, 0)
	report(out, fmt.Sprint(n, from), err)
	n, err = unix.CopyFileRange(int(a.Fd()), nil, int(b.Fd()), nil, 100, 0)
	report(out, fmt.Sprint(n), err)
	fmt.Fprintf(out, "%q\n", must(os.ReadFile("b")))
}

func appendWithReads(out io.Writer) {
	f := must(os.OpenFile("f", os.O_CREATE|os.O_APPEND|os.O_RDWR, 0o644))
	defer f.Close()
	must(f.WriteString("abcdef"))
	must(f.Seek(1, io.SeekStart))
	b := make([]byte, 2)
	must(f.Read(b))
	must(f.WriteString("gh"))
	rest, err := io.ReadAll(f)
	report(out, fmt.Sprintf("%q %q", b, rest), err)
}

// numberGivenAway uses an os.File whose descriptor leads to another file by now.
func numberGivenAway(out io.Writer) {
	a, b := must(os.Create("a")), must(os.Create("b"))
	must(a.WriteString("first"))
	check(syscall.Dup3(int(b.Fd()), int(a.Fd()), 0))
	must(a.WriteString("second"))
	must(a.WriteAt([]byte("S"), 0))
	check(a.Sync())
	read := make([]byte, 3)
	must(a.ReadAt(read, 1))
	n, err := a.Read(read[:1])
	report(out, fmt.Sprintf("%q %d", read, n), err)
	check(errors.Join(a.Close(), b.Close()))
	fmt.Fprintf(out, "%q %q\n", must(os.ReadFile("a")), must(os.ReadFile("b")))
}

func vectorsAtOffsets(out io.Writer) {
	f := must(os.Create("a"))
	n, err := unix.Pwritev(int(f.Fd()), [][]byte{[]byte("ab"), []byte("cde")}, 3)
	report(out, fmt.Sprint(n), err)
	n, err = unix.Pwritev2(int(f.Fd()), [][]byte{[]byte("XY")}, -1, 0)
	report(out, fmt.Sprint(n), err)
	b1, b2 := make([]byte, 3), make([]byte, 10)
	n, err = unix.Preadv2(int(f.Fd()), [][]byte{b1, b2}, 0, 0)
	report(out, fmt.Sprintf("%d %q %q", n, b1, b2), err)
	n, err = unix.Preadv2(int(f.Fd()), [][]byte{b1, b2}, 0, unix.RWF_NOWAIT)
	fmt.Fprintln(out, n > 0 || err != nil)
}
