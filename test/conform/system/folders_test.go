//go:build linux

package system

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing/fstest"
	"time"
)

var folders = []program{
	makeFolders, makeAllFolders, readFolder, readFolderInPortions, removeFolders, removeAll,
	workingFolder, vanishedWorkingFolder, walk, walkAndSkip, walkMissing, globs, folderAsFS,
	copyFS, rewindFolder, manyEntries, entriesWhileRemoving, readDirOfFile, absolutePaths,
	rootKeepsInside, rootOperations, rootErrors, entryTypes, timesOfFolders,
}

func makeFolders(out io.Writer) {
	report(out, "mkdir", os.Mkdir("d", 0o755))
	report(out, "again", os.Mkdir("d", 0o755))
	report(out, "below nothing", os.Mkdir("x/y", 0o755))
	check(os.WriteFile("f", nil, 0o644))
	report(out, "over a file", os.Mkdir("f", 0o755))
	report(out, "below a file", os.Mkdir("f/d", 0o755))
	report(out, "slash", os.Mkdir("e/", 0o700))
	report(out, "root", os.Mkdir("/", 0o700))
	report(out, "dot", os.Mkdir(".", 0o700))
	info := must(os.Stat("e"))
	fmt.Fprintln(out, info.Name(), info.Mode(), info.IsDir())
}

func makeAllFolders(out io.Writer) {
	report(out, "three", os.MkdirAll("a/b/c", 0o750))
	report(out, "again", os.MkdirAll("a/b/c", 0o755))
	check(os.WriteFile("a/f", nil, 0o644))
	report(out, "over a file", os.MkdirAll("a/f", 0o755))
	report(out, "below a file", os.MkdirAll("a/f/g/h", 0o755))
	report(out, "nothing", os.MkdirAll("", 0o755))
	fmt.Fprintln(out, must(os.Stat("a/b")).Mode())
}

func readFolder(out io.Writer) {
	check(os.Mkdir("d", 0o755))
	for _, name := range []string{"z", "B", "a10", "a2", ".hidden", "ä"} {
		check(os.WriteFile("d/"+name, []byte(name), 0o644))
	}
	check(os.Mkdir("d/sub", 0o755))
	check(os.Symlink("z", "d/link"))
	entries, err := os.ReadDir("d")
	report(out, "read", err)
	for _, e := range entries {
		info := must(e.Info())
		fmt.Fprintln(out, e, e.Type(), e.IsDir(), info.Mode()&fs.ModeType)
	}
	_, err = os.ReadDir("missing")
	report(out, "missing", err)
}

func readFolderInPortions(out io.Writer) {
	for i := range 10 {
		check(os.WriteFile(fmt.Sprint("f", i), nil, 0o644))
	}
	d := must(os.Open("."))
	defer d.Close()
	seen := make(map[string]bool)
	for {
		names, err := d.Readdirnames(4)
		for _, name := range names {
			seen[name] = true
		}
		report(out, fmt.Sprint(len(names), " names"), err)
		if err != nil {
			break
		}
	}
	names, err := d.Readdirnames(-1)
	report(out, fmt.Sprint(len(names), " names"), err)
	fmt.Fprintln(out, len(seen))
}

func removeFolders(out io.Writer) {
	check(os.MkdirAll("a/b", 0o755))
	report(out, "not empty", os.Remove("a"))
	report(out, "empty", os.Remove("a/b"))
	report(out, "now empty", os.Remove("a"))
	report(out, "gone", os.Remove("a"))
	report(out, "rmdir gone", syscall.Rmdir("a"))
	check(os.WriteFile("f", nil, 0o644))
	report(out, "rmdir of a file", syscall.Rmdir("f"))
	check(os.Mkdir("d", 0o755))
	report(out, "unlink of a folder", syscall.Unlink("d"))
	report(out, "below a file", os.Remove("f/x"))
	report(out, "dot", syscall.Rmdir("."))
	report(out, "dots", syscall.Rmdir("d/.."))
}

