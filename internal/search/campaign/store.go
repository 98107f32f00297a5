package campaign

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/terrella-go/terrella/internal/failure/findings"
)

// A store keeps what was found, in memory and in a folder. If the folder can't be written, findings
// can still be seen again by their seeds.
type store struct {
	out   string
	note  func(string)
	found func(*findings.Finding)

	summary findings.SummaryFile

	mu     sync.Mutex
	all    []*findings.Finding       // with their own keys
	more   map[*findings.Finding]int // failures like them that were only counted
	set    *findings.Set             // has copies of all, in their buckets
	work   string                    // folder for what is being written
	before string                    // the one until there was trouble
	err    error                     // the first
}

func (k *store) open() {
	if k.out == "" {
		k.work, k.err = os.MkdirTemp("", "terrella-fuzz-")
		return
	}
	k.summary = findings.PlanSummary(k.out)
	// Beside where the files will be, so that they get there by a change of names, as a whole.
	err := os.MkdirAll(k.out, 0o777)
	work, absErr := filepath.Abs(k.out) // workers are in their packages' folders
	if err = cmp.Or(err, absErr); err == nil {
		k.work, err = os.MkdirTemp(work, ".work-")
	}
	if err != nil {
		k.fail(err)
	}
}

// close removes unfinished files.
func (k *store) close() {
	for _, dir := range []string{k.work, k.before} {
		if dir != "" {
			removeAll(dir)
		}
	}
}

func removeAll(dir string) {
	_ = os.RemoveAll(dir) // what can't be removed stays
}

// fail records that something could not be kept, and says so once. Later failures are still
// minimized, in a temporary folder, so that they can be told apart.
func (k *store) fail(err error) {
	k.mu.Lock()
	first := k.err == nil
	if first {
		k.err = err
		k.before = k.work // others may be writing there
		k.work, _ = os.MkdirTemp("", "terrella-fuzz-")
	}
	k.mu.Unlock()
	if first {
		k.note(fmt.Sprintf("failure files can't be saved in %s: %v. The campaign goes on; "+
			"at its end it prints the seeds of what it found", k.out, err))
	}
}

// failed returns why something could not be kept.
func (k *store) failed() error {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.err
}

// scratch makes a folder for one failure.
func (k *store) scratch() (string, error) {
	k.mu.Lock()
	work := k.work
	k.mu.Unlock()
	if work == "" {
		return "", os.ErrNotExist
	}
	dir, err := os.MkdirTemp(work, "failure-")
	if err != nil {
		k.fail(err)
	}
	return dir, err
}

// move moves a failure file, its trace and its page to their final place, and returns the finding,
// or nil if the file can't be read.
func (k *store) move(file, trace, page string) *findings.Finding {
	f, err := findings.Read(file)
	if err != nil {
		k.fail(err)
		return nil
	}
	f.File, f.Trace, f.Picture = "", "", ""
	k.mu.Lock()
	kept := k.out != "" && k.err == nil
	k.mu.Unlock()
	if !kept {
		return f
	}
	k.putInBucket(f, file, trace, page)
	return f
}

// salvage returns the finding of a worker that was stopped after it had minimized its failure, or nil.
// It has no trace and no page.
func (k *store) salvage(dir string) (f *findings.Finding) {
	_ = filepath.WalkDir(dir, func(name string, _ fs.DirEntry, _ error) error { // what can't be read is not there
		if f == nil && filepath.Ext(name) == ".json" {
			if read, err := findings.Read(name); err == nil && read.Shrunk {
				f = k.move(name, "", "")
			}
		}
		return nil
	})
	return f
}

// putInBucket moves the files of a finding to its bucket's folder, and has the finding name them.
func (k *store) putInBucket(f *findings.Finding, file, trace, page string) {
	base, err := k.place(filepath.Join(k.out, f.Key().ID), strings.TrimSuffix(filepath.Base(file), ".json"))
	if err != nil {
		k.fail(err)
		return
	}
	// The failure file comes last: where it is, the others are.
	for _, m := range []struct {
		from, to string
		name     *string
	}{{page, base + ".html", &f.Picture}, {trace, base + ".trace", &f.Trace}, {file, base + ".json", &f.File}} {
		if m.from == "" {
			continue
		}
		if err := os.Rename(m.from, m.to); err != nil {
			k.fail(err)
			continue
		}
		*m.name = m.to
	}
}

// place returns a base name, without an extension, of files that do not exist yet.
func (k *store) place(dir, stem string) (string, error) {
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return "", err
	}
	for n := 1; ; n++ {
		base := filepath.Join(dir, stem)
		if n > 1 {
			base += fmt.Sprintf("-%d", n)
		}
		if _, err := os.Lstat(base + ".json"); err != nil {
			return base, nil
		}
	}
}

// add adds a finding, and reports whether its bucket is new.
func (k *store) add(f *findings.Finding) (first bool) {
	k.mu.Lock()
	before := k.set.Len()
	k.all = append(k.all, f)
	k.sort()
	first = k.set.Len() > before
	k.mu.Unlock()
	if k.found != nil {
		k.found(f)
	}
	return first
}

// sort puts all findings into buckets anew, since one may show that two buckets are one bug. It
// returns the copies that the buckets were given. The lock is held.
func (k *store) sort() (copies []*findings.Finding) {
	for _, f := range k.all {
		one := *f
		copies = append(copies, &one)
	}
	findings.Join(copies, nil, nil)
	k.set = new(findings.Set)
	for i, f := range copies {
		if _, err := k.set.Add(f); err != nil {
			panic(err) // it is ours
		}
		k.set.AddCounted(f.Key().Text, k.more[k.all[i]])
	}
	return copies
}

// count adds failures that are like a finding.
func (k *store) count(like *findings.Finding, n int) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.more[like] += n
}

func (k *store) buckets() int {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.set.Len()
}

// finish gives each bucket a folder with its smallest failures alone. It completes a summary with
// the findings that have no failure file, and writes it. Nothing else uses the store meanwhile.
func (k *store) finish(s *findings.Summary) {
	k.mu.Lock()
	copies := k.sort()
	k.mu.Unlock()
	kept := make(map[*findings.Finding]bool)
	for _, b := range k.set.Buckets() {
		for _, f := range b.Smallest {
			if kept[f] = true; f.File == "" {
				alone := *f
				alone.Trace, alone.Picture = "", ""
				s.Findings = append(s.Findings, &alone)
			}
		}
		if more, like := b.Count-len(b.Smallest), *b.Smallest[0]; more > 0 {
			like.Joins = ""
			s.Counted = append(s.Counted, findings.Counted{Key: like.Key().Text, Like: like.Schedule, Failures: more})
		}
	}
	for _, f := range copies {
		was := f.File
		switch {
		case was == "":
			continue
		case !kept[f]:
			for _, name := range []string{f.File, f.Trace, f.Picture} {
				_ = os.Remove(name) // it is one too many, and no harm
			}
		case f.Joins != "":
			k.putInBucket(f, f.File, f.Trace, f.Picture)
		}
		_ = os.Remove(filepath.Dir(was)) // if it is empty
	}
	if k.out == "" {
		return
	}
	if err := k.summary.Write(s); err != nil {
		k.fail(err)
	}
}
