package plan

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/stored"
	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// Schema is the version of failure files that this package writes. It reads all from 1 on. Version
// 2 has added "call", "plan_hash", "met" and "rarity", which a reader of version 1 refuses.
const Schema = 2

var format = stored.Format{Name: "failure file", Newest: Schema, Mark: "plan"}

// A File is a failure as it is kept: what is needed to see it again, and what a reader wants to
// know. Edited by hand it still runs; what is needed are the schema, the test and the seed.
type File struct {
	Schema  int    `json:"schema"`
	Test    string `json:"test"`
	Package string `json:"package,omitempty"`
	// Call says which call of sim.Config.Test in the test has failed, from 1. 0 means any.
	Call int `json:"call,omitempty"`
	// Existing says that the test knows nothing of worlds: terrella flaky has found the failure.
	Existing bool `json:"existing,omitempty"`
	// Integration says which servers such a test has. It is nil for one that needs none.
	Integration *Integration `json:"integration,omitempty"`

	Property string `json:"property"`
	Message  string `json:"message,omitempty"`
	// Node is where it failed; "" for the test's function.
	Node  string `json:"node,omitempty"`
	Story string `json:"story,omitempty"`
	// Ended says how the world ended, if not by a check.
	Ended Ended `json:"ended,omitempty"`
	Found Found `json:"found"`
	Site  Site  `json:"site"`
	// Waits is, in a deadlock, a place in the program that waits for a lock of another goroutine.
	Waits *Site `json:"waits,omitempty"`
	// Stuck says that a property did not come true while a goroutine of a node hung.
	Stuck bool `json:"stuck,omitempty"`
	// Wrong is what the check has stated as data, such as "lost".
	Wrong string `json:"wrong,omitempty"`
	// Signature is the message without what varies between the failures of one bug; see package samebug.
	Signature []string `json:"signature,omitempty"`
	// Anomalies are the finding of workload.Serial that the failure belongs to, or are nil.
	Anomalies []Anomaly `json:"anomalies,omitempty"`
	// Swept says that a sweep has found the failure.
	Swept bool `json:"swept,omitempty"`
	// LongTimers are the lengths of the timers that no stall of that sweep has outlasted.
	LongTimers []Duration `json:"long_timers,omitempty"`
	// Sleeps are the places where the program waited for time to pass. It is nil unless the failure may be a race.
	Sleeps []Sleep `json:"sleeps,omitzero"`
	// Cause is nil if the failure needs no fault, or was not minimized.
	Cause *Cause `json:"cause,omitempty"`
	// StrictDisk says that the failure needs a disk that is stricter than ext4.
	StrictDisk bool `json:"strict_disk,omitempty"`
	// Parts and NoSuspect are the suspect lines that earlier releases have looked for. They are only kept.
	Parts     json.RawMessage `json:"parts,omitempty"`
	NoSuspect string          `json:"no_suspect,omitempty"`
	// Turn tells what the failing world does first that a similar one does not which passes.
	Turn string `json:"turn,omitempty"`
	// Odds say how often it occurs in other schedules: as the plan is, and without each of its faults.
	Odds []Odds `json:"odds,omitempty"`
	// Twin is the similar run that passes, with which the report has compared the failure.
	Twin *Twin `json:"twin,omitempty"`
	Plan Plan  `json:"plan"`
	// PlanHash tells whether somebody has edited the plan; see Edited.
	PlanHash Number `json:"plan_hash,omitempty"`
	// Met are the events that faults of the plan have met.
	Met []Met `json:"met,omitempty"`
	// Rarity says how often variations of the plan failed, as far as that was measured.
	Rarity []Rate `json:"rarity,omitempty"`
	// Versions tell what the failure was found with.
	Versions Versions `json:"versions"`
	// Installation has the real programs that ran, if any did.
	Installation *Installation `json:"installation,omitempty"`
	// Shrunk tells how the plan came about, Original is the plan that it came from.
	Shrunk   *Shrunk   `json:"shrunk,omitempty"`
	Original *Original `json:"original,omitempty"`

	// Extra holds the members that this release does not know. Unknown says where they stood.
	Extra   stored.Extra     `json:"-"`
	Unknown []stored.Unknown `json:"-"`
}

