package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"
)

// A failure is named by its file, or by its seed.
type failure struct {
	place
	File    string `json:"file,omitempty" jsonschema:"path of a failure file that test or fuzz has returned"`
	Seed    string `json:"seed,omitempty" jsonschema:"seed of a world, if there is no file; needs package and test"`
	Package string `json:"package,omitempty" jsonschema:"package of the seed's test"`
	Test    string `json:"test,omitempty" jsonschema:"test of the seed"`
}

func (f *failure) arguments() ([]string, error) {
	switch {
	case f.File != "":
		return operands(f.File)
	case f.Seed != "" && f.Test != "":
		args := []string{f.Seed}
		if f.Package != "" {
			args = append(args, f.Package)
		}
		args, err := operands(args...)
		return append(args, "--test", f.Test), err
	}
	return nil, errors.New("name a failure file, or a seed with its package and test")
}

// operands returns names of files, packages and seeds. One that the command would take for a flag is
// an error: some flags run programs or write files, and what an agent says may come from others.
func operands(names ...string) ([]string, error) {
	for _, name := range names {
		if strings.HasPrefix(name, "-") {
			return nil, fmt.Errorf("%q is a flag; want the name of a package, a file or a seed", name)
		}
	}
	return names, nil
}

type fuzzInput struct {
	place
	Packages []string `json:"packages,omitempty" jsonschema:"package patterns as for go test, by default ./..."`
	Run      string   `json:"run,omitempty" jsonschema:"run only tests that match this regexp, like go test -run"`
	Seconds  int      `json:"seconds,omitempty" jsonschema:"how long to search, by default 30; clients may wait only 60"`
}

type fuzzed struct {
	Worlds   int       `json:"worlds" jsonschema:"how many worlds were run"`
	Findings []finding `json:"findings,omitempty" jsonschema:"what failed, one entry for each probable bug"`
	Untested []string  `json:"untested,omitempty" jsonschema:"tests that ran no world, and why"`
	Omitted  int       `json:"omitted,omitempty" jsonschema:"how many entries are left out"`
}

type finding struct {
	Count   int    `json:"count" jsonschema:"how many worlds failed like this"`
	Package string `json:"package"`
	Test    string `json:"test"`
	Message string `json:"message"`
	Where   string `json:"where,omitempty"`
	File    string `json:"file,omitempty" jsonschema:"failure file for explain, verify and the other tools"`
	Seed    string `json:"seed"`
}

// Clients that use the protocol's TypeScript SDK give up on a call after 60 s. Unless a time is
// given, fuzz searches for usualSeconds, and is interrupted after usualLimit, its build included.
// Together with patience that is less than a minute.
const usualSeconds = 30

var usualLimit = 45 * time.Second

func fuzz(ctx context.Context, t *terrella, in fuzzInput) (out fuzzed, err error) {
	packages, err := packages(in.Packages)
	if err != nil {
		return out, err
	}
	if in.Seconds <= 0 {
		in.Seconds = usualSeconds
		var cancel func()
		ctx, cancel = context.WithTimeout(ctx, usualLimit)
		defer cancel()
	}
	args := []string{"fuzz", "--for", (time.Duration(in.Seconds) * time.Second).String()}
	if in.Run != "" {
		args = append(args, "--run", in.Run)
	}
	var r struct {
		Worlds   int
		Findings []struct {
			Count    int
			Smallest struct {
				Package, Test, Property, Message, File, Seed string
				Site                                         struct {
					File string
					Line int
				}
			}
		}
		Untested []struct {
			Package, Test, Why string
			InOrder            bool `json:"in_order"`
		}
	}
	err = t.run(ctx, &r, append(args, packages...)...)
	if r.Worlds == 0 && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return out, fmt.Errorf("fuzz had no result after %v, probably because of a long build. "+
			"Call it again: what was compiled is kept. With seconds it has no such limit", usualLimit)
	}
	if err != nil {
		return out, err
	}
	out.Worlds = r.Worlds
	for _, row := range r.Findings {
		f := row.Smallest
		one := finding{
			Count: row.Count, Package: f.Package, Test: f.Test, File: f.File, Seed: f.Seed,
			Message: strings.TrimPrefix(f.Property+": "+f.Message, ": "),
		}
		if f.Site.File != "" {
			one.Where = fmt.Sprintf("%s:%d", f.Site.File, f.Site.Line)
		}
		out.Findings = append(out.Findings, one)
	}
	for _, u := range r.Untested {
		if !u.InOrder {
			out.Untested = append(out.Untested, fmt.Sprintf("%s %s: %s", u.Package, u.Test, u.Why))
		}
	}
	return out, nil
}

func packages(given []string) ([]string, error) {
	if len(given) == 0 {
		return []string{"./..."}, nil
	}
	return operands(given...)
}

