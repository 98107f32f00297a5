//go:build linux

package system

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/terrella-go/terrella/sim"
)

var mappings = []program{
	mapToRead, mapToWrite, mapPrivately, mapNothing, mapErrors, mapOutlivesHandle, twoMappings,
	mapBehindEnd, growMapping, faultOnMapping, mapPartOfFile, mapRemovedFile, protectMapping,
	memoryFile, mapLargeFile, moveMapping,
}

const page = 4096

func mapToRead(out io.Writer) {
	check(os.WriteFile("f", bytes.Repeat([]byte("0123456789abcdef"), 512), 0o644))
	f := must(os.OpenFile("f", os.O_RDWR, 0))
	defer f.Close()
	m, err := syscall.Mmap(int(f.Fd()), 0, 8192, syscall.PROT_READ, syscall.MAP_SHARED)
	report(out, fmt.Sprintf("%d %s", len(m), m[:16]), err)
	must(f.WriteAt([]byte("written"), 5000))
	fmt.Fprintf(out, "%s\n", m[4998:5010])
	report(out, "unmap", syscall.Munmap(m))
	report(out, "unmap again", syscall.Munmap(m))
}

func mapToWrite(out io.Writer) {
	f := must(os.Create("f"))
	defer f.Close()
	check(f.Truncate(2 * page))
	m := must(unix.Mmap(int(f.Fd()), 0, 2*page, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED))
	copy(m[page-2:], "over the border")
	report(out, "sync", unix.Msync(m, unix.MS_SYNC))
	fmt.Fprintf(out, "%s\n", must(os.ReadFile("f"))[page-2:page+13])
	copy(m, "later")
	b := make([]byte, 5)
	must(f.ReadAt(b, 0))
	fmt.Fprintf(out, "%s\n", b)
	report(out, "lazily", unix.Msync(m[:page], unix.MS_ASYNC))
	report(out, "unmap", unix.Munmap(m))
	fmt.Fprintf(out, "%s\n", must(os.ReadFile("f"))[:5])
}

func mapPrivately(out io.Writer) {
	check(os.WriteFile("f", []byte("original"), 0o644))
	f := must(os.Open("f"))
	defer f.Close()
	m, err := unix.Mmap(int(f.Fd()), 0, 8, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE)
	report(out, "map", err)
	copy(m, "my own c")
	fmt.Fprintf(out, "%s %s\n", m, must(os.ReadFile("f")))
	check(unix.Munmap(m))
}

func mapNothing(out io.Writer) {
	const flags = unix.MAP_ANON | unix.MAP_PRIVATE
	m, err := unix.Mmap(-1, 0, 1<<20, unix.PROT_READ|unix.PROT_WRITE, flags)
	report(out, fmt.Sprint(len(m), cap(m)), err)
	m[1<<20-1] = 7
	fmt.Fprintln(out, m[0], m[1<<20-1])
	report(out, "advise", unix.Madvise(m, unix.MADV_DONTNEED))
	fmt.Fprintln(out, m[1<<20-1])
	report(out, "unmap", unix.Munmap(m))
}

func mapErrors(out io.Writer) {
	check(os.WriteFile("f", []byte("x"), 0o644))
	r, w := must(os.Open("f")), must(os.OpenFile("f", os.O_WRONLY, 0))
	defer r.Close()
	defer w.Close()
	const read, write = unix.PROT_READ, unix.PROT_WRITE
	try := func(name string, fd int, offset int64, length, protection, flags int) {
		m, err := unix.Mmap(fd, offset, length, protection, flags)
		report(out, name, err)
		if err == nil {
			check(unix.Munmap(m))
		}
	}
	try("nothing", int(r.Fd()), 0, 0, read, unix.MAP_SHARED)
	try("odd offset", int(r.Fd()), 1, 10, read, unix.MAP_SHARED)
	try("write a reader's", int(r.Fd()), 0, 10, read|write, unix.MAP_SHARED)
	try("read a writer's", int(w.Fd()), 0, 10, read, unix.MAP_SHARED)
	try("no file", -1, 0, 10, read, unix.MAP_SHARED)
	try("neither kind", int(r.Fd()), 0, 10, read, 0)
	d := must(os.Open("."))
	defer d.Close()
	try("folder", int(d.Fd()), 0, 10, read, unix.MAP_SHARED)
	pr, pw := must2(os.Pipe())
	defer pr.Close()
	defer pw.Close()
	try("pipe", int(pr.Fd()), 0, 10, read, unix.MAP_SHARED)
}