// Ended is how a world ended that no check has ended.
type Ended string

const (
	ByPanic Ended = "panic"
	ByLimit Ended = "limit" // of steps, time or memory
)

// A Plan is a case as a file has it.
type Plan struct {
	Seed Number `json:"seed"`
	// Start is when the world begins, unless its test says so. Without it, that is 1 January 2000.
	Start    time.Time `json:"start,omitzero"`
	Luck     Number    `json:"luck,omitempty"`
	Schedule string    `json:"schedule,omitempty"` // "fifo" or nothing
	// Script are the numbers of the goroutines that run, step by step: a schedule that
	// sim.Exhaustive has found.
	Script []uint32 `json:"script,omitempty"`
	// Preemptions, if there are any, are the only ones that the schedule has.
	Preemptions *Preemptions `json:"preemptions,omitempty"`
	// Redraw, if it is not 0, draws the schedule anew from step RedrawFrom on.
	Redraw     Number `json:"redraw,omitempty"`
	RedrawFrom uint64 `json:"redraw_from,omitempty"`
	// Faults are the lines of the plan; without them they are drawn from the seed.
	Faults *[]string `json:"faults,omitempty"`
	// Operations are what the clients do; without them they are drawn from the seed.
	Operations *[]Op `json:"operations,omitempty"`
	// Scenario has the requests of workload.Serial; without it they are drawn from the seed.
	Scenario *StoredScenario `json:"scenario,omitempty"`
	// Quiet says that servers do no housekeeping.
	Quiet bool `json:"quiet,omitempty"`
	// Images has the digests of the container images that run, by name.
	Images map[string]string `json:"images,omitempty"`
}

// Found tells where in the run the failure was, and by which hashes to know the run again.
type Found struct {
	Step     uint64   `json:"step"`
	Time     Duration `json:"time"`
	Node     string   `json:"node,omitempty"`
	Strategy string   `json:"strategy,omitempty"` // of the scheduler; it follows from the plan
	Schedule Number   `json:"schedule_hash"`
	Events   Number   `json:"event_hash"`
}

// A Site is the place in the program where a failure was found.
type Site struct {
	Func string `json:"func,omitempty"`
	File string `json:"file,omitempty"`
	Line int    `json:"line,omitempty"`
	// Assertion is the code of that line, if the line calls a test helper or a library that reported the failure.
	Assertion string `json:"assertion,omitempty"`
	// Inside is the function of that helper or library, unless it marked itself by the Helper of a testing.T.
	// Earlier releases have it as Func.
	Inside string `json:"inside,omitempty"`
}

// Odds say how often a failure occurs in other schedules.
type Odds struct {
	// Without is the fault that is left out, or empty: none is.
	Without string `json:"without,omitempty"`
	Fails   int    `json:"fails"`
	Of      int    `json:"of"`
}

// A Twin says how a run that passes differs from one that fails.
type Twin struct {
	// Faults is how many it keeps, of those that have begun first.
	Faults int `json:"faults"`
	// Redraw, if it is not 0, says that it keeps all faults and has another schedule, as in a Plan.
	Redraw     Number `json:"redraw,omitempty"`
	RedrawFrom uint64 `json:"redraw_from,omitempty"`
}

// Versions are those of all that a run depends on.
type Versions struct {
	Go       string `json:"go"`
	Module   string `json:"module,omitempty"`
	Terrella string `json:"terrella,omitempty"`
	Random   string `json:"random"` // the algorithm from seeds to numbers
	// Platform is the system and the architecture, such as linux/amd64. The same source can compute other
	// results on another one. Files of release 74a451b2 and before lack it.
	Platform string `json:"platform,omitempty"`
	// Race tells that the tests were built with the race detector. It sees more, and has scheduling
	// points of its own: without it the run is another.
	Race bool `json:"race,omitempty"`
}

