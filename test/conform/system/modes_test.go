//go:build linux

package system

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

var modes = []program{
	modesOfFiles, modesOfFolders, umask, changeModes, specialModes, refusedByMode, refusedFolder,
	accessCalls, owners, readOnlyFileKeepsHandle, executableBit,
}

func modesOfFiles(out io.Writer) {
	for _, mode := range []fs.FileMode{0o777, 0o666, 0o600, 0o444, 0} {
		name := fmt.Sprintf("f%o", mode)
		f := must(os.OpenFile(name, os.O_CREATE|os.O_RDWR, mode))
		_, err := f.WriteString("a new file can be written, whatever its mode")
		report(out, fmt.Sprint(mode, must(f.Stat()).Mode()), err)
		check(f.Close())
	}
}

func modesOfFolders(out io.Writer) {
	for _, mode := range []fs.FileMode{0o777, 0o700, 0o555, fs.ModeSticky | 0o777} {
		name := fmt.Sprintf("d%o", uint32(mode))
		check(os.Mkdir(name, mode))
		fmt.Fprintln(out, mode, must(os.Stat(name)).Mode())
	}
}

func umask(out io.Writer) {
	fmt.Fprintf(out, "%#o\n", syscall.Umask(0o077))
	check(os.WriteFile("f", nil, 0o666))
	check(os.MkdirAll("d/e", 0o777))
	fmt.Fprintln(out, must(os.Stat("f")).Mode(), must(os.Stat("d/e")).Mode())
	fmt.Fprintf(out, "%#o\n", syscall.Umask(0))
	check(os.WriteFile("g", nil, 0o666))
	check(os.Chmod("f", 0o666))
	fmt.Fprintln(out, must(os.Stat("f")).Mode(), must(os.Stat("g")).Mode())
	fmt.Fprintf(out, "%#o\n", syscall.Umask(0o7777))
	fmt.Fprintf(out, "%#o\n", syscall.Umask(0o022))
}

func changeModes(out io.Writer) {
	check(os.WriteFile("f", nil, 0o644))
	report(out, "by name", os.Chmod("f", 0o400))
	fmt.Fprintln(out, must(os.Stat("f")).Mode())
	f := must(os.Open("f"))
	defer f.Close()
	report(out, "by handle", f.Chmod(0o755))
	fmt.Fprintln(out, must(f.Stat()).Mode())
	report(out, "missing", os.Chmod("g", 0o644))
	report(out, "at", unix.Fchmodat(unix.AT_FDCWD, "f", 0o640, 0))
	fmt.Fprintln(out, must(os.Stat("f")).Mode().Perm())
}

func specialModes(out io.Writer) {
	check(os.WriteFile("f", nil, 0o755))
	for _, mode := range []fs.FileMode{fs.ModeSetuid, fs.ModeSetgid, fs.ModeSticky} {
		report(out, fmt.Sprint(mode), os.Chmod("f", mode|0o755))
		info := must(os.Stat("f"))
		fmt.Fprintf(out, "%v %o\n", info.Mode(), info.Sys().(*syscall.Stat_t).Mode)
	}
}

// refused says whether an error is what a process gets that isn't root: root may do anything.
func refused(err error) bool {
	return (os.Geteuid() != 0) == errors.Is(err, fs.ErrPermission)
}

func refusedByMode(out io.Writer) {
	check(os.WriteFile("secret", []byte("x"), 0o000))
	_, err := os.ReadFile("secret")
	fmt.Fprintln(out, "read:", refused(err))
	check(os.Chmod("secret", 0o444))
	_, err = os.ReadFile("secret")
	report(out, "read", err)
	_, err = os.OpenFile("secret", os.O_RDWR, 0)
	fmt.Fprintln(out, "write:", refused(err))
}

func refusedFolder(out io.Writer) {
	check(os.Mkdir("d", 0o755))
	check(os.WriteFile("d/f", nil, 0o644))
	check(os.Chmod("d", 0o500))
	fmt.Fprintln(out, "create:", refused(os.WriteFile("d/g", nil, 0o644)))
	fmt.Fprintln(out, "remove:", refused(os.Remove("d/f")))
	check(os.Chmod("d", 0o600))
	_, err := os.Stat("d/x/y")
	fmt.Fprintln(out, "look below:", os.Geteuid() == 0 || refused(err))
	check(os.Chmod("d", 0o700))
}

func accessCalls(out io.Writer) {
	check(os.WriteFile("f", nil, 0o644))
	for _, c := range []struct {
		name string
		mode uint32
	}{{"exists", unix.F_OK}, {"read", unix.R_OK}, {"write", unix.W_OK}, {"run", unix.X_OK}} {
		report(out, c.name, unix.Access("f", c.mode))
		report(out, c.name+" missing", unix.Access("g", c.mode))
	}
	report(out, "folder", unix.Access(".", unix.R_OK|unix.W_OK|unix.X_OK))
	report(out, "nonsense", unix.Access("f", 0o100))
}

func owners(out io.Writer) {
	check(os.WriteFile("f", nil, 0o644))
	report(out, "to myself", os.Chown("f", os.Getuid(), os.Getgid()))
	report(out, "to nobody in particular", os.Chown("f", -1, -1))
	s := must(os.Stat("f")).Sys().(*syscall.Stat_t)
	fmt.Fprintln(out, int(s.Uid) == os.Getuid(), int(s.Gid) == os.Getgid())
	report(out, "missing", os.Chown("g", os.Getuid(), -1))
	check(os.Symlink("g", "l"))
	report(out, "link", os.Lchown("l", os.Getuid(), -1))
	f := must(os.Open("f"))
	defer f.Close()
	report(out, "by handle", f.Chown(os.Getuid(), -1))
}

func readOnlyFileKeepsHandle(out io.Writer) {
	f := must(os.Create("f"))
	defer f.Close()
	check(os.Chmod("f", 0o400))
	_, err := f.WriteString("still open for writing")
	report(out, "write", err)
	fmt.Fprintln(out, must(f.Stat()).Size(), must(f.Stat()).Mode())
}

func executableBit(out io.Writer) {
	check(os.WriteFile("script", []byte("#!/bin/sh\n"), 0o644))
	report(out, "plain", unix.Access("script", unix.X_OK))
	check(os.Chmod("script", 0o755))
	report(out, "executable", unix.Access("script", unix.X_OK))
	fmt.Fprintln(out, must(os.Stat("script")).Mode()&0o111 != 0)
}