func mapOutlivesHandle(out io.Writer) {
	check(os.WriteFile("f", []byte("content"), 0o644))
	f := must(os.OpenFile("f", os.O_RDWR, 0))
	m := must(unix.Mmap(int(f.Fd()), 0, 7, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED))
	check(f.Close())
	fmt.Fprintf(out, "%s\n", m)
	copy(m, "CON")
	check(unix.Munmap(m))
	fmt.Fprintf(out, "%s\n", must(os.ReadFile("f")))
}

func twoMappings(out io.Writer) {
	f := must(os.Create("f"))
	defer f.Close()
	check(f.Truncate(page))
	a := must(unix.Mmap(int(f.Fd()), 0, page, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED))
	b := must(unix.Mmap(int(f.Fd()), 0, page, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED))
	a[0], b[1] = 'a', 'b'
	fmt.Fprintf(out, "%q %q\n", a[:2], b[:2])
	check(unix.Munmap(a))
	b[2] = 'c'
	check(unix.Munmap(b))
	fmt.Fprintf(out, "%q\n", must(os.ReadFile("f"))[:3])
}

func mapBehindEnd(out io.Writer) {
	check(os.WriteFile("f", []byte("short"), 0o644))
	f := must(os.OpenFile("f", os.O_RDWR, 0))
	defer f.Close()
	m := must(unix.Mmap(int(f.Fd()), 0, page, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED))
	fmt.Fprintf(out, "%q\n", m[3:8])
	m[page-1] = 'x'
	check(unix.Munmap(m))
	fmt.Fprintln(out, "the file stays as long:", must(f.Stat()).Size())
}

// growMapping does what databases do when their file grows.
func growMapping(out io.Writer) {
	f := must(os.Create("f"))
	defer f.Close()
	check(f.Truncate(page))
	m := must(unix.Mmap(int(f.Fd()), 0, page, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED))
	copy(m, "first")
	check(f.Truncate(4 * page))
	m, err := unix.Mremap(m, 4*page, unix.MREMAP_MAYMOVE)
	report(out, fmt.Sprint(len(m)), err)
	copy(m[3*page:], "last")
	report(out, "sync", unix.Msync(m, unix.MS_SYNC))
	data := must(os.ReadFile("f"))
	fmt.Fprintf(out, "%s %s\n", data[:5], data[3*page:3*page+4])
	report(out, "unmap", unix.Munmap(m))
}

func faultOnMapping(out io.Writer) {
	f := must(os.Create("f"))
	defer f.Close()
	check(f.Truncate(page))
	m := must(unix.Mmap(int(f.Fd()), 0, 2*page, unix.PROT_READ, unix.MAP_SHARED))
	read := func(i int) {
		defer func() {
			_, ok := recover().(interface{ Addr() uintptr })
			fmt.Fprintln(out, i, "faults:", ok)
		}()
		_ = m[i] + 1
		fmt.Fprintln(out, m[i])
	}
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	read(page - 1)
	read(page)
	check(f.Truncate(2 * page))
	read(page)
	check(f.Truncate(0))
	read(0)
	check(unix.Munmap(m))
}

func mapPartOfFile(out io.Writer) {
	check(os.WriteFile("f", append(make([]byte, page), "second page"...), 0o644))
	f := must(os.Open("f"))
	defer f.Close()
	m, err := unix.Mmap(int(f.Fd()), page, 11, unix.PROT_READ, unix.MAP_SHARED)
	report(out, string(m), err)
	check(unix.Munmap(m))
}

func mapRemovedFile(out io.Writer) {
	check(os.WriteFile("f", []byte("content"), 0o644))
	f := must(os.OpenFile("f", os.O_RDWR, 0))
	m := must(unix.Mmap(int(f.Fd()), 0, 7, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED))
	check(os.Remove("f"))
	check(f.Close())
	m[0] = 'C'
	check(os.WriteFile("f", []byte("another"), 0o644))
	fmt.Fprintf(out, "%s\n", m)
	report(out, "unmap", unix.Munmap(m))
	fmt.Fprintf(out, "%s\n", must(os.ReadFile("f")))
}

func protectMapping(out io.Writer) {
	check(os.WriteFile("f", make([]byte, page), 0o644))
	f := must(os.OpenFile("f", os.O_RDWR, 0))
	defer f.Close()
	m := must(unix.Mmap(int(f.Fd()), 0, page, unix.PROT_READ, unix.MAP_SHARED))
	report(out, "allow writes", unix.Mprotect(m, unix.PROT_READ|unix.PROT_WRITE))
	copy(m, "now")
	report(out, "forbid them", unix.Mprotect(m, unix.PROT_READ))
	fmt.Fprintf(out, "%s\n", must(os.ReadFile("f"))[:3])
	check(unix.Munmap(m))
}