type explained struct {
	Verdict  string   `json:"verdict" jsonschema:"passes: the failure no longer occurs. same: it does, in the recorded run. changed: it does, in another run, since the program or the platform has changed. different: the test fails in another way. diverges: the test is not deterministic. unclear: it did not occur, but that may be chance. misfit: the file no longer fits the program"`
	Headline string   `json:"headline,omitempty" jsonschema:"what is wrong"`
	Message  string   `json:"message,omitempty" jsonschema:"the whole message, if it is longer"`
	Twin     string   `json:"twin,omitempty" jsonschema:"the run with which this one is compared"`
	Events   []string `json:"events,omitempty" jsonschema:"timeline of the events that led to the failure"`
	Code     []string `json:"code,omitempty" jsonschema:"what the program did around these events: unusual branches, work that a crash cut off, and waits that never ended"`
	Odds     string   `json:"odds,omitempty" jsonschema:"how often the failure occurs in other schedules"`
	Omitted  int      `json:"omitted,omitempty" jsonschema:"how many events are left out"`
}

// A toldEvent is a line of the timeline.
type toldEvent struct {
	At                                      time.Duration
	Node, Text, Result, Note, Place, Caller string
	Counts                                  []int
}

func (e toldEvent) String() string {
	line := fmt.Sprintf("%v %s: %s", e.At, e.Node, e.Text)
	if e.Node == "" {
		line = fmt.Sprintf("%v %s", e.At, e.Text)
	}
	if e.Result != "" {
		line += " → " + e.Result
	}
	if e.Note != "" {
		line += "; " + e.Note
	}
	if len(e.Counts) == 2 {
		line += fmt.Sprintf(" [%d vs %d]", e.Counts[0], e.Counts[1])
	}
	if e.Caller != "" {
		e.Place += ", from " + e.Caller
	}
	if e.Place != "" {
		line += " (" + e.Place + ")"
	}
	return line
}

func explain(ctx context.Context, t *terrella, in failure) (out explained, err error) {
	args, err := in.arguments()
	if err != nil {
		return out, err
	}
	var r struct {
		Verdict, Headline, Message, Twin string
		Events, Code                     []toldEvent
		Odds                             []struct {
			Without   string
			Fails, Of int
		}
	}
	if err := t.run(ctx, &r, append([]string{"replay"}, args...)...); err != nil {
		return out, err
	}
	out.Verdict, out.Headline, out.Twin = r.Verdict, r.Headline, r.Twin
	if r.Message != r.Headline {
		out.Message = r.Message
	}
	for _, e := range r.Events {
		out.Events = append(out.Events, e.String())
	}
	for _, e := range r.Code {
		out.Code = append(out.Code, e.String())
	}
	var odds []string
	for _, o := range r.Odds {
		if o.Without == "" {
			odds = append(odds, fmt.Sprintf("%d of %d schedules fail", o.Fails, o.Of))
		} else {
			odds = append(odds, fmt.Sprintf("without %q %d of %d", o.Without, o.Fails, o.Of))
		}
	}
	out.Odds = strings.Join(odds, "; ")
	return out, nil
}

type eventsInput struct {
	failure
	Only string `json:"only,omitempty" jsonschema:"query such as: node=b,c kind=drop,crash t>2s t<3s text"`
	Most int    `json:"most,omitempty" jsonschema:"how many events to return at most, by default 100: the last ones, up to the failure"`
}

type listed struct {
	Events []recorded `json:"events"`
	Before int        `json:"before,omitempty" jsonschema:"how many events that match come before these"`
}

type recorded struct {
	Number  uint64         `json:"number"`
	Step    uint64         `json:"step"`
	At      string         `json:"at"`
	Node    string         `json:"node,omitempty"`
	Kind    string         `json:"kind"`
	Subject string         `json:"subject,omitempty"`
	Detail  map[string]any `json:"detail,omitempty"`
	Place   string         `json:"place,omitempty"`
}

func events(ctx context.Context, t *terrella, in eventsInput) (out listed, err error) {
	args, err := in.arguments()
	if err != nil {
		return out, err
	}
	var r struct {
		Recorded []struct {
			recorded
			At time.Duration `json:"at"` // in place of the text
		}
	}
	if err := t.run(ctx, &r, append([]string{"replay", "--events", "--only", in.Only}, args...)...); err != nil {
		return out, err
	}
	if in.Most <= 0 {
		in.Most = 100
	}
	out.Before = max(len(r.Recorded)-in.Most, 0)
	out.Events = make([]recorded, 0, len(r.Recorded)-out.Before)
	for _, e := range r.Recorded[out.Before:] {
		e.recorded.At = e.At.String()
		out.Events = append(out.Events, e.recorded)
	}
	return out, nil
}

type verifyInput struct {
	place
	File string `json:"file" jsonschema:"failure file"`
	Runs int    `json:"runs,omitempty" jsonschema:"worlds of each variation, by default enough for a verdict"`
}

type verified struct {
	Holds      bool     `json:"holds" jsonschema:"no run has failed"`
	Conclusive bool     `json:"conclusive" jsonschema:"no run has failed, and that is very unlikely to be chance"`
	Report     string   `json:"report" jsonschema:"how many runs of each variation failed, and how strong that evidence is"`
	Still      string   `json:"still,omitempty" jsonschema:"failure file of a run that still fails"`
	Others     []string `json:"others,omitempty" jsonschema:"failure files of runs that fail in further ways"`
}

func verify(ctx context.Context, t *terrella, in verifyInput) (out verified, err error) {
	args, err := operands(in.File)
	if err != nil {
		return out, err
	}
	args = append([]string{"verify"}, args...)
	if in.Runs > 0 {
		args = append(args, "--runs", fmt.Sprint(in.Runs))
	}
	return out, t.run(ctx, &out, args...)
}
