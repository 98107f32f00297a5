//go:build linux

package system

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

var pipes = []program{
	pipe, pipeWithoutReader, pipeWithoutWriter, pipeDeadline, pipeClosedWhileReading, fullPipe,
	pipeCapacity, pipeFlags, pipeOperations, namedPipe, namedPipeWithoutReader, socketPair,
	pipeOfLines, pipeHandles, packetsOfSocketPair,
}

func pipe(out io.Writer) {
	r, w, err := os.Pipe()
	report(out, "pipe", err)
	fmt.Fprintln(out, r.Name(), w.Name(), must(r.Stat()).Mode(), must(w.Stat()).Size())
	must(w.WriteString("hello"))
	must(w.WriteString(" you"))
	b := make([]byte, 7)
	n, err := r.Read(b)
	report(out, fmt.Sprintf("%q", b[:n]), err)
	check(w.Close())
	rest, err := io.ReadAll(r)
	report(out, fmt.Sprintf("%q", rest), err)
	report(out, "close", r.Close())
}

func pipeWithoutReader(out io.Writer) {
	r, w := must2(os.Pipe())
	defer w.Close()
	check(r.Close())
	_, err := w.WriteString("x")
	report(out, "write", err)
	fmt.Fprintln(out, errors.Is(err, syscall.EPIPE), errors.Is(err, os.ErrClosed))
}

func pipeWithoutWriter(out io.Writer) {
	r, w := must2(os.Pipe())
	defer r.Close()
	check(w.Close())
	for range 2 {
		n, err := r.Read(make([]byte, 1))
		report(out, fmt.Sprint(n), err)
	}
	_, err := r.Write([]byte("x"))
	report(out, "write to the reader", err)
}

func pipeDeadline(out io.Writer) {
	r, w := must2(os.Pipe())
	defer r.Close()
	defer w.Close()
	check(r.SetReadDeadline(time.Now().Add(20 * time.Millisecond)))
	_, err := r.Read(make([]byte, 1))
	report(out, "read", err)
	fmt.Fprintln(out, os.IsTimeout(err), errors.Is(err, os.ErrDeadlineExceeded))
	must(w.WriteString("x"))
	_, err = r.Read(make([]byte, 1))
	report(out, "still over", err)
	check(r.SetDeadline(time.Time{}))
	n, err := r.Read(make([]byte, 1))
	report(out, fmt.Sprint(n), err)
}

func pipeClosedWhileReading(out io.Writer) {
	r, w := must2(os.Pipe())
	defer w.Close()
	got := make(chan error)
	go func() {
		_, err := r.Read(make([]byte, 1))
		got <- err
	}()
	time.Sleep(30 * time.Millisecond)
	report(out, "close", r.Close())
	report(out, "read", <-got)
}

func fullPipe(out io.Writer) {
	r, w := must2(os.Pipe())
	defer r.Close()
	defer w.Close()
	check(w.SetWriteDeadline(time.Now().Add(50 * time.Millisecond)))
	n, err := w.Write(make([]byte, 100_000))
	report(out, fmt.Sprint(n), err)
	written := make(chan error)
	check(w.SetWriteDeadline(time.Time{}))
	go func() {
		_, err := w.Write(make([]byte, 100_000))
		written <- errors.Join(err, w.Close())
	}()
	m, err := io.Copy(io.Discard, r)
	report(out, fmt.Sprint(m), err)
	report(out, "written", <-written)
}

func pipeCapacity(out io.Writer) {
	r, w := must2(os.Pipe())
	defer r.Close()
	defer w.Close()
	size, err := unix.FcntlInt(w.Fd(), unix.F_GETPIPE_SZ, 0)
	report(out, fmt.Sprint(size), err)
	size, err = unix.FcntlInt(w.Fd(), unix.F_SETPIPE_SZ, 5000)
	report(out, fmt.Sprint(size), err)
	must(w.Write(make([]byte, 123)))
	waiting, err := unix.IoctlGetInt(int(r.Fd()), unix.TIOCINQ)
	report(out, fmt.Sprint(waiting), err)
}

func pipeFlags(out io.Writer) {
	var p [2]int
	report(out, "pipe", unix.Pipe2(p[:], unix.O_NONBLOCK|unix.O_CLOEXEC))
	defer unix.Close(p[1])
	_, err := unix.Read(p[0], make([]byte, 1))
	report(out, "read", err)
	var n int
	for err = nil; err == nil; n++ {
		_, err = unix.Write(p[1], make([]byte, 4096))
	}
	report(out, fmt.Sprint("write ", n), err)
	flags := must(unix.FcntlInt(uintptr(p[0]), unix.F_GETFL, 0))
	fmt.Fprintln(out, flags&unix.O_NONBLOCK != 0, flags&unix.O_ACCMODE == unix.O_RDONLY)
	fmt.Fprintln(out, must(unix.FcntlInt(uintptr(p[0]), unix.F_GETFD, 0)) == unix.FD_CLOEXEC)
	check(unix.Close(p[0]))
	_, err = unix.Write(p[1], []byte("x"))
	report(out, "write", err)
	report(out, "nonsense", unix.Pipe2(p[:], 12345))
}

