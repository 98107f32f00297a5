//go:build linux

package system

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
	"syscall"
	"time"
)

var files = []program{
	writeAndReadBack, openFlags, exclusiveCreation, missingFile, readAtAndWriteAt, readAtTheEnd,
	closedFile, wrongDirection, badNames, foldersAreNoFiles, fileInfo, sameFile, modTimes,
	deadlineOfFile, scanLines, readFromAndWriteTo, syncFile, emptyReadsAndWrites, handleOfFolder,
	bigFile, nonblockingOpen,
}

func writeAndReadBack(out io.Writer) {
	report(out, "write", os.WriteFile("a", []byte("hello"), 0o644))
	report(out, "write less", os.WriteFile("a", []byte("bye"), 0o600))
	data, err := os.ReadFile("a")
	report(out, "read", err)
	info := must(os.Stat("a"))
	fmt.Fprintf(out, "%q %v %d\n", data, info.Mode(), info.Size())
}

func openFlags(out io.Writer) {
	check(os.WriteFile("a", []byte("0123456789"), 0o644))
	for _, c := range []struct {
		name string
		flag int
	}{
		{"read", os.O_RDONLY}, {"write", os.O_WRONLY}, {"both", os.O_RDWR},
		{"append", os.O_WRONLY | os.O_APPEND}, {"create", os.O_RDWR | os.O_CREATE},
		{"sync", os.O_RDWR | os.O_SYNC}, {"truncate", os.O_RDWR | os.O_TRUNC},
	} {
		f, err := os.OpenFile("a", c.flag, 0)
		report(out, c.name, err)
		n, err := f.Write([]byte("xy"))
		report(out, fmt.Sprintf("%s: write %d", c.name, n), err)
		f.Close()
		fmt.Fprintf(out, "%s: %q\n", c.name, must(os.ReadFile("a")))
	}
}

func exclusiveCreation(out io.Writer) {
	f, err := os.OpenFile("lock", os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o644)
	report(out, "first", err)
	f.Close()
	_, err = os.OpenFile("lock", os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o644)
	report(out, "second", err)
	fmt.Fprintln(out, os.IsExist(err), errors.Is(err, fs.ErrExist))
	check(os.Remove("lock"))
	_, err = os.OpenFile("lock", os.O_CREATE|os.O_EXCL, 0o644)
	report(out, "third", err)
}

func missingFile(out io.Writer) {
	_, err := os.Open("no/such/file")
	report(out, "open", err)
	_, err = os.Create("no/such/file")
	report(out, "create", err)
	_, err = os.Stat("nothing")
	report(out, "stat", err)
	fmt.Fprintln(out, os.IsNotExist(err), errors.Is(err, fs.ErrNotExist), errors.Is(err,
		syscall.ENOENT))
	_, err = os.ReadFile("nothing")
	report(out, "read", err)
	report(out, "truncate", os.Truncate("nothing", 3))
	report(out, "times", os.Chtimes("nothing", time.Unix(1, 0), time.Unix(1, 0)))
	report(out, "mode", os.Chmod("nothing", 0o600))
}

func readAtAndWriteAt(out io.Writer) {
	f := must(os.Create("a"))
	defer f.Close()
	n, err := f.WriteAt([]byte("world"), 10)
	report(out, fmt.Sprint("write at 10: ", n), err)
	n, err = f.WriteAt([]byte("hello"), 0)
	report(out, fmt.Sprint("write at 0: ", n), err)
	b := make([]byte, 20)
	n, err = f.ReadAt(b, 3)
	report(out, fmt.Sprintf("read at 3: %q", b[:n]), err)
	n, err = f.ReadAt(b[:2], 13)
	report(out, fmt.Sprintf("read at 13: %q", b[:n]), err)
	n, err = f.ReadAt(b, 100)
	report(out, fmt.Sprintf("read at 100: %q", b[:n]), err)
	n, err = f.ReadAt(b, -1)
	report(out, fmt.Sprintf("read at -1: %q", b[:n]), err)
	n, err = f.WriteAt(b, -1)
	report(out, fmt.Sprintf("write at -1: %d", n), err)
	position, err := f.Seek(0, io.SeekCurrent)
	report(out, fmt.Sprint("position: ", position), err)
}

