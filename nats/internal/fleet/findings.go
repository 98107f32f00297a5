package fleet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/campaign"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// A Failure is a world that failed, as it was found.
type Failure struct {
	Target campaign.Target `json:"target"`
	Answer worker.Answer   `json:"answer"`
}

// A storedFailure is an entry of the bucket of findings.
type storedFailure struct {
	Failure
	// Whole names the object that holds a failure which is too large for one message. The entry then
	// has the beginnings of its texts.
	Whole string `json:"whole,omitempty"`
}

// largestFailure is how many bytes of a failure are read back.
const largestFailure = 1 << 30

// addFailure writes down that a world failed. The same world may be added again.
func (f *Fleet) addFailure(ctx context.Context, t campaign.Target, a *worker.Answer) error {
	key := fmt.Sprintf("%s.%d", keyOf(t), a.Number)
	data, err := encode(&Failure{t, *a})
	if err != nil {
		return err
	}
	if len(data) > f.partSize() {
		whole := largeFailures + key
		if err := f.putObject(ctx, f.filesBucket(), whole, data); err != nil {
			return err
		}
		if data, err = encode(&storedFailure{Failure{t, shortened(a)}, whole}); err != nil {
			return err
		}
	}
	_, _, err = f.create(ctx, f.findings, key, data)
	return err
}

// shortened returns what it takes to tell a failure from others, and to see it again.
func shortened(a *worker.Answer) worker.Answer {
	cut := func(text string) string {
		const longest = 200
		if len(text) > longest {
			return strings.ToValidUTF8(text[:longest], "") + "…"
		}
		return text
	}
	short := worker.Answer{Number: a.Number, Outcome: results.Outcome{
		Seed: a.Seed, Steps: a.Steps, Elapsed: a.Elapsed, Schedule: a.Schedule, Events: a.Events,
		Divergence: cut(a.Divergence),
	}}
	if a.Failure != nil {
		failure := *a.Failure
		failure.Property, failure.Message = cut(failure.Property), cut(failure.Message)
		short.Failure = &failure
	}
	return short
}

// whole returns the failure that an entry stands for. If its object is lost, that is the entry.
func (f *Fleet) whole(ctx context.Context, s *storedFailure) (Failure, error) {
	if s.Whole == "" {
		return s.Failure, nil
	}
	entry, err := f.entry(ctx, f.filesBucket(), s.Whole)
	if err != nil {
		return Failure{}, err
	}
	if entry != nil {
		data, err := f.object(ctx, f.filesBucket(), entry, largestFailure)
		if err != nil && !errors.Is(err, errUnusable) {
			return Failure{}, err
		}
		var whole Failure
		if err := decode(data, &whole); err == nil || newer(err) {
			return whole, err
		}
	}
	f.note("the failure of seed 0x%x of %s is shortened: %s of %s is missing or damaged",
		uint64(s.Answer.Seed), s.Target, s.Whole, f.filesBucket())
	return s.Failure, nil
}

// Failures returns the worlds that failed so far, in the order of targets and numbers. The list is
// complete unless there is an error.
func (f *Fleet) Failures(ctx context.Context) ([]Failure, error) {
	var stored []*storedFailure
	err := f.values(ctx, f.scan, f.findings, ">", func(_ string, data []byte) error {
		one := new(storedFailure)
		err := decode(data, one)
		if err == nil {
			stored = append(stored, one)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	var all []Failure
	for _, s := range stored {
		one, err := f.whole(ctx, s)
		if err != nil {
			return nil, err
		}
		all = append(all, one)
	}
	slices.SortFunc(all, func(a, b Failure) int {
		return cmp.Or(strings.Compare(a.Target.String(), b.Target.String()), cmp.Compare(a.Answer.Number, b.Answer.Number))
	})
	return all, nil
}

// A Total is what was done of a target.
type Total struct {
	Target campaign.Target
	Worlds uint64 // that were counted
	Failed uint64 // of these
	// GivenUp are worlds on which campaign.MaxDeaths workers died.
	GivenUp uint64
	// Twice are worlds that were counted more than once, which must not be.
	Twice uint64
}

// Totals returns what was done so far, in the order of targets. The counts are complete unless there
// is an error.
func (f *Fleet) Totals(ctx context.Context) ([]Total, error) {
	totals, seen := map[string]*Total{}, map[string]map[uint64]bool{}
	of := func(target string) *Total {
		if totals[target] == nil {
			totals[target], seen[target] = &Total{Target: campaign.Target{Package: "unknown", Test: target}}, map[uint64]bool{}
		}
		return totals[target]
	}
	add := func(key string, data []byte) error {
		kind, rest, _ := strings.Cut(key, ".")
		target, rest, _ := strings.Cut(rest, ".")
		switch kind {
		case "target":
			var s state
			if err := decode(data, &s); err != nil {
				return err
			}
			if keyOf(s.Target) != target {
				return errors.New("it is that of another target")
			}
			of(target).Target = s.Target
		case "done":
			r, err := readRecord(data)
			if err != nil {
				return err
			}
			t := of(target)
			t.Worlds += r.Answers
			t.Failed += r.Failed
			for i := range r.Answers {
				world := r.First + i*r.Stride
				if seen[target][world] {
					t.Twice++
				}
				seen[target][world] = true
			}
			if r.Died && r.Answers == 0 && strings.HasSuffix(rest, fmt.Sprintf(".%d", campaign.MaxDeaths-1)) {
				t.GivenUp++
			}
		}
		return nil
	}
	err := f.values(ctx, f.scan, f.results, "done.>", add)
	if err == nil { // afterwards, so that each target that has a record has its name
		err = f.values(ctx, f.latest, f.results, "target.>", add)
	}
	var out []Total
	for _, t := range totals {
		out = append(out, *t)
	}
	slices.SortFunc(out, func(a, b Total) int { return strings.Compare(a.Target.String(), b.Target.String()) })
	return out, err
}
