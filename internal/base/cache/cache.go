// Package cache keeps what takes long to make in the user's cache directory: toolchains, compilers,
// test binaries and recorded runs. The cache has a size limit. What was used least recently goes first,
// and nothing goes while a process uses it.
//
// An entry is a directory KIND/NAME. Its mark is the file used/KIND+NAME: the time of the mark says
// when the entry was last used, and each process that uses the entry holds a shared lock on the mark.
package cache

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"
)

// An Entry is a directory of the cache that this process uses. The directory need not exist yet.
type Entry struct {
	Dir  string
	root string
}

// Root returns Terrella's part of the user's cache directory. It need not exist.
func Root() (string, error) {
	dir, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("%w; set HOME or XDG_CACHE_HOME", err)
	}
	return filepath.Join(dir, "terrella"), nil
}

// Use returns an entry, which stays in the cache until this process ends or calls Release.
func Use(kind, name string) (Entry, error) {
	if _, err := Limit(); err != nil {
		return Entry{}, err
	}
	root, err := Root()
	if err != nil {
		return Entry{}, err
	}
	e := Entry{Dir: filepath.Join(root, kind, name), root: root}
	for _, dir := range []string{root, filepath.Dir(e.Dir)} {
		if err := makePrivate(dir); err != nil {
			return Entry{}, err
		}
	}
	e.hold()
	if swept, err := os.Stat(filepath.Join(root, marksDir, sweptFile)); err != nil || time.Since(swept.ModTime()) > day {
		Trim()
	}
	return e, nil
}

// UseProgram is Use for the entry that the program of this process lies in, if there is one.
func UseProgram() {
	root, err := Root()
	self, selfErr := os.Executable()
	if err != nil || selfErr != nil {
		return
	}
	if dir := filepath.Dir(self); sameFile(filepath.Dir(filepath.Dir(dir)), root) {
		Entry{Dir: filepath.Join(root, filepath.Base(filepath.Dir(dir)), filepath.Base(dir)), root: root}.hold()
	}
}

// Holds reports whether a file lies in the cache.
func Holds(name string) bool {
	root, err := Root()
	for ; err == nil && name != filepath.Dir(name); name = filepath.Dir(name) {
		if sameFile(name, root) {
			return true
		}
	}
	return false
}

func sameFile(a, b string) bool {
	one, err := os.Stat(a)
	other, otherErr := os.Stat(b)
	return err == nil && otherErr == nil && os.SameFile(one, other)
}

// makePrivate makes a directory. Programs in it are run, so what others can write to is thrown away
// and made anew.
func makePrivate(dir string) error {
	if info, err := os.Stat(dir); err == nil && !Private(info) {
		_ = os.RemoveAll(dir)
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("%w; make the cache writable, or set XDG_CACHE_HOME to a directory that is", err)
	}
	if info, err := os.Stat(dir); err != nil || !Private(info) {
		return fmt.Errorf("other users can write to %s, which holds programs that are run; "+
			"set XDG_CACHE_HOME to a directory of your own", dir)
	}
	return nil
}

// unfinished stands in the names of the directories of Temp.
const unfinished = ".new-"

// Temp makes a directory that belongs to the entry and lies beside it. The caller fills it, renames
// it or a part of it to the entry, and calls Trim.
func (e Entry) Temp() (string, error) {
	return os.MkdirTemp(filepath.Dir(e.Dir), filepath.Base(e.Dir)+unfinished)
}

// RemoveUnfinished removes the directories of Temp that killed processes have left. The caller holds a lock that keeps
// other processes from making the entry meanwhile.
func (e Entry) RemoveUnfinished() {
	beside, _ := os.ReadDir(filepath.Dir(e.Dir))
	for _, f := range beside {
		if strings.HasPrefix(f.Name(), filepath.Base(e.Dir)+unfinished) {
			_ = os.RemoveAll(filepath.Join(filepath.Dir(e.Dir), f.Name()))
		}
	}
}

// Put replaces the entry with some files that only this user can read.
func (e Entry) Put(files map[string][]byte) error {
	temp, err := e.Temp()
	if err != nil {
		return err
	}
	defer os.RemoveAll(temp)
	for name, data := range files {
		if err := os.WriteFile(filepath.Join(temp, name), data, 0o600); err != nil {
			return err
		}
	}
	if err := os.RemoveAll(e.Dir); err != nil {
		return err
	}
	return os.Rename(temp, e.Dir)
}

// marksDir holds the marks of all entries, and sweptFile, whose time is that of the last Trim.
const (
	marksDir  = "used"
	sweptFile = "swept"
)

func (e Entry) mark() string {
	return filepath.Join(e.root, marksDir, filepath.Base(filepath.Dir(e.Dir))+"+"+filepath.Base(e.Dir))
}

// entryOf returns the entry of a mark in marksDir.
func entryOf(root, mark string) (Entry, bool) {
	kind, name, ok := strings.Cut(mark, "+")
	return Entry{Dir: filepath.Join(root, kind, name), root: root}, ok
}

// held has the open marks of the entries that this process uses.
var held struct {
	sync.Mutex
	marks map[Entry]*os.File
}

// hold takes the entry's lock and notes the time. A cache that can't be written still serves.
func (e Entry) hold() {
	held.Lock()
	defer held.Unlock()
	if f := held.marks[e]; f == nil || !isAt(f, e.mark()) {
		_ = f.Close() // somebody has removed the whole cache
		_ = os.MkdirAll(filepath.Dir(e.mark()), 0o755)
		f, err := share(e.mark())
		if err != nil {
			return
		}
		if held.marks == nil {
			held.marks = make(map[Entry]*os.File)
		}
		held.marks[e] = f
	}
	now := time.Now()
	_ = os.Chtimes(e.mark(), now, now)
}

// Release says that this process does not use the entry any more.
func (e Entry) Release() {
	held.Lock()
	defer held.Unlock()
	_ = held.marks[e].Close()
	delete(held.marks, e)
}

// isAt reports whether an open file still has a name.
func isAt(f *os.File, name string) bool {
	open, err := f.Stat()
	there, thereErr := os.Stat(name)
	return err == nil && thereErr == nil && os.SameFile(open, there)
}
