package serial

import (
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
)

// A Workload is what a test has listed.
type Workload struct {
	Actions []Action
	Ignore  []string
	// Pair is zero unless the actions come from an existing test.
	Pair Pair
	// Deploy is nil unless the test names a new release.
	Deploy *Deploy
}

// An Action is a request or a function that the test lists. Others know it by its index.
type Action struct {
	// Name is unique. Route is the same for actions that differ only in their data.
	Name, Route string
	// Mutation is the name of its mutation of GraphQL, or "". Such an action has an Alias, by which stored files may
	// know it: its route and its number, as in "POST /graphql #2".
	Mutation, Alias string
	// Reads says that it changes nothing.
	Reads bool
	// Idempotent says that it must have one effect, however often it is sent with one value.
	Idempotent bool
	// Commutes says that its order among the other such actions must not matter.
	Commutes bool
	// Varies says that it has a placeholder for a new value.
	Varies bool
	// Needs are the earlier actions whose responses it uses, directly or not, in order.
	Needs []int
}

// writes returns the actions that may change something.
func (w *Workload) writes() (actions []int) {
	for i, a := range w.Actions {
		if !a.Reads {
			actions = append(actions, i)
		}
	}
	return actions
}

// SetupInputs returns what a world sends to prepare its data with some actions. Most of them are sent twice, so that
// the final request gets data of its own. An action that has nothing to do with any response is sent once, since a
// second deposit, for example, would leave enough for both withdrawals of a race.
func (w *Workload) SetupInputs(setup []int) (inputs []Input) {
	isNeeded := func(action int) bool {
		return slices.ContainsFunc(w.Actions, func(a Action) bool { return slices.Contains(a.Needs, action) })
	}
	for i, action := range setup {
		if w.Actions[action].Needs != nil || slices.ContainsFunc(setup[i:], isNeeded) {
			inputs = append(inputs, Input{action, FinalSetup})
		}
	}
	for _, action := range setup {
		inputs = append(inputs, Input{action, MainSetup})
	}
	return inputs
}

// An Input is an action with a value. Equal inputs send the same bytes.
type Input struct {
	Action int
	Use    Use
}

// A Use says what an action is sent for. Each use has its own value.
type Use int

const (
	Main       Use = iota
	Second         // the same action with another value
	Final          // after healing
	MainSetup      // for the sake of Main and Second
	FinalSetup     // for the sake of Final
	InBurst        // and all higher numbers, one for each client
)

// Value returns what the placeholders of an input stand for, given how many actions the test lists.
func (in Input) Value(actions int) string {
	return fmt.Sprint("value-", int(in.Use)*actions+in.Action+1)
}

// A Step is a [plan.Step] whose request has been looked up.
type Step struct {
	Input
	Start  plan.Start    `json:",omitempty"`
	Copies int           `json:",omitempty"`
	Skip   time.Duration `json:",omitempty"`
	// To is the release that gets the request in a race of releases. It is "" if the client can't choose.
	To plan.Release `json:",omitempty"`
	// Pause is for the steps of a script. It is how long the step comes after the previous response.
	Pause time.Duration `json:",omitempty"`
}

// IsSkip reports whether the step skips ahead in time, and sends nothing.
func (s Step) IsSkip() bool { return s.Skip > 0 }

// Skipped returns the sum of the skips among some steps.
func Skipped(steps []Step) (sum time.Duration) {
	for _, s := range steps {
		sum += s.Skip
	}
	return sum
}

// inputsOf returns the inputs of the steps that send something.
func inputsOf(steps []Step) (inputs []Input) {
	for _, s := range steps {
		if !s.IsSkip() {
			inputs = append(inputs, s.Input)
		}
	}
	return inputs
}
