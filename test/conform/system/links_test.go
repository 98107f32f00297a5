//go:build linux

package system

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

var links = []program{
	symlinks, danglingSymlinks, loopOfSymlinks, symlinkToFolder, symlinkErrors, replaceSymlink,
	hardLinks, hardLinkErrors, noFollow, currentAndPrevious, longTarget, removeThroughSymlink,
	linkOfOpenFile, linkOfRemovedFile,
}

func symlinks(out io.Writer) {
	check(os.WriteFile("target", []byte("content"), 0o600))
	report(out, "link", os.Symlink("target", "link"))
	name, err := os.Readlink("link")
	report(out, name, err)
	fmt.Fprintln(out, must(os.Lstat("link")).Mode(), must(os.Lstat("link")).Size())
	fmt.Fprintln(out, must(os.Stat("link")).Mode(), must(os.Stat("link")).Name())
	check(os.WriteFile("link", []byte("new"), 0o644))
	fmt.Fprintf(out, "%s\n", must(os.ReadFile("target")))
	check(os.Chmod("link", 0o644))
	fmt.Fprintln(out, must(os.Stat("target")).Mode())
}

func danglingSymlinks(out io.Writer) {
	check(os.Symlink("nothing", "link"))
	_, err := os.Stat("link")
	report(out, "stat", err)
	_, err = os.Lstat("link")
	report(out, "lstat", err)
	_, err = os.Open("link")
	report(out, "open", err)
	_, err = os.OpenFile("link", os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o644)
	report(out, "create a new one", err)
	report(out, "create through it", os.WriteFile("link", []byte("x"), 0o644))
	fmt.Fprintln(out, must(os.Lstat("nothing")).Size())
	check(os.Symlink("far/away", "other"))
	report(out, "no such folder", os.WriteFile("other", nil, 0o644))
}

func loopOfSymlinks(out io.Writer) {
	check(os.Symlink("b", "a"))
	check(os.Symlink("a", "b"))
	check(os.Symlink("self/x", "self"))
	_, err := os.Open("a")
	report(out, "open", err)
	_, err = os.Stat("self")
	report(out, "stat", err)
	_, err = filepath.EvalSymlinks("a")
	report(out, "eval", err)
	report(out, "remove", os.Remove("a"))
}

func symlinkToFolder(out io.Writer) {
	check(os.MkdirAll("d/e", 0o755))
	check(os.WriteFile("d/f", []byte("x"), 0o644))
	check(os.Symlink("d", "l"))
	check(os.Symlink("..", "d/e/up"))
	_, err := os.Stat("l/e/up/e/up/f")
	report(out, "through many", err)
	fmt.Fprintln(out, must(os.ReadDir("l")))
	_, err = os.Lstat("l/")
	report(out, "lstat with a slash", err)
	fmt.Fprintln(out, must(os.Lstat("l/")).IsDir(), must(os.Lstat("l")).IsDir())
	_, err = os.Stat("l/../d")
	report(out, "dots", err)
	report(out, "rmdir", syscall.Rmdir("l"))
	report(out, "mkdir", os.Mkdir("l", 0o755))
	report(out, "mkdir all", os.MkdirAll("l/g", 0o755))
}

func symlinkErrors(out io.Writer) {
	check(os.WriteFile("f", nil, 0o644))
	report(out, "exists", os.Symlink("x", "f"))
	report(out, "no folder", os.Symlink("x", "no/f"))
	report(out, "no target", os.Symlink("", "l"))
	report(out, "no name", os.Symlink("x", ""))
	_, err := os.Readlink("f")
	report(out, "read a file", err)
	_, err = os.Readlink("missing")
	report(out, "read nothing", err)
}

// replaceSymlink changes what "current" names in one step, as programs do that are updated.
func replaceSymlink(out io.Writer) {
	for _, v := range []string{"v1", "v2"} {
		check(os.Mkdir(v, 0o755))
		check(os.WriteFile(v+"/f", []byte(v), 0o644))
		check(os.Symlink(v, "next"))
		report(out, "rename", os.Rename("next", "current"))
		fmt.Fprintf(out, "%s %s\n", must(os.Readlink("current")), must(os.ReadFile("current/f")))
	}
	_, err := os.Lstat("next")
	report(out, "next", err)
}