func pipeOperations(out io.Writer) {
	r, w := must2(os.Pipe())
	defer r.Close()
	defer w.Close()
	_, err := r.Seek(0, io.SeekStart)
	report(out, "seek", err)
	_, err = r.ReadAt(make([]byte, 1), 0)
	report(out, "read at", err)
	_, err = w.WriteAt([]byte("x"), 0)
	report(out, "write at", err)
	report(out, "truncate", w.Truncate(0))
	report(out, "sync", w.Sync())
	report(out, "chdir", r.Chdir())
	_, err = r.ReadDir(0)
	report(out, "read folder", err)
}

func namedPipe(out io.Writer) {
	report(out, "make", unix.Mkfifo("p", 0o600))
	report(out, "again", unix.Mkfifo("p", 0o600))
	fmt.Fprintln(out, must(os.Stat("p")).Mode())
	written := make(chan error)
	go func() { written <- os.WriteFile("p", []byte("through a name"), 0) }()
	data, err := os.ReadFile("p")
	report(out, string(data), err)
	report(out, "written", <-written)
	report(out, "remove", os.Remove("p"))
}

func namedPipeWithoutReader(out io.Writer) {
	check(unix.Mkfifo("p", 0o600))
	_, err := os.OpenFile("p", os.O_WRONLY|unix.O_NONBLOCK, 0)
	report(out, "write", err)
	r, err := os.OpenFile("p", os.O_RDONLY|unix.O_NONBLOCK, 0)
	report(out, "read", err)
	defer r.Close()
	n, err := r.Read(make([]byte, 1))
	report(out, fmt.Sprint(n), err)
	w := must(os.OpenFile("p", os.O_WRONLY|unix.O_NONBLOCK, 0))
	must(w.WriteString("x"))
	check(w.Close())
	data, err := io.ReadAll(r)
	report(out, string(data), err)
}

func socketPair(out io.Writer) {
	p, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	report(out, "pair", err)
	a, b := os.NewFile(uintptr(p[0]), "a"), os.NewFile(uintptr(p[1]), "b")
	must(a.WriteString("ping"))
	buffer := make([]byte, 10)
	n := must(b.Read(buffer))
	must(b.WriteString("pong"))
	m := must(a.Read(buffer[n:]))
	fmt.Fprintf(out, "%s %s\n", buffer[:n+m], must(a.Stat()).Mode())
	report(out, "half", unix.Shutdown(p[0], unix.SHUT_WR))
	_, err = b.Read(buffer)
	report(out, "read", err)
	report(out, "close", b.Close())
	_, err = a.Read(buffer)
	report(out, "read", err)
	report(out, "close", a.Close())
}

func pipeOfLines(out io.Writer) {
	r, w := must2(os.Pipe())
	go func() {
		defer w.Close()
		for i := range 1000 {
			fmt.Fprintf(w, "line %d\n", i)
		}
	}()
	s := bufio.NewScanner(r)
	var lines int
	for s.Scan() {
		lines++
	}
	report(out, fmt.Sprint(lines, " ", s.Text()), s.Err())
	check(r.Close())
}

func pipeHandles(out io.Writer) {
	r, w := must2(os.Pipe())
	defer r.Close()
	defer w.Close()
	fd := must(unix.FcntlInt(w.Fd(), unix.F_DUPFD_CLOEXEC, 100))
	fmt.Fprintln(out, fd >= 100)
	check(unix.Dup3(int(w.Fd()), fd+1, 0))
	report(out, "onto itself", unix.Dup3(fd, fd, 0))
	must(unix.Write(fd+1, []byte("x")))
	check(unix.Close(fd))
	check(w.Close())
	b := make([]byte, 5)
	n, err := r.Read(b)
	report(out, string(b[:n]), err)
	check(unix.Close(fd + 1))
	_, err = r.Read(b)
	report(out, "all closed", err)
	_, err = unix.Dup(fd)
	report(out, "dup", err)
}

func packetsOfSocketPair(out io.Writer) {
	p := must(unix.Socketpair(unix.AF_UNIX, unix.SOCK_SEQPACKET|unix.SOCK_NONBLOCK, 0))
	must(unix.Write(p[0], []byte("one")))
	must(unix.Write(p[0], []byte("two")))
	b := make([]byte, 2)
	for range 3 {
		n, err := unix.Read(p[1], b)
		report(out, fmt.Sprintf("%q", b[:max(n, 0)]), err)
	}
	check(unix.Close(p[0]))
	n, err := unix.Read(p[1], b)
	report(out, fmt.Sprint(n), err)
	check(unix.Close(p[1]))
}
