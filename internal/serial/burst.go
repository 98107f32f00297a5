package serial

import (
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
)

// burstClients is more than the pools of most programs have connections, and than PostgreSQL allows by default.
const burstClients = 128

// JudgeBurst returns a finding if more calls of a burst were accepted than when the same clients take turns. A race at a
// limit, such as the last items in stock, needs a state that no other scenario reaches.
//
// A limit counts only if it is the same with the world's seed and at a slow pace, so a rate limit is none. Nor is a limit
// of one, since the race of two requests has tried that, and knows which repeats are harmless.
func (s *Spec) JudgeBurst(h History) (Verdict, []Script) {
	return ask(s, func(*profile) (v Verdict) {
		inBurst := 0
		for _, c := range h.Calls {
			if c.Outcome == Accepted {
				inBurst++
			}
		}
		if inBurst <= 2 {
			return v
		}
		script, unhurried := inTurns(h.Scenario, NoPause), inTurns(h.Scenario, 0)
		limit, refusal := s.acceptedIn(script, h.Scenario)
		ownSeed := script
		ownSeed.Variation, ownSeed.Seed = thoroughVariations-1, h.Seed
		differs := func(other Script) bool {
			count, _ := s.acceptedIn(other, h.Scenario)
			return count != limit
		}
		if inBurst <= limit || limit < 2 || slices.ContainsFunc([]Script{ownSeed, unhurried}, differs) {
			return v
		}
		action := s.Actions[h.Calls[0].Action]
		name := action.Name
		anomaly := s.Anomaly(results.NoSerialOrder, h.Scenario, false)
		anomaly.Client = plan.SawAccepted
		anomaly.Differences = differencesOf(results.ResponseTable+action.Route, []string{outcomeColumn}, false)
		f := Finding{Kind: results.NoSerialOrder, Signature: []string{name}, Anomalies: []plan.Anomaly{anomaly}}
		f.Headline = fmt.Sprintf("when %d clients send %s at once, %d are accepted, but only %d one at a time",
			len(h.Calls), name, inBurst, limit)
		f.Lead = fmt.Sprintf("%d %s at once were accepted. One at a time, all after the first %d get %s.",
			inBurst, name, limit, refusal.describe())
		return Verdict{Findings: []Finding{f}}
	})
}

// inTurns returns the script in which the clients of a burst send their requests one at a time; see Step.Pause.
func inTurns(burst *Scenario, pause time.Duration) Script {
	script := Script{Setup: burst.Setup, Settle: burst.Settle, Ending: Unpaused}
	for _, step := range burst.Steps {
		for client := range step.Copies {
			script.Steps = append(script.Steps, Step{Input: Input{step.Action, InBurst + Use(client)}, Pause: pause})
		}
	}
	return script
}

// acceptedIn returns how many requests of a script are accepted, and the last other response.
func (s *Spec) acceptedIn(script Script, sc *Scenario) (count int, refusal Response) {
	for i, r := range s.reference(script).Responses {
		if r = sc.Interpret(script.Steps[i].Action, r); r.Outcome == Accepted {
			count++
		} else {
			refusal = r
		}
	}
	return count, refusal
}

// Stuck returns the calls of a burst that have failed only after a long silence, if most calls did. That is how a
// deadlock looks when timeouts end it. A program that is merely slow keeps responding, and one that sheds load fails at
// once. Alone is how long one such call takes by itself.
func Stuck(burst []Call, alone time.Duration) []Call {
	const minSilence, slowdown = 2 * time.Second, 2 * burstClients
	var lastProgress time.Time
	for _, c := range burst {
		if c.Sent.After(lastProgress) {
			lastProgress = c.Sent
		}
	}
	// If all calls share a processor, none of them may end before the others.
	silence := max(minSilence, slowdown*alone)
	failed := slices.DeleteFunc(slices.Clone(burst), func(c Call) bool { return c.Outcome != Unknown || c.Unlike })
	if 2*len(failed) <= len(burst) {
		return nil
	}
	slices.SortStableFunc(failed, func(a, b Call) int { return a.Done.Compare(b.Done) })
	middle := failed[len(failed)/2].Done
	for _, c := range burst {
		if c.Outcome != Unknown && c.Done.Before(middle) && c.Done.After(lastProgress) {
			lastProgress = c.Done
		}
	}
	if middle.Sub(lastProgress) < silence {
		return nil
	}
	return failed
}
