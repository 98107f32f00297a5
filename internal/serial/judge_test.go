package serial

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// These tests need no world. Their references come from a wallet that is a function.

var epoch = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

const deposit, withdraw = 0, 1

var walletActions = []Action{{Name: "deposit", Route: "deposit"}, {Name: "withdraw", Route: "withdraw"}}

// A wallet begins empty, so a withdrawal works only after a deposit. A job pays interest once after a day.
type wallet struct {
	Balance, Interest int
	Entries           []int
	age               time.Duration
}

func (w *wallet) send(action int) Response {
	amount := map[int]int{deposit: 100, withdraw: -80}[action]
	if w.Balance+amount < 0 {
		return Response{Outcome: Refused, Text: "422"}
	}
	w.Balance += amount
	w.Entries = append(w.Entries, amount)
	return Response{Outcome: Accepted, Text: "accepted", Body: `{"ok": true}`}
}

func (w *wallet) skip(d time.Duration) {
	if w.age += d; w.age > day && w.Interest == 0 {
		w.Interest = w.Balance / 10
	}
}

func (w wallet) tables() state.State {
	text, _ := json.Marshal(w)
	return state.Tables("wallet", string(text))
}

func (w wallet) changesSince(start wallet) state.Changes {
	return state.NewTracker(start.tables(), epoch).Changes(w.tables(), epoch)
}

func prepared(setup []int) (w wallet) {
	for _, input := range (&Workload{Actions: walletActions}).SetupInputs(setup) {
		w.send(input.Action)
	}
	return w
}

func runWallet(script Script) *Reference {
	start, r := prepared(script.Setup), &Reference{Began: epoch}
	w := start
	take := func(steps []Step) state.Changes {
		for _, step := range steps {
			if step.IsSkip() {
				w.skip(step.Skip)
			} else {
				r.Responses = append(r.Responses, w.send(step.Action))
			}
		}
		return w.changesSince(start)
	}
	r.Changes[AfterSteps] = take(script.Steps)
	if script.Ending != Exploring {
		r.Changes[AfterFinal] = take(script.Later)
	}
	r.Changes[AfterMinutes], r.Changes[AfterHours] = take(nil), take(nil)
	for script.Ending == Exploring {
		d := script.NextSkip(r.Explored, nil, epoch, epoch.Add(w.age))
		if d == 0 {
			break
		}
		r.Explored = append(r.Explored, Explored{d, take([]Step{{Skip: d}})})
	}
	return r
}

// A bench runs the references that a specification asks for.
type bench struct {
	*Spec
	ran map[string]*Reference
}

func newBench() *bench {
	b := &bench{ran: make(map[string]*Reference)}
	b.Spec = New(Workload{Actions: walletActions}, epoch, func(script Script) *Reference { return b.ran[script.Key()] })
	return b
}

func answer[T any](b *bench, question func() (T, []Script)) T {
	for {
		result, missing := question()
		if missing == nil {
			return result
		}
		for _, script := range missing {
			b.ran[script.Key()] = runWallet(script)
		}
	}
}

func TestScenariosFollowFromTheReferences(t *testing.T) {
	b := newBench()
	var listed []string
	for _, s := range answer(b, b.Scenarios) {
		listed = append(listed, s.Scenario.String())
	}
	for _, want := range []string{
		"deposit",
		"deposit to prepare, withdraw",
		"deposit to prepare, withdraw, and withdraw when a fault begins",
		"deposit, 6 minutes pass, 61 minutes pass, 25 hours pass",
		"deposit from 128 clients at once",
	} {
		if !slices.Contains(listed, want) {
			t.Errorf("%q is not among the scenarios:\n%s", want, strings.Join(listed, "\n"))
		}
	}
}

