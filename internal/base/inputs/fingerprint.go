package inputs

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"time"
)

// Except names what does not count for a fingerprint.
type Except struct {
	// Dirs are caches and scratch space, with everything below them.
	Dirs []string
	// Outputs are the stamps of files that Terrella has written. They count only where the set names them.
	Outputs []string
}

// Begin returns the time to pass to [Set.Fingerprint] for a run that starts now. It waits for one tick of the
// coarse clock from which the kernel takes the times of files, so that each later edit has a later time.
func Begin() time.Time {
	defer time.Sleep(20 * time.Millisecond)
	return time.Now()
}

// maxFiles bounds a fingerprint to about a second.
const maxFiles = 200_000

// Fingerprint returns a text that changes whenever an input does. Right after a run, pass the time at which it
// began. An input that has changed since is an error, because nobody knows which state the run has seen. To compare
// the fingerprint later, pass the zero time.
func (s *Set) Fingerprint(began time.Time, except Except) (string, error) {
	v := survey{Except: except, began: began, sum: sha256.New(), walked: make(map[string]bool)}
	for _, dir := range s.Trees {
		v.tree(dir)
	}
	for _, name := range s.Opened {
		v.named(name, filepath.Clean(name) != filepath.Clean(os.TempDir())) // to remove a file opens its directory
	}
	for _, name := range s.Seen {
		v.named(name, false)
	}
	for _, c := range s.Commands {
		v.command(c)
	}
	return fmt.Sprintf("%x", v.sum.Sum(nil)), v.err
}

// A survey is a fingerprint in the making.
type survey struct {
	Except
	began  time.Time
	sum    hash.Hash
	walked map[string]bool // directories, by their names without links
	files  int
	err    error
}

// aboutTheProcess are the directories whose files differ for each process that looks.
var aboutTheProcess = []string{"/proc", "/sys", "/dev"}

func (v *survey) skips(name string) bool {
	within := func(dir string) bool { return Within(name, dir) }
	return v.err != nil || slices.ContainsFunc(v.Dirs, within) || slices.ContainsFunc(aboutTheProcess, within)
}

// Within reports whether a name is a directory, or lies below it.
func Within(name, dir string) bool {
	rest, ok := strings.CutPrefix(name, dir)
	return ok && dir != "" && (rest == "" || os.IsPathSeparator(rest[0]))
}

// named adds a file that the set names, and the files in it if it is a directory that was opened.
func (v *survey) named(name string, opened bool) {
	if v.skips(filepath.Clean(name)) {
		return
	}
	if info := v.file(name, nil); info != nil && info.IsDir() {
		fmt.Fprintln(v.sum, name, info.Mode())
		if opened {
			v.list(name, info, func(dir string) { fmt.Fprintln(v.sum, dir) })
		}
	}
}

// tree adds the files below a directory. Directories themselves don't count, so that an output may get a new one.
func (v *survey) tree(dir string) {
	if v.skips(dir) || filepath.Base(dir) == ".git" {
		return
	}
	info, err := os.Stat(dir)
	real, realErr := filepath.EvalSymlinks(dir)
	if errors.Join(err, realErr) != nil {
		fmt.Fprintln(v.sum, dir, "is missing")
	} else if !v.walked[real] {
		v.walked[real] = true
		v.list(dir, info, v.tree)
	}
}

// list adds the files of a directory, and calls below for each directory in it.
func (v *survey) list(dir string, info fs.FileInfo, below func(dir string)) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		fmt.Fprintln(v.sum, err)
	}
	for _, e := range entries {
		name := dir + string(filepath.Separator) + e.Name()
		if info := v.file(name, v.Outputs); info != nil && info.IsDir() {
			below(name)
		}
	}
	v.check(dir, info) // only this tells of a file that was removed during the run
}

// file adds a file unless it is a directory or one of some outputs. It returns what a link leads to, or nil.
func (v *survey) file(name string, outputs []string) fs.FileInfo {
	if v.files++; v.files > maxFiles && v.err == nil {
		v.err = fmt.Errorf("there are more than %d inputs", maxFiles)
	}
	info, err := os.Lstat(name)
	if err == nil && info.Mode()&fs.ModeSymlink != 0 {
		v.check(name, info)
		fmt.Fprintln(v.sum, name, Stamp(info))
		info, err = os.Stat(name)
	}
	if err != nil {
		fmt.Fprintln(v.sum, err)
		return nil
	}
	if stamp := Stamp(info); !info.IsDir() && !slices.Contains(outputs, stamp) {
		v.check(name, info)
		fmt.Fprintln(v.sum, name, stamp)
	}
	return info
}

// command fails the survey if a command prints something else than it did.
func (v *survey) command(c Command) {
	if v.err == nil && !c.same() {
		v.err = fmt.Errorf("the output of %q has changed", c.Args)
	}
}

// check fails the survey if a file has changed since the run began.
func (v *survey) check(name string, info fs.FileInfo) {
	_, at := identity(info)
	if at.Nanosecond() == 0 { // some file systems round down to two seconds
		at = at.Add(2 * time.Second)
	}
	if v.err == nil && !v.began.IsZero() && at.After(v.began) {
		v.err = fmt.Errorf("%s has changed during the run", name)
	}
}

// Stamp returns a text that changes whenever a file does, even if its size and modification time are restored.
func Stamp(info fs.FileInfo) string {
	inode, changed := identity(info)
	return fmt.Sprintf("%x %x %x %x %x", inode, uint32(info.Mode()), info.Size(), info.ModTime().UnixNano(),
		changed.UnixNano())
}

// identity returns the inode of a file and the time of its last change, which no program can set back. Systems
// have different names for that field, and Windows has only the modification time.
func identity(info fs.FileInfo) (inode uint64, changed time.Time) {
	if s := reflect.Indirect(reflect.ValueOf(info.Sys())); s.Kind() == reflect.Struct {
		for _, name := range []string{"Ctim", "Ctimespec"} {
			if t := s.FieldByName(name); t.IsValid() {
				return s.FieldByName("Ino").Uint(), time.Unix(t.FieldByName("Sec").Int(), t.FieldByName("Nsec").Int())
			}
		}
	}
	return 0, info.ModTime()
}
