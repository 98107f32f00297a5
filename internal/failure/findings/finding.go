package findings

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/base/stored"
	"github.com/terrella-go/terrella/internal/failure/migrate"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// A Kind is the kind of a failure.
type Kind string

// The kinds.
const (
	// Property is a check that failed, a deadlock or a leak.
	Property Kind = "property"
	// Crash is a panic or a process that died.
	Crash Kind = "crash"
	// Nondeterminism means that two runs of one seed differ.
	Nondeterminism Kind = "nondeterminism"
	// Unreached is a test whose worlds have checked nothing, or a Sometimes that was never true.
	Unreached Kind = "unreached"
	// Unfinished is a world that was stopped by a limit of steps, time or memory.
	Unfinished Kind = "unfinished"
)

var kinds = []Kind{Property, Crash, Nondeterminism, Unreached, Unfinished}

// A Finding is one failure. Kind, Package and Test are needed; the rest is set as far as it is
// known.
type Finding struct {
	Kind     Kind   `json:"kind"`
	Package  string `json:"package"`
	Test     string `json:"test"`
	Property string `json:"property,omitempty"`
	Message  string `json:"message,omitempty"`
	Story    string `json:"story,omitempty"`
	// Site is the place in the program's own code that found the failure.
	Site plan.Site `json:"site"`
	// Path is the site's file relative to the repository's root, with slashes, or empty if it is
	// not known.
	Path string `json:"path,omitempty"`
	// Wrong, Stuck and Own are those of results.Symptom.
	Wrong string `json:"wrong,omitempty"`
	Stuck bool   `json:"stuck,omitempty"`
	Own   bool   `json:"gave_up,omitempty"`
	// Signature, Cause and StrictDisk are those of its failure file.
	Signature  []string    `json:"signature,omitempty"`
	Cause      *plan.Cause `json:"cause,omitempty"`
	StrictDisk bool        `json:"strict_disk,omitempty"`
	// Anomalies are also stored in its failure file. If there are any, Call says which call of sim.Test they belong to.
	Anomalies []plan.Anomaly `json:"anomalies,omitempty"`
	Call      int            `json:"call,omitempty"`
	// Shrunk says that the plan was minimized. Only then do its kinds of faults tell bugs apart.
	Shrunk bool `json:"shrunk,omitempty"`
	// FaultKinds are the kinds of faults in the plan, in order, each once. Each fault point is a
	// kind of its own.
	FaultKinds []string    `json:"fault_kinds,omitempty"`
	Seed       plan.Number `json:"seed"`
	// Schedule and Events are the hashes of the run as it was found. With the seed they identify
	// the failure.
	Schedule plan.Number `json:"schedule_hash,omitempty"`
	Events   plan.Number `json:"event_hash,omitempty"`
	// Kept says that the failure is from an earlier run, so it says nothing about how often new
	// seeds fail.
	Kept bool `json:"kept,omitempty"`
	// Race says that it was found with the race detector, which it takes to see it again.
	Race bool `json:"race,omitempty"`
	// File is the failure file. Trace and Picture are its artifacts. Each may be empty.
	File    string `json:"file,omitempty"`
	Trace   string `json:"trace,omitempty"`
	Picture string `json:"picture,omitempty"`
	// Faults, Operations and Steps are the size of the failure. The smaller, the easier to
	// understand.
	Faults     int           `json:"faults"`
	Operations int           `json:"operations"`
	Steps      uint64        `json:"steps"`
	At         plan.Duration `json:"at"`

	// Joins is the key of its bucket, if that is not the key of its own parts; see [Join].
	Joins string `json:"-"`
	// Notice is that of its failure file.
	Notice string       `json:"-"`
	Extra  stored.Extra `json:"-"`
}

// FromFile returns the finding that a failure file holds. Name is the name of the file, or empty.
func FromFile(f *plan.File, name string) *Finding {
	first := f.Found
	if f.Original != nil {
		first = f.Original.Found
	}
	out := &Finding{
		Kind: KindOf(f.Ended), Package: f.Package, Test: f.Test, Property: f.Property, Message: f.Message, Story: f.Story,
		Site: f.Site, Shrunk: f.Shrunk != nil, Seed: f.Plan.Seed, Schedule: first.Schedule, Events: first.Events,
		File: name, Steps: f.Found.Step, At: f.Found.Time, Race: f.Versions.Race, Notice: f.Notice(),
	}
	out.Wrong, out.Stuck, out.Own, out.Cause = f.Wrong, f.Stuck, results.FailureIn(f).Own(), f.Cause
	out.Signature, out.StrictDisk = f.Signature, f.StrictDisk
	if f.Anomalies != nil {
		out.Anomalies, out.Call = f.Anomalies, f.Call
	}
	if f.Waits != nil && f.Site.Func == "" {
		out.Site = *f.Waits
	}
	if f.Plan.Faults != nil {
		out.Faults = len(*f.Plan.Faults)
		out.FaultKinds = faultKinds(*f.Plan.Faults)
	}
	if f.Plan.Operations != nil {
		out.Operations = len(*f.Plan.Operations)
	}
	return out
}

// KindOf returns the kind of a failure by how its world ended.
func KindOf(e plan.Ended) Kind {
	switch e {
	case plan.ByPanic:
		return Crash
	case plan.ByLimit:
		return Unfinished
	}
	return Property
}