// Shrunk tells how large the plan was, and what making it smaller took.
type Shrunk struct {
	Faults     [2]int `json:"faults"`     // before and after
	Operations [2]int `json:"operations"` // before and after
	Runs       int    `json:"runs"`
	// Finished tells that nothing smaller was found; otherwise the budget was used up.
	Finished bool `json:"finished"`
	// Near are how many runs failed with other schedules and slightly other times, and of how many.
	Near [2]int `json:"near,omitzero"`
}

// Original is the failure as it was found.
type Original struct {
	Message string `json:"message,omitempty"`
	Found   Found  `json:"found"`
	Plan    Plan   `json:"plan"`
}

// A Number is a seed or a hash, written in hexadecimal.
type Number uint64

// MarshalText returns the number in hexadecimal.
func (n Number) MarshalText() ([]byte, error) { return fmt.Appendf(nil, "0x%x", uint64(n)), nil }

// UnmarshalText reads a number, hexadecimal after 0x.
func (n *Number) UnmarshalText(text []byte) error {
	v, err := strconv.ParseUint(string(text), 0, 64)
	if err != nil {
		return fmt.Errorf("%q is no number such as 0x5eed", text)
	}
	*n = Number(v)
	return nil
}

// A Duration is a time, written like 3.2s.
type Duration time.Duration

// String returns the time as time.Duration prints it.
func (d Duration) String() string { return time.Duration(d).String() }

// MarshalText returns what String does.
func (d Duration) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// UnmarshalText reads a time.
func (d *Duration) UnmarshalText(text []byte) error {
	v, err := time.ParseDuration(string(text))
	*d = Duration(v)
	return err
}

// PlanOf returns a case as a file has it.
func PlanOf(c Case) Plan {
	p := Plan{Seed: Number(c.Seed), Luck: Number(c.Luck), Script: c.Script, Images: c.Images, Scenario: c.Scenario.stored()}
	p.Start, p.Quiet = storedStart(c.Start), c.Quiet
	p.Redraw, p.RedrawFrom, p.Preemptions = Number(c.Redraw), c.RedrawFrom, c.Preemptions()
	if c.FIFO {
		p.Schedule = "fifo"
	}
	if c.Given {
		lines := faults.Texts(c.Faults)
		p.Faults = &lines
	}
	if c.Chosen {
		ops := c.Clone().Ops
		for i := range ops {
			for k := range ops[i].Draws {
				ops[i].Draws[k].Fixed = false
			}
		}
		p.Operations = &ops
	}
	return p
}

// Limits of what others have written. No search finds plans that come near them.
const (
	MaxFile       = 64 << 20 // bytes of a failure file
	MaxFaults     = 10_000
	maxOperations = 1_000_000
	maxTime       = Duration(100 * 365 * 24 * time.Hour)
)

