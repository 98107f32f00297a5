package serial

import (
	"cmp"
	"slices"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
)

// Two releases may each be free of races, and still take different locks. So the usual races run again while both are
// up. Their references stop the deploy at the same stage, and send each request to the same release, one at a time.

// IsRaceOfReleases reports whether a scenario has one release overtake the other.
func (sc *Scenario) IsRaceOfReleases() bool { return sc.Rollout.IsRacing() }

// addRacesOfReleases repeats some of the scenarios that have been listed, at each stage that has both releases.
func (l *lister) addRacesOfReleases() {
	if l.Deploy == nil {
		return
	}
	usual := slices.Clone(l.list)
	for _, stage := range l.Deploy.racingRollouts() {
		for _, listed := range usual {
			replicasMayRace := stage.Server != "" && (listed.Purpose == results.Alone || listed.Purpose == results.Job)
			if listed.Purpose == results.Race || replicasMayRace {
				l.list = append(l.list, l.raceAt(stage, listed))
			}
		}
	}
}

// raceAt returns a scenario as a race of releases.
func (l *lister) raceAt(stage plan.Rollout, s results.Scenario) results.Scenario {
	if s.HasOvertaking() {
		opposite := stage
		opposite.Server = stage.Server.Other()
		s.Reverse = l.openingOfOvertaker(s) + opposite.String()
	}
	for _, n := range changing(l.Deploy.Nodes[:stage.Upgraded]) {
		if !n.IsJob {
			s.Upgraded = append(s.Upgraded, n.Name)
		}
	}
	s.Purpose, s.Rollout = results.Race, &stage
	s.Opening += stage.String()
	s.Code += stage.String()
	s.Single, s.Sides = "", nil
	return s
}

// openingOfOvertaker returns one that shows the calls of the second request of a race.
func (l *lister) openingOfOvertaker(race results.Scenario) string {
	if !race.HasJob {
		return cmp.Or(race.Reverse, race.Opening)
	}
	t := l.profile.best(l.index(race.Steps[len(race.Steps)-1].Request))
	return l.describe(results.Alone, results.SameRows, t.setup, l.send(t.action, plan.Afterwards)).Opening
}

// routed returns the steps of a race of releases, each with the release that gets its request.
func routed(steps []Step, first plan.Release) []Step {
	steps = slices.Clone(steps)
	for i, step := range steps {
		if step.Start == plan.Overtaking {
			steps[i].To = first.Other()
		} else if !step.IsSkip() {
			steps[i].To = first
		}
	}
	return steps
}

// resolveRace finds out whether the requests of a race of releases can be sent.
func (s *Spec) resolveRace(sc *Scenario) {
	sc.upgrades = []Upgrade{UpgradeMidway}
	if s.reference(s.orders(usualHistory(sc), false)[0].script).SetupError != "" {
		sc.NotDeployed = "the releases do not race for data that the old one can't prepare"
	}
}
