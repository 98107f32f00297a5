package replay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/delve"
	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/secrets"
	"github.com/terrella-go/terrella/internal/failure/plan"
)

// --print adds logging to a run after the fact. Delve only reads memory while the whole process stands still, so the
// world can't notice, as it would notice a call of fmt.Println.

// A printed is what a probe has found at one time that its line ran.
type printed struct {
	At         time.Duration `json:"at"`
	Node       string        `json:"node,omitempty"`
	Goroutine  uint64        `json:"goroutine"`
	Place      string        `json:"place"`
	Expression string        `json:"expression,omitempty"`
	Value      string        `json:"value,omitempty"`
	Error      string        `json:"error,omitempty"` // why there is no value
}

func (p printed) String() string {
	text := fmt.Sprintf("%-12v  %s  goroutine %d  %s", p.At.Round(time.Microsecond), cmp.Or(p.Node, "test"), p.Goroutine, p.Place)
	switch {
	case p.Error != "":
		return text + "  " + p.Expression + ": " + p.Error
	case p.Expression != "":
		return text + "  " + p.Expression + " = " + p.Value
	}
	return text
}

// printProbes runs a world under Delve, and prints the expressions of --print.
func (r *replay) printProbes(ctx context.Context, w *world, probes []*probe, dir string) error {
	dlv, err := delve.Find()
	if err != nil {
		return console.Environment(fmt.Errorf("--print needs Delve, and %w", err))
	}
	o, ordinary, err := r.optionsForDebugger(ctx, w, nil, dir)
	if err != nil {
		return err
	}
	_, home, _ := w.tree.Find(w.pkg) // it has been built
	files, err := make(build.Toolchains).GoFiles(home.Dir, ordinary.Dir, w.options(o))
	if err != nil {
		return console.Environment(err)
	}
	for _, p := range probes {
		if err := p.find(files, ordinary.Dir); err != nil {
			return err
		}
		o.More = append(o.More, unoptimized(files[p.source])...)
	}
	p, err := w.build(ctx, o, dir)
	if err != nil {
		return err
	}
	cmd, err := w.underDelve(dlv, p, 1)
	if err != nil {
		return err
	}
	session, err := delve.Start(ctx, cmd, filepath.Join(dir, "dlv"))
	if err != nil {
		return console.Environment(fmt.Errorf("%w; if it does not know this release of Go, install a newer one", err))
	}
	t := &tracer{replay: r, session: session, secrets: secrets.NewSet(os.Environ(), nil), hits: make(map[*probe]int)}
	end, err := t.trace(ctx, probes)
	said := session.Close()
	switch {
	case ctx.Err() != nil:
		return console.Interruption(ctx, "the world had not ended")
	case errors.As(err, new(*console.ExitError)):
		return err
	case err != nil:
		return console.Environment(fmt.Errorf("the world did not come to its end under Delve: %w\n%s", err, outside.Lines(said)))
	}
	for _, p := range probes {
		if t.hits[p] == 0 {
			fmt.Fprintf(r.out, "%s never runs in this world\n", outside.Line(p.place()))
		}
	}
	r.result.ScheduleHash, r.result.EventHash = end[0], end[1]
	if f := w.file; f != nil && f.Found.Schedule != 0 && end != [2]plan.Number{f.Found.Schedule, f.Found.Events} {
		r.result.Difference = "this is not the run that the file has recorded; terrella replay without --print says why"
		fmt.Fprintln(os.Stderr, "terrella:", r.result.Difference)
	}
	return nil
}

// A tracer lets a world run from breakpoint to breakpoint.
type tracer struct {
	*replay
	session *delve.Session
	secrets *secrets.Set
	start   int64 // of the world, as the runtime counts time
	hits    map[*probe]int
}

// whereAndWhen are the expressions for the virtual time, and for the goroutine's number in its world.
var whereAndWhen = []string{"runtime.curg.bubble.now", "runtime.curg.sim.num"}

// trace returns the schedule hash and the event hash of the run. The test runs its world several times, and only
// the last run calls the two functions at which this stops.
func (t *tracer) trace(ctx context.Context, probes []*probe) (hashes [2]plan.Number, err error) {
	breakIn := func(function string, variables ...string) (int, error) {
		name := self.Module + "/internal/world/engine." + function
		return t.session.Break(ctx, delve.Breakpoint{FunctionName: name, Variables: variables})
	}
	begins, err := breakIn("worldBegins", "start")
	if err != nil {
		return hashes, console.Environment(fmt.Errorf("--print needs the test's module to use a release of %s "+
			"that is as new as this command: %w", self.Module, err))
	}
	ends, err := breakIn("worldEnds", "schedule", "events")
	if err != nil {
		return hashes, err
	}
	var lines map[int][]*probe // by their breakpoints
	for err == nil {
		var stops []delve.Stop
		stops, err = t.session.Continue(ctx)
		for _, s := range stops {
			switch {
			case err != nil:
			case s.ID == begins:
				t.start, _ = strconv.ParseInt(s.Values[0].Value, 10, 64)
				lines, err = t.breakAt(ctx, probes)
			case s.ID == ends:
				return [2]plan.Number{plan.Number(numberOf(s.Values[0])), plan.Number(numberOf(s.Values[1]))}, nil
			case lines[s.ID] != nil:
				err = t.show(ctx, s, lines[s.ID])
			}
		}
	}
	return hashes, err
}

func numberOf(v delve.Value) uint64 {
	n, _ := strconv.ParseUint(v.Value, 10, 64) // Delve has read it as one
	return n
}

// breakAt sets one breakpoint for all probes of a line.
func (t *tracer) breakAt(ctx context.Context, probes []*probe) (map[int][]*probe, error) {
	lines := make(map[int][]*probe)
	for rest := slices.Clone(probes); len(rest) > 0; {
		b := delve.Breakpoint{File: filepath.ToSlash(rest[0].source), Line: rest[0].line, Goroutine: true}
		b.Variables = slices.Clone(whereAndWhen)
		var same []*probe
		rest = slices.DeleteFunc(rest, func(p *probe) bool {
			if filepath.ToSlash(p.source) != b.File || p.line != b.Line {
				return false
			}
			same, b.Variables = append(same, p), append(b.Variables, cmp.Or(p.expression, "true"))
			return true
		})
		id, err := t.session.Break(ctx, b)
		if err != nil {
			return nil, console.Usage("--print can't stop at %s: %w", same[0].place(), err)
		}
		lines[id] = same
	}
	return lines, nil
}

func (t *tracer) show(ctx context.Context, s delve.Stop, probes []*probe) error {
	now, err := strconv.ParseInt(s.Values[0].Value, 10, 64)
	if err != nil {
		return nil // the goroutine is in no world
	}
	for i, p := range probes {
		one := printed{At: time.Duration(now - t.start), Node: s.Labels["node"], Goroutine: numberOf(s.Values[1])}
		one.Place, one.Expression = p.place(), p.expression
		v := s.Values[len(whereAndWhen)+i]
		if v.Type == "error" { // its cause is at the end of a chain
			if v, err = t.session.Eval(ctx, s, p.expression); err != nil {
				return err
			}
		}
		if v.Unreadable != "" {
			one.Error = v.Unreadable
		} else if p.expression != "" {
			one.Value = t.secrets.Mask(v.String())
		}
		t.hits[p]++
		t.result.Printed = append(t.result.Printed, one)
		if _, err := fmt.Fprintln(t.out, outside.Line(one.String())); err != nil {
			return console.OutputError(err)
		}
	}
	return nil
}