// Case returns what a file's plan says.
func (p *Plan) Case() (Case, error) {
	c := Case{Seed: uint64(p.Seed), Luck: uint64(p.Luck), Script: p.Script, Images: p.Images}
	c.Start, c.Quiet = startOfCase(p.Start), p.Quiet
	scenario, err := p.Scenario.scenario()
	if err != nil {
		return c, err
	}
	c.Scenario = scenario
	if p.Faults != nil && len(*p.Faults) > MaxFaults {
		return c, fmt.Errorf("plan.faults has %d faults; the limit is %d", len(*p.Faults), MaxFaults)
	}
	if p.Operations != nil && len(*p.Operations) > maxOperations {
		return c, fmt.Errorf("plan.operations has %d operations; the limit is %d", len(*p.Operations), maxOperations)
	}
	c.Redraw, c.RedrawFrom = uint64(p.Redraw), p.RedrawFrom
	if p.Preemptions != nil {
		c = c.WithPreemptions(*p.Preemptions)
	}
	switch p.Schedule {
	case "", "random":
	case "fifo":
		c.FIFO = true
	default:
		return c, fmt.Errorf("plan.schedule is %q; want \"fifo\" or \"random\"", p.Schedule)
	}
	if p.Faults != nil {
		list, err := faults.ParseAll(*p.Faults)
		if err != nil {
			return c, fmt.Errorf("plan.faults: %w", err)
		}
		c.Given, c.Faults = true, list
	}
	if p.Operations != nil {
		c.Chosen, c.Ops = true, Case{Ops: *p.Operations}.Clone().Ops
		for i, op := range c.Ops {
			if op.Node == "" || op.N < 0 || op.At < 0 || op.At > maxTime {
				return c, fmt.Errorf("plan.operations[%d] wants a client, n not below 0, and at from 0 to %v", i, maxTime)
			}
			for k := range op.Draws {
				d := &op.Draws[k]
				d.Value, d.Fixed = compact(d.Value), len(d.Value) > 0
			}
		}
		c.SortOps()
	}
	return c, nil
}

// compact returns a value without the spaces that the file has in it.
func compact(value json.RawMessage) json.RawMessage {
	var b bytes.Buffer
	if len(value) == 0 || json.Compact(&b, value) != nil {
		return value
	}
	return b.Bytes()
}

// Decode returns a failure file as it was written. Readers use package migrate, which also gives it today's form.
func Decode(data []byte) (*File, error) {
	f := new(File)
	unknown, err := format.Decode(data, f)
	if err != nil {
		return nil, err
	}
	f.Unknown = unknown
	for _, u := range unknown {
		// Without the member that was meant, another world would run.
		if u.Like != "" && (u.In == "plan" || strings.HasPrefix(u.In, "plan.")) {
			return nil, errors.New(u.String())
		}
	}
	if f.Test == "" {
		return nil, errors.New(`does not say which "test" failed`)
	}
	if err := outside.CheckTest(f.Test); err != nil {
		return nil, err
	}
	if f.Package != "" {
		if err := outside.CheckPackage(f.Package); err != nil {
			return nil, err
		}
	}
	if _, err := f.Plan.Case(); err != nil {
		return nil, err
	}
	if err := f.checkKept(); err != nil {
		return nil, err
	}
	return f, nil
}

// Notice says which members of the file have no effect. It is empty if all are known.
func (f *File) Notice() string {
	const most = 3
	var parts []string
	for _, u := range f.Unknown[:min(len(f.Unknown), most)] {
		parts = append(parts, u.String())
	}
	if len(parts) == 0 {
		return ""
	}
	if more := len(f.Unknown) - most; more > 0 {
		parts = append(parts, fmt.Sprintf("and %d more", more))
	}
	return "ignoring what is misspelt or of a later release: " + outside.Line(strings.Join(parts, ", "))
}

// Encode returns the contents of a failure file.
func (f *File) Encode() ([]byte, error) {
	f.Schema = cmp.Or(f.Schema, Schema) // a file that was read stays what it is
	return stored.Encode(f)
}

// WriteFile writes a failure file as a whole or not at all, making its folder if need be.
func (f *File) WriteFile(name string) error {
	data, err := f.Encode()
	if err != nil {
		return err
	}
	return wholefile.Write(name, data)
}

// noWord matches what the name of a file does not take from a property.
var noWord = regexp.MustCompile(`[^a-z0-9]+`)

// FileName returns the name of a failure's file within its folder: of the property and the seed.
func (f *File) FileName() string {
	slug := strings.Trim(noWord.ReplaceAllString(strings.ToLower(f.Property), "-"), "-")
	slug = cmp.Or(strings.Trim(slug[:min(len(slug), 48)], "-"), "failure")
	return fmt.Sprintf("%s-%x.json", slug, uint64(f.Plan.Seed))
}