func hardLinks(out io.Writer) {
	count := func() uint64 { return uint64(must(os.Stat("a")).Sys().(*syscall.Stat_t).Nlink) }
	check(os.WriteFile("a", []byte("one"), 0o644))
	report(out, "link", os.Link("a", "b"))
	fmt.Fprintln(out, count())
	check(os.WriteFile("b", []byte("two"), 0o644))
	fmt.Fprintf(out, "%s\n", must(os.ReadFile("a")))
	check(os.Remove("b"))
	fmt.Fprintln(out, count())
	check(os.Symlink("a", "s"))
	check(os.Link("s", "t"))
	fmt.Fprintln(out, "link to a symlink:", must(os.Lstat("t")).Mode()&os.ModeSymlink != 0)
}

func hardLinkErrors(out io.Writer) {
	check(os.WriteFile("a", nil, 0o644))
	check(os.WriteFile("b", nil, 0o644))
	check(os.Mkdir("d", 0o755))
	report(out, "exists", os.Link("a", "b"))
	report(out, "itself", os.Link("a", "a"))
	report(out, "missing", os.Link("x", "y"))
	report(out, "no folder", os.Link("a", "no/y"))
	report(out, "folder", os.Link("d", "e"))
}

func noFollow(out io.Writer) {
	check(os.WriteFile("f", nil, 0o644))
	check(os.Symlink("f", "l"))
	_, err := os.OpenFile("l", os.O_RDONLY|syscall.O_NOFOLLOW, 0)
	report(out, "link", err)
	f, err := os.OpenFile("f", os.O_RDONLY|syscall.O_NOFOLLOW, 0)
	report(out, "file", err)
	f.Close()
	_, err = os.OpenFile("f", os.O_RDONLY|syscall.O_DIRECTORY, 0)
	report(out, "file as a folder", err)
	fd, err := unix.Open("l", unix.O_PATH|unix.O_NOFOLLOW, 0)
	report(out, "path", err)
	var s unix.Stat_t
	check(unix.Fstat(fd, &s))
	fmt.Fprintln(out, s.Mode&unix.S_IFMT == unix.S_IFLNK)
	_, err = unix.Read(fd, make([]byte, 1))
	report(out, "read", err)
	report(out, "close", unix.Close(fd))
}

// currentAndPrevious keeps the last log under another name, as log packages do.
func currentAndPrevious(out io.Writer) {
	for i := range 3 {
		if err := os.Rename("log", "log.1"); err != nil {
			report(out, "first", err)
		}
		check(os.WriteFile("log", fmt.Append(nil, i), 0o644))
	}
	fmt.Fprintf(out, "%s %s\n", must(os.ReadFile("log")), must(os.ReadFile("log.1")))
}

func longTarget(out io.Writer) {
	target := strings.Repeat("d/", 1000) + "f"
	report(out, "link", os.Symlink(target, "l"))
	fmt.Fprintln(out, must(os.Readlink("l")) == target, must(os.Lstat("l")).Size())
	b := make([]byte, 10)
	n, err := unix.Readlink("l", b)
	report(out, fmt.Sprintf("%q", b[:n]), err)
	_, err = os.Stat("l")
	report(out, "stat", err)
}

func removeThroughSymlink(out io.Writer) {
	check(os.MkdirAll("d/e", 0o755))
	check(os.WriteFile("d/e/f", nil, 0o644))
	check(os.Symlink("d", "l"))
	report(out, "below", os.Remove("l/e/f"))
	report(out, "link", os.RemoveAll("l"))
	fmt.Fprintln(out, must(os.ReadDir("d")))
}

func linkOfOpenFile(out io.Writer) {
	f := must(os.OpenFile(".", unix.O_TMPFILE|os.O_RDWR, 0o600))
	must(f.WriteString("hidden until complete"))
	fmt.Fprintln(out, must(os.ReadDir(".")))
	path := fmt.Sprintf("/proc/self/fd/%d", f.Fd())
	report(out, "link", unix.Linkat(unix.AT_FDCWD, path, unix.AT_FDCWD, "f", unix.AT_SYMLINK_FOLLOW))
	check(f.Close())
	fmt.Fprintf(out, "%s\n", must(os.ReadFile("f")))
}

func linkOfRemovedFile(out io.Writer) {
	f := must(os.Create("a"))
	defer f.Close()
	check(os.Remove("a"))
	path := fmt.Sprintf("/proc/self/fd/%d", f.Fd())
	report(out, "link", unix.Linkat(unix.AT_FDCWD, path, unix.AT_FDCWD, "b", unix.AT_SYMLINK_FOLLOW))
	info := must(os.Lstat(path))
	fmt.Fprintln(out, info.Mode().Type(), must(f.Stat()).Sys().(*syscall.Stat_t).Nlink)
	err := os.Symlink(strings.Repeat("d", 4096), "l")
	fmt.Fprintln(out, errors.Is(err, syscall.ENAMETOOLONG))
}
