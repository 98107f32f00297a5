package findings

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/stored"
	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/failure/migrate"
	"github.com/terrella-go/terrella/internal/failure/plan"
)

// RecordSchema is the version of the records that this package reads and writes.
const RecordSchema = 1

var recordFormat = stored.Format{Name: "record of findings", Newest: RecordSchema, Mark: "buckets"}

// A State is the state of a bucket after the last run that says something about it.
type State string

// The states. All but resolved are open.
const (
	New       State = "new"       // seen by the last run, and by none before
	Ongoing   State = "ongoing"   // known before, and not resolved
	Regressed State = "regressed" // resolved, and seen again by the last run
	Resolved  State = "resolved"
)

// A Record holds what is known about all buckets across runs. It is kept in one file.
type Record struct {
	Schema int `json:"schema"`
	// Last is the run that was entered last.
	Last string `json:"last_run,omitempty"`
	// Entries are sorted by their keys.
	Entries []*Entry     `json:"buckets"`
	Extra   stored.Extra `json:"-"`
}

// An Entry is what a record knows about one bucket.
type Entry struct {
	ID       string    `json:"id"`
	Key      string    `json:"key"`
	Kind     Kind      `json:"kind"`
	Package  string    `json:"package"`
	Test     string    `json:"test"`
	Property string    `json:"property,omitempty"`
	Site     plan.Site `json:"site"`
	Path     string    `json:"path,omitempty"`
	// First is the run that saw the bucket first.
	First string `json:"first_seen"`
	Status
	// Before is the status before the last run. It is nil if that run changed nothing, or added the
	// entry.
	Before *Status      `json:"before,omitempty"`
	Extra  stored.Extra `json:"-"`
}

// A Status is the part of an entry that runs change.
type Status struct {
	State State `json:"state"`
	// Seen is the last run that saw the bucket. Resolved is the run that resolved it.
	Seen     string `json:"last_seen"`
	Resolved string `json:"resolved,omitempty"`
	// Count is how many findings of new seeds there were since the bucket was first seen, or came
	// back; at least 1. Seeds is how many worlds of the test were run for them, or 0 if that is not
	// known.
	Count int `json:"count"`
	Seeds int `json:"seeds,omitempty"`
	// Quiet is how many worlds of the test were run since then without it, while its kept failure
	// passed.
	Quiet int `json:"quiet,omitempty"`
	// Smallest is the smallest failure. Failure holds its file.
	Smallest *Finding        `json:"smallest,omitempty"`
	Failure  json.RawMessage `json:"failure,omitempty"`
	// Extra is used only in Entry.Before.
	Extra stored.Extra `json:"-"`
}

// Open reports whether the bucket is not resolved.
func (s *Status) Open() bool { return s.State != Resolved }

// usualSeeds is how many quiet worlds resolve a bucket if it is not known how often it is found.
const usualSeeds = 1000

// Enough returns how many quiet worlds resolve the bucket, if its kept failure passes: as many as
// would show a failure of the same frequency with a probability of 95 % (the rule of three).
func (s *Status) Enough() int {
	if s.Seeds == 0 || s.Count == 0 {
		return usualSeeds
	}
	return max(1, (3*s.Seeds+s.Count-1)/s.Count)
}

// Limits in bytes: of a failure file that is kept in a record, and of a record or summary.
const (
	largestFailure = 256 << 10
	maxRecord      = 1 << 30
)

// ReadRecord reads a record. If there is no file, the record is empty. If there is an error, do not
// overwrite the file.
func ReadRecord(name string) (*Record, error) {
	data, err := outside.ReadFile(name, maxRecord)
	if errors.Is(err, fs.ErrNotExist) {
		return &Record{Schema: RecordSchema}, nil
	}
	if err != nil {
		return nil, err
	}
	r, err := decodeRecord(data)
	if errors.Is(err, outside.ErrNewer) {
		return nil, fmt.Errorf("%s: %w. It is left as it is", name, err)
	}
	if err != nil {
		return nil, fmt.Errorf("%s %w. It is left as it is: move it away to begin a new one", name, err)
	}
	return r, nil
}

func decodeRecord(data []byte) (*Record, error) {
	r := new(Record)
	if _, err := recordFormat.Decode(data, r); err != nil {
		return nil, err
	}
	for i, e := range r.Entries {
		if err := e.check(); err != nil {
			return nil, fmt.Errorf("is no record of findings: buckets[%d]: %w", i, err)
		}
		if i > 0 && strings.Compare(r.Entries[i-1].Key, e.Key) >= 0 {
			return nil, fmt.Errorf("is no record of findings: buckets[%d]: the key %q stands twice or out of order", i, e.Key)
		}
		e.Smallest.convert()
		if e.Before != nil {
			e.Before.Smallest.convert()
		}
		if e.Smallest != nil && e.Smallest.Key().Text != e.Key {
			e.Smallest.Joins = e.Key
		}
	}
	return r, nil
}

func (e *Entry) check() error {
	switch {
	case e == nil || e.ID == "" || e.Key == "" || e.Test == "":
		return errors.New("wants an id, a key and a test")
	case e.ID != idOf(e.Key):
		return fmt.Errorf("%.100q is not the id of its key", e.ID)
	case !slices.Contains([]State{New, Ongoing, Regressed, Resolved}, e.State):
		return fmt.Errorf("the state %q is none", e.State)
	case e.Count < 0 || e.Seeds < 0 || e.Quiet < 0:
		return errors.New("counts can't be below 0")
	case e.Smallest != nil:
		return e.Smallest.check()
	}
	return e.finding().check()
}