func removeAll(out io.Writer) {
	check(os.MkdirAll("a/b/c/d", 0o755))
	for i := range 30 {
		check(os.WriteFile(fmt.Sprintf("a/b/f%d", i), []byte("x"), 0o444))
	}
	check(os.WriteFile("kept", nil, 0o644))
	check(os.Symlink("../../kept", "a/b/link"))
	report(out, "all", os.RemoveAll("a"))
	_, err := os.Stat("a")
	report(out, "stat", err)
	_, err = os.Stat("kept")
	report(out, "what a link named", err)
	report(out, "missing", os.RemoveAll("a"))
	report(out, "file", os.RemoveAll("kept"))
	report(out, "nothing", os.RemoveAll(""))
	report(out, "dot", os.RemoveAll("x/."))
}

func workingFolder(out io.Writer) {
	before := must(os.Getwd())
	check(os.MkdirAll("a/b", 0o755))
	report(out, "change", os.Chdir("a"))
	after := must(os.Getwd())
	fmt.Fprintln(out, must(filepath.Rel(before, after)))
	check(os.WriteFile("here", []byte("x"), 0o644))
	_, err := os.Stat(filepath.Join(before, "a", "here"))
	report(out, "absolute", err)
	report(out, "missing", os.Chdir("nowhere"))
	report(out, "file", os.Chdir("here"))
	report(out, "up", os.Chdir("../.."))
	fmt.Fprintln(out, must(os.Getwd()) == filepath.Dir(before))
	report(out, "root", os.Chdir("/"))
	fmt.Fprintln(out, must(os.Getwd()), must(syscall.Getwd()))
}

func vanishedWorkingFolder(out io.Writer) {
	check(os.Mkdir("d", 0o755))
	check(os.Chdir("d"))
	report(out, "remove", os.Remove("../d"))
	_, err := syscall.Getwd()
	report(out, "where", err)
	_, err = os.Create("f")
	report(out, "create", err)
	entries, err := os.ReadDir(".")
	report(out, fmt.Sprint("read ", len(entries)), err)
	_, err = os.Stat(".")
	report(out, "stat", err)
	_, err = os.Stat("..")
	report(out, "above", err)
}

func tree() {
	check(os.MkdirAll("t/a/deep/er", 0o755))
	check(os.MkdirAll("t/b", 0o755))
	for _, name := range []string{"t/1", "t/a/2.txt", "t/a/deep/3.txt", "t/a/deep/er/4", "t/b/5.txt"} {
		check(os.WriteFile(name, []byte(name), 0o644))
	}
	check(os.Symlink("a", "t/link"))
}

func walk(out io.Writer) {
	tree()
	report(out, "walk", filepath.WalkDir("t", func(path string, d fs.DirEntry, err error) error {
		fmt.Fprintln(out, path, d.Type(), err)
		return nil
	}))
	var size int64
	report(out, "old walk", filepath.Walk("t", func(_ string, info fs.FileInfo, _ error) error {
		if info.Mode().IsRegular() {
			size += info.Size()
		}
		return nil
	}))
	fmt.Fprintln(out, size)
}

func walkAndSkip(out io.Writer) {
	tree()
	report(out, "skip one", filepath.WalkDir("t", func(path string, d fs.DirEntry, err error) error {
		fmt.Fprintln(out, path)
		if d.Name() == "deep" {
			return fs.SkipDir
		}
		return err
	}))
	report(out, "skip all", filepath.WalkDir("t", func(path string, d fs.DirEntry, err error) error {
		fmt.Fprintln(out, path)
		if strings.HasSuffix(path, ".txt") {
			return fs.SkipAll
		}
		return err
	}))
	report(out, "own error", filepath.WalkDir("t", func(string, fs.DirEntry, error) error {
		return errors.New("stop")
	}))
}

func walkMissing(out io.Writer) {
	err := filepath.WalkDir("nothing", func(path string, d fs.DirEntry, err error) error {
		report(out, fmt.Sprint(path, " ", d == nil), err)
		return err
	})
	report(out, "missing", err)
	tree()
	err = filepath.WalkDir("t", func(path string, d fs.DirEntry, err error) error {
		report(out, path, err)
		if path == "t/a" && err == nil {
			check(os.RemoveAll("t/a"))
		}
		return nil
	})
	report(out, "removed on the way", err)
}

func globs(out io.Writer) {
	tree()
	for _, pattern := range []string{"t/*", "t/*/*.txt", "t/[ab]", "none*", "t/?", "t/[", "*/link/*"} {
		names, err := filepath.Glob(pattern)
		report(out, fmt.Sprint(pattern, names), err)
	}
}