func readAtTheEnd(out io.Writer) {
	check(os.WriteFile("a", []byte("abc"), 0o644))
	f := must(os.Open("a"))
	defer f.Close()
	b := make([]byte, 5)
	for range 3 {
		n, err := f.Read(b)
		report(out, fmt.Sprintf("read %q", b[:n]), err)
	}
	// The file grows, and the reader finds what is new, as tail -f does.
	w := must(os.OpenFile("a", os.O_APPEND|os.O_WRONLY, 0))
	must(w.WriteString("def"))
	check(w.Close())
	n, err := f.Read(b)
	report(out, fmt.Sprintf("read %q", b[:n]), err)
	_, err = io.ReadFull(f, b)
	report(out, "full", err)
}

func closedFile(out io.Writer) {
	f := must(os.Create("a"))
	report(out, "close", f.Close())
	report(out, "close again", f.Close())
	_, err := f.Write([]byte("x"))
	report(out, "write", err)
	_, err = f.Read(make([]byte, 1))
	report(out, "read", err)
	_, err = f.ReadAt(make([]byte, 1), 0)
	report(out, "read at", err)
	_, err = f.Seek(0, io.SeekStart)
	report(out, "seek", err)
	_, err = f.Stat()
	report(out, "stat", err)
	report(out, "sync", f.Sync())
	report(out, "truncate", f.Truncate(0))
	report(out, "chmod", f.Chmod(0o600))
	_, err = f.ReadDir(1)
	report(out, "read folder", err)
	report(out, "deadline", f.SetDeadline(time.Time{}))
	fmt.Fprintln(out, f.Name(), f.Fd() == ^uintptr(0), errors.Is(err, fs.ErrClosed))
}

func wrongDirection(out io.Writer) {
	check(os.WriteFile("a", []byte("abc"), 0o644))
	r := must(os.Open("a"))
	defer r.Close()
	_, err := r.Write([]byte("x"))
	report(out, "write", err)
	_, err = r.WriteAt([]byte("x"), 0)
	report(out, "write at", err)
	report(out, "truncate", r.Truncate(0))
	report(out, "sync", r.Sync())
	w := must(os.OpenFile("a", os.O_WRONLY, 0))
	defer w.Close()
	_, err = w.Read(make([]byte, 1))
	report(out, "read", err)
	_, err = w.ReadAt(make([]byte, 1), 0)
	report(out, "read at", err)
	_, err = io.ReadAll(w)
	report(out, "read all", err)
}

func badNames(out io.Writer) {
	check(os.WriteFile("a", nil, 0o644))
	for _, name := range []string{"", "a\x00b", "a/", "a/b", "/", ".", "..", "./a", "a/.", "a/../a",
		"//a//",
		strings.Repeat("n", 255), strings.Repeat("n", 256), strings.Repeat("n/", 2100) + "n"} {
		_, err := os.Stat(name)
		if len(name) > 20 {
			err = errors.Unwrap(err)
			name = fmt.Sprint(len(name), " bytes")
		}
		report(out, fmt.Sprintf("stat %q", name), err)
	}
	_, err := os.Create("a/")
	report(out, "create a/", err)
	_, err = os.Create("b/")
	report(out, "create b/", err)
	_, err = os.Create("name with spaces, ümläuts and 日本")
	report(out, "create", err)
	fmt.Fprintln(out, must(os.ReadDir("."))[1].Name())
}

func foldersAreNoFiles(out io.Writer) {
	check(os.Mkdir("d", 0o755))
	_, err := os.ReadFile("d")
	report(out, "read file", err)
	report(out, "write file", os.WriteFile("d", nil, 0o644))
	_, err = os.OpenFile("d", os.O_RDWR, 0)
	report(out, "open for both", err)
	_, err = os.OpenFile("d", os.O_RDONLY|os.O_CREATE, 0o644)
	report(out, "create", err)
	report(out, "truncate", os.Truncate("d", 0))
	f := must(os.Open("d"))
	defer f.Close()
	_, err = f.Read(make([]byte, 10))
	report(out, "read", err)
	_, err = f.ReadAt(make([]byte, 10), 0)
	report(out, "read at", err)
	_, err = f.Write([]byte("x"))
	report(out, "write", err)
	report(out, "sync", f.Sync())
}

