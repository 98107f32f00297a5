package cache

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/processes"
)

const (
	day = 24 * time.Hour
	// maxAge is how long an entry stays that nobody uses, even below the limit.
	maxAge = 30 * day
)

// UsedFile is a file in an entry that a shell script writes to say that it uses the entry.
const UsedFile = "used"

// SizeFile is a file in which an entry may state its size in bytes, so that Trim need not look at all its files.
const SizeFile = "entry-size"

// Trim removes the entries that were used least recently, until the cache is within its limit. It is
// called after an entry has grown. What can't be removed stays.
func Trim() {
	limit, err := Limit()
	switch root, rootErr := Root(); {
	case err != nil || rootErr != nil:
	case os.Getenv(LimitVariable) != "":
		_, _ = sweep(root, anyKind, limit)
	default:
		_, _ = sweep(root, func(kind string) bool { return kind != Images }, limit)
		_, _ = sweep(root, func(kind string) bool { return kind == Images }, defaultImageLimit)
	}
}

func anyKind(string) bool { return true }

// TrimKind is Trim, but first brings the entries of one kind within a limit of their own.
func TrimKind(kind string, limit int64) {
	if root, err := Root(); err == nil {
		_, _ = sweep(root, func(k string) bool { return k == kind }, limit)
	}
	Trim()
}

// A Swept says how many entries, and bytes in them, were removed and were left.
type Swept struct {
	Removed, Left           int
	RemovedBytes, LeftBytes int64
}

// Clean removes all entries that no process uses.
func Clean() (Swept, error) {
	root, err := Root()
	if err != nil {
		return Swept{}, err
	}
	return sweep(root, anyKind, -1)
}

// sweep brings the entries of some kinds within a limit.
func sweep(root string, counts func(kind string) bool, limit int64) (s Swept, err error) {
	all, err := list(root, counts)
	if err != nil || len(all) == 0 {
		return s, err
	}
	if err := os.MkdirAll(filepath.Join(root, marksDir), 0o755); err != nil {
		return s, err
	}
	_ = os.WriteFile(filepath.Join(root, marksDir, sweptFile), nil, 0o644)
	for _, e := range all {
		s.LeftBytes += e.size
	}
	slices.SortStableFunc(all, func(a, b *listed) int { return cmp.Or(a.worth()-b.worth(), a.used.Compare(b.used)) })
	for _, e := range all {
		due := s.LeftBytes > limit || time.Since(e.used) > maxAge
		removed := due && whileUnused(e.mark(), func() bool {
			if e.busy() {
				return false
			}
			failure := e.remove()
			err = errors.Join(err, failure)
			return failure == nil
		})
		switch {
		case e.paths == nil: // only a mark
		case removed:
			s.Removed, s.RemovedBytes, s.LeftBytes = s.Removed+1, s.RemovedBytes+e.size, s.LeftBytes-e.size
		default:
			s.Left++
		}
	}
	return s, err
}

// Answers is the kind of the entries with what a user has told terrella init, and Sweeps of those with the outcomes of
// worlds.
const Answers, Sweeps = "answers", "sweeps"

// worth is higher for an entry that goes only after others. No build makes answers again, and outcomes may have taken
// hours. Both are small.
func (e *listed) worth() int {
	switch filepath.Base(filepath.Dir(e.Dir)) {
	case Answers:
		return 2
	case Sweeps:
		return 1
	}
	return 0
}

// A listed is an entry with what belongs to it: its directory, its lock and what is unfinished.
type listed struct {
	Entry
	paths []string
	size  int64
	used  time.Time
}

// list returns the entries of some kinds, also those of other releases, which may have other kinds and no marks.
func list(root string, counts func(kind string) bool) ([]*listed, error) {
	kinds, err := os.ReadDir(root)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var all []*listed
	known := make(map[Entry]*listed)
	find := func(e Entry) *listed {
		if known[e] == nil {
			known[e] = &listed{Entry: e}
			known[e].usedAt(e.mark())
			all = append(all, known[e])
		}
		return known[e]
	}
	for _, kind := range kinds {
		if !kind.IsDir() || kind.Name() != marksDir && !counts(kind.Name()) {
			continue
		}
		dir := filepath.Join(root, kind.Name())
		files, _ := os.ReadDir(dir)
		for _, f := range files {
			if kind.Name() == marksDir {
				if e, ok := entryOf(root, f.Name()); ok && counts(filepath.Base(filepath.Dir(e.Dir))) {
					find(e)
				}
				continue
			}
			name, _, _ := strings.Cut(strings.TrimSuffix(f.Name(), ".lock"), unfinished)
			find(Entry{Dir: filepath.Join(dir, name), root: root}).add(filepath.Join(dir, f.Name()))
		}
	}
	return all, err
}

func (e *listed) add(path string) {
	e.paths = append(e.paths, path)
	e.usedAt(path)
	e.usedAt(filepath.Join(path, UsedFile))
	text, _ := os.ReadFile(filepath.Join(path, SizeFile))
	if size, err := strconv.ParseUint(string(text), 10, 48); err == nil {
		e.size += int64(size)
		return
	}
	_ = filepath.WalkDir(path, func(_ string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() {
			if info, err := d.Info(); err == nil {
				e.size += info.Size()
			}
		}
		return nil
	})
}

func (e *listed) usedAt(file string) {
	if info, err := os.Lstat(file); err == nil && info.ModTime().After(e.used) {
		e.used = info.ModTime()
	}
}

// busy reports whether the entry is used by a process that takes no lock: by a toolchain's go command
// that a shell has started, or by another release that is making the entry.
func (e *listed) busy() bool {
	if strings.HasPrefix(filepath.Base(e.Dir), "new-") && time.Since(e.used) < time.Hour {
		return true
	}
	dir, err := filepath.EvalSymlinks(e.Dir)
	return err == nil && slices.ContainsFunc(processes.Programs(), func(program string) bool {
		return strings.HasPrefix(program+"/", dir+"/") || strings.HasPrefix(program+"/", e.Dir+"/")
	})
}

// remove renames the entry first, so that nobody finds half of it after an interruption.
func (e *listed) remove() error {
	var err error
	for _, path := range e.paths {
		if gone := e.Dir + unfinished + "gone"; path == e.Dir && os.Rename(path, gone) == nil {
			path = gone
		}
		err = errors.Join(err, os.RemoveAll(path))
	}
	return err
}