// Write writes the record atomically.
func (r *Record) Write(name string) error {
	r.Schema = RecordSchema
	if r.Entries == nil {
		r.Entries = []*Entry{}
	}
	data, err := stored.Encode(r)
	if err != nil {
		return err
	}
	return wholefile.Write(name, data)
}

// A Run is the result of one run.
type Run struct {
	// ID names the run: a commit, or the id that the CI system gives. A run with the id of the last
	// one replaces it.
	ID string
	// Found is what the run found. It may be nil.
	Found *Set
	// Ran are the tests that ran with new seeds.
	Ran []Ran
	// Given are the folders that the files of findings lie in.
	Given *outside.Folders
	// Passes holds the ids of buckets whose kept failure was replayed and passes.
	Passes map[string]bool
}

// Update enters a run. It resolves a bucket that the run did not see if its kept failure passes and
// its test has run enough worlds without it. The worlds of several runs add up, as long as the
// failure passes in each.
func (r *Record) Update(run Run) error {
	if run.ID == "" {
		return errors.New("a run needs an id")
	}
	if run.ID == r.Last {
		r.undo()
	} else {
		for _, e := range r.Entries {
			e.Before = nil
		}
	}
	r.Last = run.ID
	found := run.Found
	if found == nil {
		found = new(Set)
	}
	for _, b := range found.Buckets() {
		r.enter(b, run)
	}
	for _, e := range r.Entries {
		if found.buckets[e.Key] == nil {
			e.missed(run)
		}
	}
	return nil
}

func (r *Record) undo() {
	r.Entries = slices.DeleteFunc(r.Entries, func(e *Entry) bool { return e.First == r.Last && e.Before == nil })
	for _, e := range r.Entries {
		if e.Before != nil {
			e.Status, e.Before = *e.Before, nil
		}
	}
}

func (r *Record) enter(b *Bucket, run Run) {
	at, known := slices.BinarySearchFunc(r.Entries, b.Key.Text, func(e *Entry, key string) int { return strings.Compare(e.Key, key) })
	// A cause is what tells the bug from others with its key, so a finding that has one goes first.
	smallest := slices.MaxFunc(b.Smallest, func(a, b *Finding) int { return a.precision() - b.precision() })
	if !known {
		e := &Entry{ID: b.Key.ID, Key: b.Key.Text, Kind: smallest.Kind, Package: smallest.Package, Test: smallest.Test, Property: smallest.Property, First: run.ID}
		e.State = New
		r.Entries = slices.Insert(r.Entries, at, e)
	}
	e := r.Entries[at]
	e.Site = smallest.Site
	if smallest.Path != "" {
		e.Path = smallest.Path
	}
	if known {
		before := e.Status
		e.Before = &before
		if e.State == Resolved {
			e.State, e.Resolved, e.Count, e.Seeds, e.Quiet = Regressed, "", 0, 0, 0
		} else {
			e.State = Ongoing
		}
	}
	e.Seeds += e.Quiet + run.seeds(e)
	e.Quiet = 0
	e.Count = max(e.Count+b.Fresh, 1)
	e.Seen = run.ID
	if e.Smallest == nil || e.Before != nil && e.Before.State == Resolved || better(smallest, e.Smallest) {
		e.Smallest, e.Failure = smallest, contents(run.Given, smallest.File)
	}
}

// better reports whether a record should keep one finding rather than another.
func better(a, b *Finding) bool {
	if a.precision() != b.precision() {
		return a.precision() > b.precision()
	}
	return compare(a, b) < 0
}

// contents returns a failure file for the record, or nil if there is none or it is too large.
func contents(given *outside.Folders, name string) json.RawMessage {
	if name == "" || given == nil {
		return nil
	}
	data, err := given.ReadFile(name, largestFailure)
	if err == nil {
		data, err = outside.Text(data)
	}
	if err != nil {
		return nil
	}
	if _, err := migrate.DecodeFailure(data); err != nil {
		return nil
	}
	return data
}

// missed records a run that has not seen the bucket.
func (e *Entry) missed(run Run) {
	if e.State == Resolved {
		return
	}
	before := e.Status
	seeds := run.seeds(e)
	passes := e.Smallest == nil || e.Smallest.File == "" || run.Passes[e.ID]
	switch {
	case passes:
		e.Quiet += seeds
	default:
		e.Seeds += e.Quiet + seeds // they might have found it
		e.Quiet = 0
	}
	e.State = Ongoing
	if passes && seeds > 0 && e.Quiet >= e.Enough() {
		e.State, e.Resolved = Resolved, run.ID
	}
	e.Before = &before
}

func (run *Run) seeds(e *Entry) int {
	n := 0
	for _, r := range run.Ran {
		if r.Package == e.Package && r.Test == e.Test {
			n += r.Seeds
		}
	}
	return n
}

// Open returns the entries that are not resolved.
func (r *Record) Open() []*Entry {
	return slices.DeleteFunc(slices.Clone(r.Entries), func(e *Entry) bool { return !e.Open() })
}

// Entry returns the entry of a bucket, or nil.
func (r *Record) Entry(key Key) *Entry {
	for _, e := range r.Entries {
		if e.Key == key.Text {
			return e
		}
	}
	return nil
}
