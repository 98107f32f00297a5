package findings

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/stored"
	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/report/cover"
)

// A Ran says how many worlds of a test were run with new seeds.
type Ran struct {
	Package string `json:"package"`
	Test    string `json:"test"`
	Seeds   int    `json:"seeds"`
}

// An Untested is a test that had no world in a campaign, or of whose failure nothing else is known.
type Untested struct {
	Package string `json:"package"`
	Test    string `json:"test"` // empty for a whole package
	Why     string `json:"why"`
	// InOrder says that the test has passed without one: it was skipped, or has none.
	InOrder bool `json:"in_order,omitempty"`
}

// SummaryName is the name of the file that a campaign leaves beside its failure files.
const SummaryName = "campaign.json"

// summarySchema is the version of such files.
const summarySchema = 1

var summaryFormat = stored.Format{Name: "summary of a campaign", Newest: summarySchema, Mark: "ran"}

// A Summary is what a campaign leaves besides its failure files: which tests ran, and findings
// without a failure file, such as nondeterminism.
type Summary struct {
	Schema   int        `json:"schema"`
	Ran      []Ran      `json:"ran"`
	Untested []Untested `json:"untested,omitempty"`
	Findings []*Finding `json:"findings,omitempty"`
	// Counted are further failures, of which only the number is known.
	Counted []Counted `json:"counted,omitempty"`
	// Held has the names of the checks that should hold sometimes, and have done so. Another campaign may report them.
	Held []string `json:"held,omitempty"`
	// Covered is what the worlds have covered. It may be nil.
	Covered *cover.Set `json:"covered,omitempty"`
	// Failed are the tests that failed according to go test -json, and packages that did so without any.
	Failed []Untested `json:"-"`
}

// A Counted is a number of failures in a bucket.
type Counted struct {
	// Key is the Key.Text of one of the bucket's findings, before [Join]. Like is that finding's
	// Schedule, since the findings of several bugs may have this key.
	Key      string      `json:"bucket"`
	Like     plan.Number `json:"like,omitempty"`
	Failures int         `json:"failures"`
}

// Write writes the summary atomically, in the place of any other.
func (s *Summary) Write(name string) error {
	data, err := s.encode()
	if err != nil {
		return err
	}
	return wholefile.Write(name, data)
}

func (s *Summary) encode() ([]byte, error) {
	s.Schema, s.Ran = summarySchema, SumRan(s.Ran)
	data, err := json.MarshalIndent(s, "", "  ")
	return append(data, '\n'), err
}

// A SummaryFile is where a campaign that has begun will leave its summary.
type SummaryFile struct {
	name   string
	before fs.FileInfo // nil if there was no file when the campaign began
}

// PlanSummary is called when a campaign begins to use a directory.
func PlanSummary(dir string) SummaryFile {
	f := SummaryFile{name: filepath.Join(dir, SummaryName)}
	f.before, _ = os.Stat(f.name)
	return f
}

// Write replaces the summary of an earlier campaign. If another campaign has written one meanwhile, the file gets the
// sum of both, since it is the only record of the findings that have no failure file.
func (f SummaryFile) Write(s *Summary) error {
	read := func(name string) ([]byte, error) { return outside.ReadFile(name, maxRecord) }
	return wholefile.Update(f.name, read, func(old []byte) ([]byte, error) {
		other, err := decodeSummary(old)
		if err != nil || old == nil || f.isUnchanged() {
			return s.encode()
		}
		other.Ran = append(other.Ran, s.Ran...)
		other.Findings = append(other.Findings, s.Findings...)
		other.Counted = append(other.Counted, s.Counted...)
		other.Held = append(other.Held, s.Held...)
		for _, u := range s.Untested {
			if !slices.Contains(other.Untested, u) {
				other.Untested = append(other.Untested, u)
			}
		}
		if other.Covered == nil {
			other.Covered = s.Covered
		} else if s.Covered != nil {
			other.Covered.Merge(s.Covered)
		}
		return other.encode()
	})
}

func (f SummaryFile) isUnchanged() bool {
	now, err := os.Stat(f.name)
	return err == nil && f.before != nil && os.SameFile(f.before, now) && now.ModTime().Equal(f.before.ModTime())
}

// SumRan returns each test once, in order, with the sum of its worlds.
func SumRan(ran []Ran) []Ran {
	sums := make(map[Ran]int)
	for _, r := range ran {
		sums[Ran{Package: r.Package, Test: r.Test}] += r.Seeds
	}
	out := make([]Ran, 0, len(sums))
	for r, seeds := range sums {
		r.Seeds = seeds
		out = append(out, r)
	}
	slices.SortFunc(out, func(a, b Ran) int { return cmp.Or(cmp.Compare(a.Package, b.Package), cmp.Compare(a.Test, b.Test)) })
	return out
}

// ReadSummary reads a file written by Write, or the output of go test -json, which says which tests
// ran.
func ReadSummary(name string) (*Summary, error) {
	data, err := outside.ReadFile(name, maxRecord)
	if err != nil {
		return nil, err
	}
	s, err := decodeSummary(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return s, nil
}

func decodeSummary(data []byte) (*Summary, error) {
	data, err := outside.Text(data)
	if err != nil {
		return nil, err
	}
	var head struct{ Schema *int }
	if json.Unmarshal(data, &head) != nil || head.Schema == nil {
		// Of a damaged summary, its own reader tells more.
		if s, err := readTestLog(data); err != errNoLog || !bytes.Contains(data, []byte(`"schema"`)) {
			return s, err
		}
	}
	s := new(Summary)
	if _, err := summaryFormat.Decode(data, s); err != nil {
		return nil, err
	}
	for i, r := range s.Ran {
		if outside.CheckTest(r.Test) != nil || r.Seeds < 0 {
			return nil, fmt.Errorf("ran[%d] wants a test, and seeds not below 0", i)
		}
	}
	for i, f := range s.Findings {
		if f == nil {
			return nil, fmt.Errorf("findings[%d] is nothing", i)
		}
		if err := f.check(); err != nil {
			return nil, fmt.Errorf("findings[%d]: %w", i, err)
		}
		f.convert()
	}
	for i, c := range s.Counted {
		if c.Key == "" || c.Failures < 0 {
			return nil, fmt.Errorf("counted[%d] wants a bucket, and failures not below 0", i)
		}
	}
	s.Ran = SumRan(s.Ran)
	return s, nil
}