func fileInfo(out io.Writer) {
	began := time.Now().Add(-time.Second)
	check(os.WriteFile("a", make([]byte, 1234), 0o640))
	info := must(os.Stat("a"))
	fmt.Fprintln(out, info.Name(), info.Size(), info.Mode(), info.IsDir(), info.Mode().IsRegular())
	fmt.Fprintln(out, "of now:", info.ModTime().After(began) && !info.ModTime().After(time.Now()))
	s := info.Sys().(*syscall.Stat_t)
	fmt.Fprintln(out, s.Nlink, s.Size, s.Uid == uint32(os.Geteuid()), s.Ino != 0, s.Dev != 0)
	fmt.Fprintf(out, "%o %t\n", s.Mode, s.Blksize > 0)
	f := must(os.Open("./a"))
	defer f.Close()
	fmt.Fprintln(out, f.Name(), must(f.Stat()).Name())
	root := must(os.Stat("/"))
	fmt.Fprintln(out, root.Name(), root.IsDir())
	fmt.Fprintln(out, fs.FormatFileInfo(must(os.Stat("a")))[:16])
}

func sameFile(out io.Writer) {
	check(os.WriteFile("a", nil, 0o644))
	check(os.WriteFile("b", nil, 0o644))
	check(os.Link("a", "c"))
	a, b, c := must(os.Stat("a")), must(os.Stat("b")), must(os.Stat("c"))
	fmt.Fprintln(out, os.SameFile(a, b), os.SameFile(a, c), os.SameFile(a, must(os.Stat("./a"))))
	f := must(os.Open("a"))
	defer f.Close()
	check(os.Rename("b", "a"))
	fmt.Fprintln(out, "after a rotation:", os.SameFile(must(f.Stat()), must(os.Stat("a"))))
}

func modTimes(out io.Writer) {
	check(os.WriteFile("a", nil, 0o644))
	report(out, "set", os.Chtimes("a", time.Unix(1e9, 0), time.Unix(1234567890, 123456789)))
	fmt.Fprintln(out, must(os.Stat("a")).ModTime().UTC().Format(time.RFC3339Nano))
	report(out, "only one", os.Chtimes("a", time.Unix(5, 0), time.Time{}))
	fmt.Fprintln(out, must(os.Stat("a")).ModTime().Unix())
	s := must(os.Stat("a")).Sys().(*syscall.Stat_t)
	fmt.Fprintln(out, "read at", s.Atim.Sec)
	check(os.WriteFile("a", []byte("x"), 0o644))
	fmt.Fprintln(out, "a write changes it:", must(os.Stat("a")).ModTime().Unix() != 1234567890)
	check(os.Chtimes("a", time.Unix(7, 0), time.Unix(7, 0)))
	must(os.ReadFile("a"))
	check(os.Chmod("a", 0o600))
	fmt.Fprintln(out, "reads and modes do not:", must(os.Stat("a")).ModTime().Unix())
}

func deadlineOfFile(out io.Writer) {
	f := must(os.Create("a"))
	defer f.Close()
	err := f.SetDeadline(time.Now().Add(time.Second))
	report(out, "deadline", err)
	fmt.Fprintln(out, errors.Is(err, os.ErrNoDeadline))
	report(out, "read deadline", f.SetReadDeadline(time.Time{}))
}

func scanLines(out io.Writer) {
	f := must(os.Create("a"))
	w := bufio.NewWriter(f)
	for i := range 2000 {
		fmt.Fprintf(w, "line %d\n", i)
	}
	must(w.WriteString("no newline"))
	check(w.Flush())
	check(f.Close())
	f = must(os.Open("a"))
	defer f.Close()
	var lines, length int
	var last string
	for s := bufio.NewScanner(f); s.Scan(); lines++ {
		last = s.Text()
		length += len(last)
	}
	fmt.Fprintln(out, lines, length, last)
	_, err := f.WriteString("x")
	report(out, "write", err)
}