// faultKinds returns the kinds of faults in order, each once.
func faultKinds(lines []string) []string {
	var out []string
	for _, line := range lines {
		f, err := faults.Parse(line)
		if err != nil {
			continue // a file with such a line can't be read
		}
		kind := f.Kind
		if f.Spec().Layer == faults.Point {
			kind += " " + strings.Join(f.Victims(), " ")
		}
		out = append(out, kind)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// Title says in one line what failed.
func (f *Finding) Title() string {
	switch {
	case f.Kind == Nondeterminism:
		return "two runs of one seed differ"
	case len(f.Anomalies) > 0:
		return oneLine(f.Anomalies[0].Title())
	case f.Property != "":
		return oneLine(f.Property)
	case f.Site.Assertion != "":
		return oneLine(f.sentence() + ", in " + f.Site.Assertion)
	case f.Message != "":
		return oneLine(f.Message)
	}
	return string(f.Kind)
}

// sentence returns the first paragraph of the message as one line. The first line of an assertion's
// message is often no more than "Not equal:".
func (f *Finding) sentence() string {
	text, _, _ := strings.Cut(strings.TrimSpace(f.Message), "\n\n")
	return strings.Join(strings.Fields(text), " ")
}

// oneLine returns the first line of a text, shortened if it is long.
func oneLine(text string) string {
	const longest = 100
	text, _, _ = strings.Cut(strings.TrimSpace(text), "\n")
	text = outside.Line(strings.TrimSuffix(text, "\r"))
	if r := []rune(text); len(r) > longest {
		return string(r[:longest-1]) + "…"
	}
	return text
}

// Size returns the size of the failure in words.
func (f *Finding) Size() string {
	parts := []string{source.Count(f.Faults, "fault")}
	if f.Operations > 0 { // otherwise the seed may draw them, and nobody has counted them
		parts = append(parts, source.Count(f.Operations, "operation"))
	}
	return strings.Join(append(parts, source.Count(f.Steps, "step")), ", ")
}

// Replay returns the command that shows the failure again, for the folder that File is relative to.
func (f *Finding) Replay() string {
	race := ""
	if f.Race {
		race = " -race"
	}
	switch {
	case f.File != "":
		return "terrella replay " + shell.File(filepath.ToSlash(f.File))
	case f.Kind == Unreached:
		return fmt.Sprintf("go test%s %s -run %s -sim.reach", race, shell.Quote(f.Package), shell.Quote(shell.RunPattern(f.Test)))
	}
	line := fmt.Sprintf("go test%s %s -run %s -sim.seed=0x%x", race, shell.Quote(f.Package), shell.Quote(shell.RunPattern(f.Test)), uint64(f.Seed))
	if f.Kind == Nondeterminism {
		line += " -sim.verify"
	}
	return line
}

// Read returns the finding of a failure file, with the artifacts beside it: a trace and a page that
// have its name, or are called run.trace and run.html.
func Read(name string) (*Finding, error) {
	var given outside.Folders
	if err := given.Add(name); err != nil {
		return nil, err
	}
	return ReadIn(&given, name)
}

// ReadIn is Read for a file that was found in a folder.
func ReadIn(given *outside.Folders, name string) (*Finding, error) {
	f, err := migrate.ReadFailureIn(given, name)
	if err != nil {
		return nil, err
	}
	out := FromFile(f, name)
	base := strings.TrimSuffix(name, filepath.Ext(name))
	out.Trace = firstFile(given, base+".trace", filepath.Join(filepath.Dir(name), "run.trace"))
	out.Picture = firstFile(given, base+".html", filepath.Join(filepath.Dir(name), "run.html"))
	return out, nil
}

// firstFile returns the first of several names that is a file, or an empty string.
func firstFile(given *outside.Folders, names ...string) string {
	for _, name := range names {
		if given.Has(name) {
			return name
		}
	}
	return ""
}

// convert gives a stored finding today's form. The finding may be nil.
func (f *Finding) convert() {
	if f != nil {
		f.Message, f.Signature = migrate.Message(f.Property, f.Message, f.Signature)
	}
}

func (f *Finding) check() error {
	switch {
	case f.Test == "":
		return errors.New("a finding without a test")
	case outside.CheckTest(f.Test) != nil:
		return outside.CheckTest(f.Test)
	case f.Package != "" && outside.CheckPackage(f.Package) != nil:
		return outside.CheckPackage(f.Package)
	case !slices.Contains(kinds, f.Kind):
		return fmt.Errorf("a finding of kind %q; there are %q", f.Kind, kinds)
	}
	return nil
}

// compare orders the findings of a bucket, the smallest first. No two different findings are equal.
func compare(a, b *Finding) int {
	return cmp.Or(
		cmp.Compare(a.Faults, b.Faults),
		cmp.Compare(a.Operations, b.Operations),
		cmp.Compare(a.Steps, b.Steps),
		cmp.Compare(a.Seed, b.Seed),
		cmp.Compare(a.Schedule, b.Schedule),
		cmp.Compare(a.Events, b.Events),
		cmp.Compare(a.File, b.File),
		cmp.Compare(a.Message, b.Message),
	)
}