func folderAsFS(out io.Writer) {
	tree()
	check(os.Remove("t/link"))
	fsys := os.DirFS("t")
	report(out, "test", fstest.TestFS(fsys, "1", "a/2.txt", "a/deep/er/4", "b/5.txt"))
	data, err := fs.ReadFile(fsys, "b/5.txt")
	report(out, string(data), err)
	for _, name := range []string{"nothing", "../x", "/1", "a/", ""} {
		_, err = fs.Stat(fsys, name)
		report(out, name, err)
	}
	sub := must(fs.Sub(fsys, "a"))
	names, err := fs.Glob(sub, "*/*")
	report(out, fmt.Sprint(names), err)
	_, err = fs.ReadDir(sub, "2.txt")
	report(out, "folder", err)
}

func copyFS(out io.Writer) {
	tree()
	check(os.Remove("t/link"))
	report(out, "copy", os.CopyFS("copy", os.DirFS("t")))
	report(out, "again", os.CopyFS("copy", os.DirFS("t")))
	check(filepath.WalkDir("copy", func(path string, d fs.DirEntry, err error) error {
		info := must(d.Info())
		fmt.Fprintln(out, path, info.Mode())
		return err
	}))
}

func rewindFolder(out io.Writer) {
	check(os.WriteFile("a", nil, 0o644))
	d := must(os.Open("."))
	defer d.Close()
	fmt.Fprintln(out, must(d.Readdirnames(-1)))
	fmt.Fprintln(out, must(d.Readdirnames(-1)))
	check(os.WriteFile("b", nil, 0o644))
	check(os.Remove("a"))
	must(d.Seek(0, io.SeekStart))
	fmt.Fprintln(out, must(d.Readdirnames(-1)))
	must(d.Seek(0, io.SeekStart))
	infos, err := d.Readdir(0)
	report(out, fmt.Sprint(len(infos), infos[0].Name()), err)
}

func manyEntries(out io.Writer) {
	for i := range 1500 {
		check(os.WriteFile(fmt.Sprintf("a-file-with-a-long-name-%04d", i), nil, 0o600))
	}
	entries := must(os.ReadDir("."))
	fmt.Fprintln(out, len(entries), entries[0].Name(), entries[len(entries)-1].Name())
}

func entriesWhileRemoving(out io.Writer) {
	for i := range 300 {
		check(os.WriteFile(fmt.Sprintf("file-%03d", i), nil, 0o600))
	}
	d := must(os.Open("."))
	defer d.Close()
	var removed int
	for {
		entries, err := d.ReadDir(7)
		for _, e := range entries {
			check(os.Remove(e.Name()))
			removed++
		}
		if err == io.EOF {
			break
		}
		check(err)
	}
	fmt.Fprintln(out, removed, len(must(os.ReadDir("."))))
}

func readDirOfFile(out io.Writer) {
	check(os.WriteFile("f", nil, 0o644))
	_, err := os.ReadDir("f")
	report(out, "read", err)
	f := must(os.Open("f"))
	defer f.Close()
	_, err = f.Readdirnames(-1)
	report(out, "names", err)
	report(out, "go there", f.Chdir())
	_, err = os.ReadDir("f/g")
	report(out, "below", err)
}

func absolutePaths(out io.Writer) {
	check(os.MkdirAll("a/b", 0o755))
	check(os.Symlink("a/b", "l"))
	here := must(filepath.EvalSymlinks(must(os.Getwd())))
	fmt.Fprintln(out, must(filepath.Rel(here, must(filepath.Abs("x/../y")))))
	fmt.Fprintln(out, must(filepath.EvalSymlinks("l/..")))
	fmt.Fprintln(out, must(filepath.Rel(here, must(filepath.EvalSymlinks(filepath.Join(here, "l"))))))
	_, err := filepath.EvalSymlinks("missing/x")
	report(out, "missing", err)
}

