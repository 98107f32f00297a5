//go:build linux

package system

import (
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

var renames = []program{
	renameFiles, renameOverFolders, renameFolders, renameIntoItself, renameErrors, renameFlags,
	removeOpenFile, replaceOpenFile, atomicWrite, temporaryFiles, temporaryFolders,
	temporaryFolderOfEnvironment, temporaryPatterns, renameLinksOfOneFile, removeErrors,
	slashesAtTheEnd, dots, renameByLinks,
}

func renameFiles(out io.Writer) {
	check(os.WriteFile("a", []byte("a"), 0o600))
	check(os.WriteFile("b", []byte("b"), 0o644))
	report(out, "over another", os.Rename("a", "b"))
	fmt.Fprintf(out, "%s %v\n", must(os.ReadFile("b")), must(os.Stat("b")).Mode())
	report(out, "gone", os.Rename("a", "c"))
	report(out, "itself", os.Rename("b", "b"))
	check(os.Mkdir("d", 0o755))
	report(out, "into a folder", os.Rename("b", "d/b"))
	fmt.Fprintln(out, must(os.ReadDir(".")), must(os.ReadDir("d")))
}

func renameOverFolders(out io.Writer) {
	check(os.WriteFile("f", nil, 0o644))
	check(os.MkdirAll("full/x", 0o755))
	check(os.Mkdir("empty", 0o755))
	report(out, "file over a folder", os.Rename("f", "empty"))
	report(out, "file over a folder, by the call", syscall.Rename("f", "empty"))
	report(out, "folder over a file", os.Rename("empty", "f"))
	report(out, "folder over a full one", os.Rename("empty", "full"))
	report(out, "folder over an empty one", os.Rename("full", "empty"))
	report(out, "folder over an empty one, by the call", syscall.Rename("full", "empty"))
	fmt.Fprintln(out, must(os.ReadDir(".")), must(filepath.Glob("*/*")))
}

func renameFolders(out io.Writer) {
	check(os.MkdirAll("a/b", 0o755))
	check(os.WriteFile("a/b/f", []byte("x"), 0o644))
	f := must(os.Open("a/b/f"))
	defer f.Close()
	report(out, "rename", os.Rename("a", "z"))
	_, err := os.Stat("a/b/f")
	report(out, "old", err)
	_, err = os.Stat("z/b/f")
	report(out, "new", err)
	fmt.Fprintf(out, "%s %s\n", must(io.ReadAll(f)), f.Name())
	report(out, "up", os.Rename("z/b", "b"))
	fmt.Fprintln(out, must(os.ReadDir(".")))
}

func renameIntoItself(out io.Writer) {
	check(os.MkdirAll("a/b", 0o755))
	report(out, "below itself", os.Rename("a", "a/b/c"))
	report(out, "as its child", os.Rename("a", "a/x"))
	report(out, "over what it is in", os.Rename("a/b", "a"))
	report(out, "dot", syscall.Rename("a/.", "c"))
	check(os.WriteFile("f", nil, 0o644))
	report(out, "below a file", os.Rename("a", "f/x"))
}

func renameErrors(out io.Writer) {
	check(os.WriteFile("f", nil, 0o644))
	report(out, "to no folder", os.Rename("f", "no/f"))
	report(out, "to nothing", os.Rename("f", ""))
	report(out, "from nothing", os.Rename("", "f"))
	report(out, "with a slash", os.Rename("f", "g/"))
	report(out, "a long name", os.Rename("f", strings.Repeat("x", 256)))
	fmt.Fprintln(out, must(os.ReadDir(".")))
}

func renameFlags(out io.Writer) {
	check(os.WriteFile("a", []byte("a"), 0o644))
	check(os.WriteFile("b", []byte("b"), 0o644))
	rename := func(from, to string, flags uint) error {
		return unix.Renameat2(unix.AT_FDCWD, from, unix.AT_FDCWD, to, flags)
	}
	report(out, "only if new", rename("a", "b", unix.RENAME_NOREPLACE))
	report(out, "exchange", rename("a", "b", unix.RENAME_EXCHANGE))
	fmt.Fprintf(out, "%s%s\n", must(os.ReadFile("a")), must(os.ReadFile("b")))
	report(out, "new", rename("a", "c", unix.RENAME_NOREPLACE))
	report(out, "exchange with nothing", rename("b", "x", unix.RENAME_EXCHANGE))
	report(out, "both", rename("b", "c", unix.RENAME_EXCHANGE|unix.RENAME_NOREPLACE))
}

func removeOpenFile(out io.Writer) {
	f := must(os.Create("f"))
	must(f.WriteString("content"))
	report(out, "remove", os.Remove("f"))
	_, err := os.Stat("f")
	report(out, "stat", err)
	must(f.WriteString(" and more"))
	must(f.Seek(0, io.SeekStart))
	fmt.Fprintf(out, "%s\n", must(io.ReadAll(f)))
	fmt.Fprintln(out, must(f.Stat()).Sys().(*syscall.Stat_t).Nlink, must(f.Stat()).Size())
	check(os.WriteFile("f", []byte("new"), 0o644))
	report(out, "sync", f.Sync())
	report(out, "close", f.Close())
	fmt.Fprintf(out, "%s\n", must(os.ReadFile("f")))
}

func replaceOpenFile(out io.Writer) {
	check(os.WriteFile("f", []byte("old"), 0o644))
	f := must(os.Open("f"))
	defer f.Close()
	check(os.WriteFile("new", []byte("new"), 0o644))
	check(os.Rename("new", "f"))
	fmt.Fprintf(out, "%s %s\n", must(io.ReadAll(f)), must(os.ReadFile("f")))
}

// atomicWrite replaces a file so that a crash leaves the old or the new one.
func atomicWrite(out io.Writer) {
	check(os.WriteFile("config", []byte("old"), 0o640))
	f := must(os.CreateTemp(".", ".config-*.tmp"))
	must(f.WriteString("new"))
	report(out, "mode", f.Chmod(must(os.Stat("config")).Mode()))
	report(out, "sync", f.Sync())
	report(out, "close", f.Close())
	report(out, "rename", os.Rename(f.Name(), "config"))
	d := must(os.Open("."))
	report(out, "sync of the folder", d.Sync())
	check(d.Close())
	fmt.Fprintf(out, "%s %v\n", must(os.ReadFile("config")), must(os.ReadDir(".")))
}

func temporaryFiles(out io.Writer) {
	a, err := os.CreateTemp(".", "a-*.txt")
	report(out, "create", err)
	b := must(os.CreateTemp("", ""))
	defer os.Remove(b.Name())
	fmt.Fprintln(out, must(a.Stat()).Mode(), a.Name() != b.Name())
	name := filepath.Base(a.Name())
	fmt.Fprintln(out, strings.HasPrefix(name, "a-"), strings.HasSuffix(name, ".txt"), len(name) > 8)
	fmt.Fprintln(out, filepath.Dir(b.Name()) == os.TempDir())
	must(a.WriteString("x"))
	report(out, "close", a.Close())
	report(out, "remove", os.Remove(a.Name()))
}

func temporaryFolders(out io.Writer) {
	dir, err := os.MkdirTemp("", "work")
	report(out, "create", err)
	info := must(os.Stat(dir))
	fmt.Fprintln(out, info.Mode(), filepath.Dir(dir) == os.TempDir())
	check(os.WriteFile(filepath.Join(dir, "f"), nil, 0o644))
	report(out, "remove", os.RemoveAll(dir))
	_, err = os.Stat(dir)
	fmt.Fprintln(out, os.IsNotExist(err))
}

func temporaryFolderOfEnvironment(out io.Writer) {
	check(os.Unsetenv("TMPDIR"))
	fmt.Fprintln(out, os.TempDir())
	info, err := os.Stat(os.TempDir())
	report(out, fmt.Sprint(info.IsDir()), err)
	here := must(os.Getwd())
	check(os.Setenv("TMPDIR", here))
	f := must(os.CreateTemp("", "x"))
	defer f.Close()
	fmt.Fprintln(out, os.TempDir() == here, len(must(os.ReadDir("."))))
	check(os.Setenv("TMPDIR", here+"/missing"))
	_, err = os.CreateTemp("", "x")
	fmt.Fprintln(out, os.IsNotExist(err))
}

func temporaryPatterns(out io.Writer) {
	_, err := os.CreateTemp(".", "a/b")
	report(out, "separator", err)
	_, err = os.MkdirTemp(".", "a/b")
	report(out, "separator", err)
	_, err = os.CreateTemp("missing", "f")
	fmt.Fprintln(out, os.IsNotExist(err))
	f := must(os.CreateTemp(".", "two*stars*"))
	defer f.Close()
	fmt.Fprintln(out, strings.HasPrefix(filepath.Base(f.Name()), "two*stars"))
}

func renameLinksOfOneFile(out io.Writer) {
	check(os.WriteFile("a", []byte("x"), 0o644))
	check(os.Link("a", "b"))
	report(out, "rename", os.Rename("a", "b"))
	fmt.Fprintln(out, "both stay:", must(os.ReadDir(".")))
}

func removeErrors(out io.Writer) {
	report(out, "missing", os.Remove("x"))
	report(out, "empty", os.Remove(""))
	report(out, "no folder", os.Remove("x/y"))
	check(os.WriteFile("f", nil, 0o644))
	report(out, "slash", os.Remove("f/"))
	report(out, "unlinkat", unix.Unlinkat(unix.AT_FDCWD, "f", unix.AT_REMOVEDIR))
	err := os.Remove("x")
	fmt.Fprintln(out, err.(*fs.PathError).Op, err.(*fs.PathError).Path)
}

func slashesAtTheEnd(out io.Writer) {
	check(os.WriteFile("f", []byte("x"), 0o644))
	check(os.Mkdir("d", 0o755))
	check(os.Symlink("d", "ld"))
	check(os.Symlink("f", "lf"))
	check(os.Symlink("none", "ln"))
	_, err := os.Open("f/")
	report(out, "open f/", err)
	_, err = os.Open("f/.")
	report(out, "open f/.", err)
	_, err = os.Open("f/../f")
	report(out, "open f/../f", err)
	_, err = os.Create("new/")
	report(out, "create new/", err)
	_, err = os.OpenFile("d", os.O_CREATE, 0o644)
	report(out, "create d", err)
	_, err = os.OpenFile("d/", os.O_CREATE|os.O_RDWR, 0o644)
	report(out, "create d/", err)
	_, err = os.Create("ln/")
	report(out, "create ln/", err)
	_, err = os.Create("ln")
	report(out, "create ln", err)
	_, err = os.Stat("none")
	report(out, "stat none", err)
	i, err := os.Lstat("ld/")
	report(out, "lstat ld/", err)
	if err == nil {
		fmt.Fprintln(out, i.Mode(), i.Name())
	}
	_, err = os.Lstat("lf/")
	report(out, "lstat lf/", err)
	report(out, "rename f g/", os.Rename("f", "g/"))
	report(out, "rename f/ g", os.Rename("f/", "g"))
	report(out, "rename d e/", os.Rename("d", "e/"))
	report(out, "rename e/ d", os.Rename("e/", "d"))
	report(out, "rename ld/ x", os.Rename("ld/", "x"))
	report(out, "mkdir h/", os.Mkdir("h/", 0o755))
	report(out, "mkdir h/ again", os.Mkdir("h/", 0o755))
	report(out, "mkdir f/", os.Mkdir("f/", 0o755))
	report(out, "mkdir ln2", os.Mkdir("ln2/x/", 0o755))
	report(out, "remove f/", os.Remove("f/"))
	report(out, "unlink f/", syscall.Unlink("f/"))
	report(out, "rmdir ld/", syscall.Rmdir("ld/"))
	report(out, "rmdir ld", syscall.Rmdir("ld"))
	report(out, "unlink ld/", syscall.Unlink("ld/"))
	report(out, "rmdir h/", syscall.Rmdir("h/"))
	report(out, "link f/ k", os.Link("f/", "k"))
	report(out, "link f k/", os.Link("f", "k/"))
	report(out, "symlink f k/", os.Symlink("f", "k/"))
	report(out, "readlink ld/", func() error { _, err := os.Readlink("ld/"); return err }())
	report(out, "truncate f/", os.Truncate("f/", 0))
	report(out, "empty", func() error { _, err := os.Stat(""); return err }())
	report(out, "chmod empty", os.Chmod("", 0))
	report(out, "mkdir ln", os.Mkdir("lf", 0o755))
	es, _ := os.ReadDir(".")
	fmt.Fprintln(out, es)
}

func dots(out io.Writer) {
	check(os.MkdirAll("d/e", 0o755))
	for _, n := range []string{".", "..", "d/.", "d/..", "d/e/..", "/", "d/e/.", "./d"} {
		report(out, "remove "+n, os.Remove(n))
		report(out, "rmdir "+n, syscall.Rmdir(n))
		report(out, "unlink "+n, syscall.Unlink(n))
		report(out, "mkdir "+n, os.Mkdir(n, 0o755))
		report(out, "rename "+n, os.Rename(n, "x"))
		report(out, "rename to "+n, os.Rename("d", n))
		_, err := os.OpenFile(n, os.O_CREATE|os.O_EXCL, 0o644)
		report(out, "create "+n, err)
		_, err = os.OpenFile(n, os.O_WRONLY, 0o644)
		report(out, "write "+n, err)
		_, err = os.OpenFile(n, os.O_TRUNC, 0o644)
		report(out, "trunc "+n, err)
		report(out, "removeall "+n, func() error {
			if n == "/" || n == ".." || n == "d/.." {
				return nil
			}
			return os.RemoveAll(n)
		}())
		report(out, "mkdirall", os.MkdirAll("d/e", 0o755))
	}
}

func renameByLinks(out io.Writer) {
	check(os.MkdirAll("a/b", 0o755))
	report(out, "into itself", os.Rename("a", "a/b/c"))
	report(out, "onto parent", os.Rename("a/b", "a"))
	check(os.Symlink("a", "l"))
	report(out, "into itself by link", os.Rename("a", "l/c"))
	report(out, "same", os.Rename("a", "a"))
	report(out, "same by link", os.Rename("a/b", "l/b"))
	report(out, "dir over link", os.Rename("a", "l"))
	report(out, "link over dir", os.Rename("l", "a"))
	report(out, "syscall link over dir", syscall.Rename("l", "a/b"))
	report(out, "syscall dir over file", func() error { os.WriteFile("f", nil, 0o644); return syscall.Rename("a/b", "f") }())
}
