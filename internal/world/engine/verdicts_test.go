package engine

import (
	"slices"
	"testing"

	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// bystander is a test that is no world.
type bystander struct{ failed bool }

func (*bystander) Helper()                 {}
func (b *bystander) Errorf(string, ...any) { b.failed = true }
func (b *bystander) Fatalf(string, ...any) { b.failed = true }

func TestWhichVerdictsFailAWorld(t *testing.T) {
	sum := checker.Sequential("sum", 0, func(n, add int) (int, int) { return n + add, n + add })
	tooFew := checker.Config{Steps: 1}
	for _, c := range []struct {
		name      string
		model     checker.Model[int, int, int]
		answers   []int
		bounds    checker.Config
		failed    bool
		undecided bool
	}{
		{name: "legal", model: sum, answers: []int{1, 2, 3}},
		{name: "illegal", model: sum, answers: []int{1, 2, 2}, failed: true},
		{name: "too hard", model: sum, answers: []int{1, 2, 3}, bounds: tooFew, undecided: true},
		{name: "a model without functions", answers: []int{1}, failed: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			var other bystander
			p, _ := programOf(t, api.Config{Runs: 1}, func(w *World) {
				var h checker.History[int, int]
				for _, answer := range c.answers {
					h.Do(0, 1, func() (int, error) { return answer, nil })
				}
				result := checker.Check(c.model, h.Operations(), c.bounds)
				result.Require(&other)
				result.Require(w)
			})
			o := p.run(plan.Case{Seed: 5}, how{})
			if undecided := o.report().Undecided; (undecided != "") != c.undecided {
				t.Errorf("the undecided history is %q; want one: %t", undecided, c.undecided)
			}
			if steps := o.report().CheckerSteps; c.name == "legal" && steps == 0 {
				t.Error("the checker's steps were not counted")
			}
			if (o.failure != nil) != c.failed {
				t.Errorf("the failure is %+v", o.failure)
			}
			if want := c.failed || c.undecided; other.failed != want {
				t.Errorf("a test that is no world has failed: %t", other.failed)
			}
		})
	}
}

// answersOf returns the words that a recorded world has for an output that looks empty.
func answersOf[S, In, Out any](t *testing.T, m checker.Model[S, In, Out], in In, out Out) []string {
	t.Helper()
	run := recorded(t, true, func(w *World) {
		var h checker.History[In, Out]
		h.Do(0, in, func() (Out, error) { return out, nil })
		checker.Check(m, h.Operations(), checker.Config{})
	})
	return attached(run, trace.AttachedAnswer)
}

func TestEmptyAnswersAreSpelledOut(t *testing.T) {
	type (
		op     = checker.Op[string]
		result = checker.OpResult[string]
		user   struct{ Name string }
	)
	read := op{Kind: checker.Read}
	users := checker.Sequential("users", user{}, func(u user, _ string) (user, user) { return u, u })
	for _, c := range []struct {
		name      string
		got, want []string
	}{
		{"an empty string", answersOf(t, checker.Register(""), read, result{}), []string{`""`}},
		{"an empty list", answersOf(t, checker.GrowingSet[string](), read, nil), []string{"[]"}},
		{"a model of the user", answersOf(t, users, "get", user{}), []string{`{Name:""}`}},
		{"a write has no answer", answersOf(t, checker.Register(""), op{Kind: checker.Write, Value: "a"}, result{}), nil},
		{"a value speaks for itself", answersOf(t, checker.Register("a"), read, result{Value: "a"}), nil},
	} {
		if !slices.Equal(c.got, c.want) {
			t.Errorf("%s: the answers are %q, want %q", c.name, c.got, c.want)
		}
	}
}