func memoryFile(out io.Writer) {
	fd, err := unix.MemfdCreate("scratch", unix.MFD_CLOEXEC)
	report(out, "create", err)
	f := os.NewFile(uintptr(fd), "scratch")
	defer f.Close()
	must(f.WriteString("in memory"))
	data := make([]byte, 9)
	n, err := f.ReadAt(data, 0)
	report(out, string(data[:n]), err)
	m := must(unix.Mmap(fd, 0, 9, unix.PROT_READ, unix.MAP_SHARED))
	fmt.Fprintf(out, "%s\n", m)
	check(unix.Munmap(m))
}

// mapLargeFile does what databases do: they make a large file and map it before they write.
func mapLargeFile(out io.Writer) {
	const size = 2 << 30
	f := must(os.Create("log"))
	defer f.Close()
	check(f.Truncate(size))
	m := must(unix.Mmap(int(f.Fd()), 0, size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED))
	copy(m[1<<30:], "stored")
	m[size-1] = '!'
	must(f.WriteAt([]byte("written"), 5000))
	fmt.Fprintf(out, "%q %d\n", m[4999:5008], must(f.Stat()).Size())
	b := make([]byte, 10)
	for _, at := range []int64{1<<30 - 2, size - 10, 5000, 100000} {
		must(f.ReadAt(b, at))
		fmt.Fprintf(out, "%q\n", b)
	}
	check(unix.Msync(m, unix.MS_SYNC))
	check(unix.Munmap(m))
	check(f.Truncate(5003))
	fmt.Fprintln(out, len(must(os.ReadFile("log"))))
}

// moveMapping moves a mapping by the system call itself, as Badger does, and gives a part of it back.
func moveMapping(out io.Writer) {
	f := must(os.Create("f"))
	defer f.Close()
	check(f.Truncate(4 * page))
	m, second := move(f, 4*page)
	fmt.Fprintln(out, "second result:", second)
	copy(m[3*page:], "last")
	must(f.WriteAt([]byte("written"), page))
	fmt.Fprintf(out, "%s %s\n", m[page:page+7], must(os.ReadFile("f"))[3*page:3*page+4])
	_, _, errno := unix.Syscall(unix.SYS_MUNMAP, uintptr(unsafe.Pointer(&m[0])), 2*page, 0)
	fmt.Fprintln(out, "unmap half of it:", errno)
	copy(m[3*page:], "more")
	fmt.Fprintf(out, "%s\n", must(os.ReadFile("f"))[3*page:3*page+4])
	check(unix.Munmap(m))
}

// move maps the first page of a file, and moves that mapping to where there is room for more.
func move(f *os.File, size int) (m []byte, second uintptr) {
	old := must(unix.Mmap(int(f.Fd()), 0, page, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED))
	m = must(unix.Mmap(-1, 0, size, unix.PROT_NONE, unix.MAP_ANON|unix.MAP_PRIVATE))
	_, second, errno := unix.Syscall6(unix.SYS_MREMAP, uintptr(unsafe.Pointer(&old[0])), page, uintptr(size),
		unix.MREMAP_MAYMOVE|unix.MREMAP_FIXED, uintptr(unsafe.Pointer(&m[0])), 0)
	if errno != 0 {
		panic(errno)
	}
	return m, second
}

// TestMovedMappingIsSynced: what msync has brought to the disk is there after a power failure.
func TestMovedMappingIsSynced(t *testing.T) {
	sim.Config{Runs: 20}.Test(t, func(w *sim.World) {
		n := w.Node("a", func(_ context.Context, n *sim.Node) error {
			if n.Incarnation() > 0 {
				if b := must(os.ReadFile("f")); string(b[page:page+6]) != "stored" {
					w.Errorf("after the power failure there is %q", b[page:page+6])
				}
				return nil
			}
			f := must(os.Create("f"))
			check(f.Truncate(2 * page))
			check(f.Sync())
			check(must(os.Open(".")).Sync())
			m, _ := move(f, 2*page)
			copy(m[page:], "stored")
			return unix.Msync(m, unix.MS_SYNC)
		})
		w.Run(time.Second)
		n.Crash()
		n.Restart()
		w.Run(time.Second)
	})
}