// twoWithdrawals returns the verdict on a race of two withdrawals from 100, which has stayed as it is for hours.
func twoWithdrawals(b *bench, responses [2]Response, end wallet) Verdict {
	named := plan.Scenario{Steps: []plan.Step{
		{Request: "deposit", Start: plan.Setup}, {Request: "withdraw"}, {Request: "withdraw", Start: plan.Together},
	}}
	sc := answer(b, func() (*Scenario, []Script) { return b.Resolve(named) })
	h := History{Scenario: sc, Began: epoch, Ending: Extended}
	for i, r := range responses {
		h.Calls = append(h.Calls, Call{Input: Input{withdraw, Main}, Step: i, Response: sc.Interpret(withdraw, r)})
	}
	for _, stage := range []Stage{AfterMinutes, AfterMinutes, AfterHours} {
		h.Readings = append(h.Readings, Reading{Stage: stage, Changes: end.changesSince(prepared(sc.Setup))})
	}
	return answer(b, func() (Verdict, []Script) { return b.Judge(h) })
}

func TestVerdicts(t *testing.T) {
	accepted, refused := Response{Outcome: Accepted, Body: `{"ok": true}`}, Response{Outcome: Refused}
	errorAsSuccess, unknown := Response{Outcome: Accepted, Body: `{"ok": false}`}, Response{}
	none, once := wallet{Balance: 100, Entries: []int{100}}, wallet{Balance: 20, Entries: []int{100, -80}}
	shared := newBench()
	for i, c := range []struct {
		responses [2]Response
		end       wallet
		want      string
	}{
		{[2]Response{accepted, refused}, once, ""},
		{[2]Response{refused, accepted}, once, ""},
		{[2]Response{unknown, unknown}, none, ""},
		{[2]Response{errorAsSuccess, unknown}, none, ""},
		{[2]Response{accepted, accepted}, once, "no serial order"},
		{[2]Response{accepted, unknown}, none, "lost effect"},
		{[2]Response{refused, refused}, once, "refused but applied"},
		{[2]Response{refused, refused}, wallet{Balance: 100, Entries: []int{100, -80}}, "refused but applied"},
		{[2]Response{refused, refused}, wallet{Balance: 20, Entries: []int{100}}, "refused but applied"},
		{[2]Response{accepted, refused}, wallet{Balance: 20, Entries: []int{100}}, "partial effect"},
		{[2]Response{refused, refused}, wallet{Balance: 100, Entries: []int{100, 7}}, "no serial order"},
		{[2]Response{accepted, unknown}, wallet{Balance: 20, Entries: []int{100}}, "partial effect"},
		{[2]Response{accepted, unknown}, wallet{Balance: -60, Entries: []int{100, -80, -80}}, "duplicated effect"},
	} {
		v := twoWithdrawals(shared, c.responses, c.end)
		var got string
		if v.Findings != nil {
			got = v.Findings[0].Kind
		}
		if got != c.want {
			t.Errorf("history %d has the verdict %q; want %q", i, got, c.want)
		}
		if alone := twoWithdrawals(newBench(), c.responses, c.end); fmt.Sprint(alone) != fmt.Sprint(v) {
			t.Errorf("history %d has the verdict %v alone, and %v after others", i, alone, v)
		}
	}
}

func TestRequestMayComeBeforeTheJobThatItOvertakes(t *testing.T) {
	sc := &Scenario{Steps: []Step{
		{Input: Input{deposit, Main}}, {Skip: 1}, {Skip: 2}, {Input: Input{withdraw, Main}, Start: plan.Overtaking},
	}}
	first, second := Call{Input: sc.Steps[0].Input}, Call{Input: sc.Steps[3].Input, Step: 3}
	describe := func(calls ...Call) (orders []string) {
		for _, steps := range withSkips(sc, calls) {
			var words []string
			for _, step := range steps {
				words = append(words, map[bool]string{true: step.Skip.String(), false: walletActions[step.Action].Name}[step.IsSkip()])
			}
			orders = append(orders, strings.Join(words, " "))
		}
		return orders
	}
	want := []string{"deposit 1ns 2ns withdraw", "deposit 1ns withdraw 2ns"}
	if got := describe(first, second); !slices.Equal(got, want) {
		t.Errorf("the orders are %q; want %q", got, want)
	}
	if got := describe(second, first); got != nil {
		t.Errorf("the later request comes first in %q", got)
	}
}