func readFromAndWriteTo(out io.Writer) {
	check(os.WriteFile("a", bytes.Repeat([]byte("0123456789"), 10_000), 0o644))
	a, b := must(os.Open("a")), must(os.Create("b"))
	defer a.Close()
	defer b.Close()
	must(a.Seek(5, io.SeekStart))
	n, err := io.CopyN(b, a, 12)
	report(out, fmt.Sprint("some: ", n), err)
	n, err = io.Copy(b, a)
	report(out, fmt.Sprint("all: ", n), err)
	n, err = b.ReadFrom(strings.NewReader("the end"))
	report(out, fmt.Sprint("text: ", n), err)
	data := must(os.ReadFile("b"))
	fmt.Fprintf(out, "%d %q %q\n", len(data), data[:20], data[len(data)-10:])
	must(b.Seek(0, io.SeekStart))
	var buffer strings.Builder
	n, err = b.WriteTo(&buffer)
	report(out, fmt.Sprint("write to: ", n), err)
}

func syncFile(out io.Writer) {
	f := must(os.OpenFile("wal", os.O_CREATE|os.O_RDWR|os.O_APPEND, 0o600))
	must(f.WriteString("record"))
	report(out, "sync", f.Sync())
	report(out, "fdatasync", syscall.Fdatasync(int(f.Fd())))
	check(f.Close())
	d := must(os.Open("."))
	report(out, "sync of the folder", d.Sync())
	report(out, "close", d.Close())
	report(out, "fsync", syscall.Fsync(-1))
}

func emptyReadsAndWrites(out io.Writer) {
	f := must(os.Create("a"))
	defer f.Close()
	n, err := f.Write(nil)
	report(out, fmt.Sprint("write nothing ", n), err)
	n, err = f.Read(nil)
	report(out, fmt.Sprint("read nothing ", n), err)
	n, err = f.WriteAt(nil, 100)
	report(out, fmt.Sprint("write nothing at 100 ", n), err)
	fmt.Fprintln(out, must(f.Stat()).Size())
	data, err := os.ReadFile("a")
	report(out, fmt.Sprint(data != nil, len(data)), err)
}

func handleOfFolder(out io.Writer) {
	check(os.MkdirAll("d/e", 0o755))
	d := must(os.Open("d"))
	defer d.Close()
	report(out, "go there", d.Chdir())
	_, err := os.Stat("e")
	report(out, "stat", err)
	report(out, "mode", d.Chmod(0o700))
	fmt.Fprintln(out, must(os.Stat(".")).Mode(), must(d.Stat()).Name())
	_, err = d.Seek(0, io.SeekStart)
	report(out, "seek", err)
}

func bigFile(out io.Writer) {
	f := must(os.Create("a"))
	defer f.Close()
	block := make([]byte, 1<<20)
	for i := range 8 {
		for j := range block {
			block[j] = byte(i + j%251)
		}
		must(f.Write(block))
	}
	must(f.Seek(0, io.SeekStart))
	var sum, n int
	r := bufio.NewReaderSize(f, 10_000)
	for {
		b, err := r.ReadByte()
		if err != nil {
			report(out, "end", err)
			break
		}
		n++
		sum = (sum*31 + int(b)) % 1_000_003
	}
	fmt.Fprintln(out, n, sum)
}

func nonblockingOpen(out io.Writer) {
	f, err := os.OpenFile("a", os.O_CREATE|os.O_RDWR|syscall.O_NONBLOCK, 0o644)
	report(out, "open", err)
	defer f.Close()
	n, err := f.Write([]byte("abc"))
	report(out, fmt.Sprint("write ", n), err)
	_, err = f.Seek(1, io.SeekStart)
	report(out, "seek", err)
	report(out, "deadline", f.SetReadDeadline(time.Now().Add(time.Second)))
	data, err := io.ReadAll(f)
	report(out, fmt.Sprintf("read %q", data), err)
}