func rootKeepsInside(out io.Writer) {
	check(os.MkdirAll("r/sub", 0o755))
	check(os.WriteFile("secret", []byte("s"), 0o644))
	check(os.WriteFile("r/f", []byte("f"), 0o644))
	check(os.Symlink("../secret", "r/out"))
	check(os.Symlink("/etc/passwd", "r/absolute"))
	check(os.Symlink("../f", "r/sub/in"))
	root := must(os.OpenRoot("r"))
	defer root.Close()
	for _, name := range []string{"f", "sub/../f", "../secret", "out", "absolute", "sub/in", "/f",
		"missing"} {
		f, err := root.Open(name)
		report(out, name, err)
		if err == nil {
			f.Close()
		}
	}
	_, err := root.Create("out")
	report(out, "create out", err)
	report(out, "remove out", root.Remove("out"))
	fmt.Fprintf(out, "%s\n", must(os.ReadFile("secret")))
}

func rootOperations(out io.Writer) {
	check(os.Mkdir("r", 0o755))
	root := must(os.OpenRoot("r"))
	report(out, "folder", root.Mkdir("d", 0o750))
	f, err := root.Create("d/f")
	report(out, "create", err)
	must(f.WriteString("text"))
	fmt.Fprintln(out, f.Name())
	check(f.Close())
	info, err := root.Stat("d/f")
	report(out, fmt.Sprint(info.Name(), info.Size()), err)
	sub, err := root.OpenRoot("d")
	report(out, "root below", err)
	check(os.Rename("r", "moved"))
	data, err := fs.ReadFile(sub.FS(), "f")
	report(out, string(data), err)
	report(out, "remove", sub.Remove("f"))
	report(out, "close", sub.Close())
	report(out, "remove", root.Remove("d"))
	report(out, "close", root.Close())
	_, err = root.Open("x")
	report(out, "closed", err)
}

func rootErrors(out io.Writer) {
	_, err := os.OpenRoot("missing")
	report(out, "missing", err)
	check(os.WriteFile("f", nil, 0o644))
	_, err = os.OpenRoot("f")
	report(out, "file", err)
	check(os.MkdirAll("r/d/e", 0o755))
	root := must(os.OpenRoot("r"))
	defer root.Close()
	report(out, "not empty", root.Remove("d"))
	report(out, "exists", root.Mkdir("d", 0o755))
	_, err = root.OpenFile("d", os.O_RDWR, 0)
	report(out, "write a folder", err)
	_, err = os.OpenInRoot("r", "../f")
	report(out, "above", err)
}

func entryTypes(out io.Writer) {
	check(os.WriteFile("file", nil, 0o644))
	check(os.Mkdir("folder", 0o755))
	check(os.Symlink("nowhere", "symlink"))
	check(syscall.Mkfifo("pipe", 0o600))
	for _, e := range must(os.ReadDir(".")) {
		fmt.Fprintln(out, e.Name(), e.Type(), must(e.Info()).Mode())
	}
}

func timesOfFolders(out io.Writer) {
	check(os.Mkdir("d", 0o755))
	check(os.Mkdir("d/sub", 0o755))
	check(os.WriteFile("x", nil, 0o644))
	old := time.Unix(1e9, 5)
	step := func(what string, g func() error) {
		check(os.Chtimes("d", old, old))
		err := g()
		s := stat("d")
		fmt.Fprintln(out, what, s.Mtim.Nano() != old.UnixNano(), s.Nlink, err)
	}
	step("create", func() error { return os.WriteFile("d/a", nil, 0o644) })
	step("write", func() error { return os.WriteFile("d/a", []byte("x"), 0o644) })
	step("chmod", func() error { return os.Chmod("d/a", 0o600) })
	step("failed remove", func() error { return os.Remove("d/b") })
	step("rename in", func() error { return os.Rename("x", "d/x") })
	step("rename within", func() error { return os.Rename("d/x", "d/y") })
	step("rename over", func() error { return os.Rename("d/y", "d/a") })
	step("rename same", func() error { return os.Rename("d/a", "d/a") })
	step("link", func() error { return os.Link("d/a", "d/b") })
	step("rename hard links", func() error { return os.Rename("d/a", "d/b") })
	step("remove", func() error { return os.Remove("d/b") })
	step("mkdir", func() error { return os.Mkdir("d/s", 0o755) })
	step("mkdir in sub", func() error { return os.Mkdir("d/s/t", 0o755) })
	step("rename dir out", func() error { return os.Rename("d/s", "s") })
	step("symlink", func() error { return os.Symlink("q", "d/l") })
}
