// Package baseline has the file in which a test keeps its known failures, so that it fails only for new
// ones. internal/base/stored/README.md describes the format.
//
// People review the file, write comments into it, and merge it. So it is made of plain lines in a stable order, and an
// update changes only the lines that have to change.
package baseline

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
)

// A File is the baseline of one test. The zero File knows of nothing.
type File struct {
	// Working has the requests that worked when the file was written.
	Working []Working
	// Entries are the known findings of workload.Serial, and Failures all other known failures.
	Entries  []Entry
	Failures []Failure

	// These are the comments above the version, and those after the last entry.
	heading, footing []string
}

// Working is a request that has to go on working.
type Working struct {
	Name     string
	comments []string
}

// An Entry is a known finding.
type Entry struct {
	plan.Anomaly
	// Keep says that no sweep can disprove it, because a storm has found it.
	Keep bool
	// Comments are the user's lines above and inside the entry, each with its #.
	Comments []string
}

// A Failure is a known failure of any check. Its file has the check, the signature and the cause that it covers.
type Failure struct {
	// Title is for readers.
	Title string
	// File is relative to the directory of the package, and has slashes.
	File string
	// Limit says which values the failure may name in one world.
	Limit results.Limit
	// Comments are the user's lines above and inside the entry, each with its #.
	Comments []string
}

// Reason stands where sim.World.AcceptFile has the user's reason.
const Reason = "it is in the baseline"

// Name returns the file of a test, relative to the directory of its package. Call says which call of sim.Test in that
// test it is for, from 1.
func Name(test string, call int) string {
	name := filepath.Join("testdata", "sim", filepath.FromSlash(outside.TestFolder(test)))
	if call > 1 {
		name += fmt.Sprint("~", call) // the name of a test's folder never ends in that way
	}
	return name + ".baseline"
}

// maxSize limits a file, in bytes.
const maxSize = 16 << 20

func readText(name string) ([]byte, error) { return outside.ReadFile(name, maxSize) }

// Read returns nil if there is no such file.
func Read(name string) (*File, error) {
	data, err := readText(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	f, err := Parse(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return f, nil
}

// Update changes the file as it is now, so that what people and other runs have written stays. It may call change
// several times, each time with a newly read file. A file that can't be read is left as it is.
func Update(name string, change func(*File)) error {
	return wholefile.Update(name, readText, func(old []byte) ([]byte, error) {
		f := new(File)
		if old != nil {
			var err error
			if f, err = Parse(old); err != nil {
				return nil, fmt.Errorf("%s: %w", name, err)
			}
		}
		change(f)
		return f.Encode(), nil
	})
}

// Findings returns the findings of all entries. The file may be nil.
func (f *File) Findings() (all []plan.Anomaly) {
	if f == nil {
		return nil
	}
	for _, e := range f.Entries {
		all = append(all, e.Anomaly)
	}
	return all
}

// Requests returns the names of the requests that work. The file may be nil.
func (f *File) Requests() (names []string) {
	if f == nil {
		return nil
	}
	for _, w := range f.Working {
		names = append(names, w.Name)
	}
	return names
}

// Files returns the files of all known failures. The file may be nil.
func (f *File) Files() (names []string) {
	if f == nil {
		return nil
	}
	for _, known := range f.Failures {
		names = append(names, known.File)
	}
	return names
}

// LimitOf returns the limit of the known failure of a file. The baseline may be nil.
func (f *File) LimitOf(file string) results.Limit {
	if i := slices.Index(f.Files(), file); i >= 0 {
		return f.Failures[i].Limit
	}
	return results.Limit{}
}

// Len returns the number of known findings and failures. The file may be nil.
func (f *File) Len() int { return len(f.Findings()) + len(f.Files()) }

// Covers reports whether the file knows all of some anomalies, of which there is at least one. The file may be nil.
func (f *File) Covers(found []plan.Anomaly) bool {
	return found != nil && samebug.Subtract(found, f.Findings()) == nil
}

// Remaining says how many findings the baseline in some file has, or returns "" if there are none.
func Remaining(findings int, file string) string {
	switch findings {
	case 0:
		return ""
	case 1:
		return "1 known finding remains in " + file
	}
	return fmt.Sprintf("%d known findings remain in %s", findings, file)
}
