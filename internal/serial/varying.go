package serial

import (
	"cmp"
	"fmt"
	"math/big"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// The same requests may leave different data even without faults. A model has to mask that, so the more often a race
// occurs, the more surely it would be hidden. This file finds out why a place varies, by changing one cause at a time.

// A cause is why a place varies between references.
type cause int

const (
	bytesOrClock cause = iota // as with a short code, or the day of the week
	elapsedTime               // it is a duration that the program has measured
	schedule                  // it is a race
	unknownCause
)

const (
	// exactSchedules is how many runs show whether the order of goroutines matters.
	exactSchedules = 4
	// furtherTwins is how many each variation gets before an alarm. A random choice between two values survives all of
	// them in fewer than one of a thousand tests.
	furtherTwins = 3
)

// An experiment is about one place, and the variations of one script.
type experiment struct {
	*judge
	place compare.Place
	same  []Script
}

// valuesIn returns what a script has left in the place, as one text.
func (e experiment) valuesIn(script Script) string {
	at := func(stage Stage) string {
		return strings.Join(e.model.ValuesAt(e.place, e.result(script, stage)), ", ")
	}
	if last := at(AfterHours); last != "" || script.Ending == Brief {
		return last
	}
	return at(AfterMinutes) // its rows have expired
}

// valuesInAll returns the different values of some scripts.
func (e experiment) valuesInAll(scripts []Script) (values []string) {
	e.need(scripts...)
	for _, script := range scripts {
		if e.reference(script).Failure == "" {
			values = append(values, e.valuesIn(script))
		}
	}
	return distinct(values)
}

// changesIn reports whether any of some twins of a script has other values than that script.
func (e experiment) changesIn(script Script, twins ...Script) bool {
	return len(e.valuesInAll(append([]Script{script}, twins...))) > 1
}

// cause returns why the variations differ, and for a race its different values. The cheap experiments come first.
func (e experiment) cause() (_ cause, values []string) {
	first := e.same[0]
	if e.changesIn(first, e.twinsOf(e.same)...) {
		return bytesOrClock, nil
	}
	var exact []Script
	for n := range exactSchedules {
		exact = append(exact, first.twin(Twin{Schedule: n + 1}))
	}
	values = e.valuesInAll(exact)
	if len(values) == 1 && e.isDuration(values[0]) {
		return elapsedTime, nil
	}
	for n := range furtherTwins {
		for _, script := range e.same {
			if e.changesIn(script, script.twin(Twin{Salt: n + 2, Shift: n + 2})) {
				return bytesOrClock, nil
			}
		}
	}
	if len(values) > 1 {
		return schedule, values
	}
	return unknownCause, nil
}

// isDuration is given the value that the place has in all schedules if work takes no time. A duration is zero then, or
// else becomes another value in all schedules once calls take a fixed time.
func (e experiment) isDuration(value string) bool {
	switch {
	case e.place.Column == "", e.place.IsLink:
		return false
	case strings.ContainsRune(value, '0') && !strings.ContainsAny(value, "123456789"):
		return true
	}
	first := e.same[0]
	slow := e.valuesInAll([]Script{
		first.twin(Twin{Schedule: 1, Slow: true}), first.twin(Twin{Schedule: 2, Slow: true}),
	})
	return len(slow) == 1 && slow[0] != value
}

// accumulates reports whether the only request of a script adds to the place, and does not just replace its value. Two
// such requests then move it further than one, whatever they draw.
func (e experiment) accumulates() bool {
	const runs = 6 // so few values that are merely replaced pass for sums
	once := e.same[0]
	inputs := inputsOf(once.Steps)
	if len(once.Steps) != 1 || len(inputs) != 1 || e.place.Table.Origin != state.Stored || e.IsPair() {
		return false
	}
	twice := once
	twice.Steps = []Step{{Input: inputs[0]}, {Input: Input{inputs[0].Action, Second}}}
	distance := func(script Script) *big.Rat {
		text, isIncrease := compare.Increase(e.valuesIn(script))
		if !isIncrease {
			return nil
		}
		by, _ := new(big.Rat).SetString(text) // it is a decimal number
		return by.Abs(by)
	}
	for n := range runs {
		t := Twin{Salt: n}
		one := distance(once.twin(t))
		if one == nil {
			return false
		}
		if two := distance(twice.twin(t)); two == nil || two.Cmp(one) <= 0 {
			return false
		}
	}
	return true
}

// varyingPlaces returns a finding for each of some places that a race changes, or whose cause is unknown.
func (j *judge) varyingPlaces(places []compare.Place) (races []Finding, unchecked []blindSpot) {
	for _, p := range places {
		variesIn := func(same []Script) bool { return len(experiment{j, p, same}.valuesInAll(same)) > 1 }
		i := slices.IndexFunc(j.varied, variesIn)
		if i < 0 {
			continue
		}
		e := experiment{j, p, j.varied[i]}
		switch cause, values := e.cause(); {
		case cause == schedule:
			races = append(races, j.raceIn(p, values))
		case cause != unknownCause && e.accumulates():
			unchecked = append(unchecked, blindSpot{
				difference: differenceIn(p), entry: nameOf(p),
				what: nameOf(p) + " is a sum of amounts that vary without faults, " +
					"so a lost or repeated one would go unnoticed",
			})
		case cause != unknownCause:
		case p.Column == "": // each number of rows has its own reference, so nothing is masked
		case p.Table.Origin == state.Response: // it is no write
		case p.Table.Origin == state.Read && j.history.Scenario.Stored: // it only shows one
		default:
			unchecked = append(unchecked, blindSpot{
				difference: differenceIn(p), entry: nameOf(p),
				what: nameOf(p) + " differs between runs without faults, although it is no id, time or duration, " +
					"so a wrong value would go unnoticed",
			})
		}
	}
	return races, unchecked
}

func nameOf(p compare.Place) string {
	if p.Column == "" {
		return p.Table.FullName()
	}
	return p.Table.Name + "." + p.Column
}

func differenceIn(p compare.Place) plan.Difference {
	if column := cmp.Or(p.Column, p.Table.ListName()); column != "" {
		return differencesOf(p.Table.Name, []string{column}, false)[0]
	}
	return differencesOf(p.Table.Name, nil, false)[0]
}

// raceIn returns the finding for a place that has different values in different schedules.
func (j *judge) raceIn(p compare.Place, values []string) Finding {
	anomaly := j.Anomaly(results.NoSerialOrder, j.history.Scenario, false)
	anomaly.Client = plan.SawAccepted
	one, other := source.Apart(values[0], values[1], maxValueLen)
	what := fmt.Sprintf("%s is %s in one schedule and %s in another", nameOf(p), orNull(one), orNull(other))
	options := []string{optionToIgnore(nameOf(p))}
	switch {
	case p.IsLink:
		what = nameOf(p) + " refers to one row in one schedule, and to another row in another"
	case p.Column == "":
		what = fmt.Sprintf("the number of new rows in %s is %s in one schedule and %s in another",
			nameOf(p), one, other)
		options = nil // an entry for the table would hide its ordinary rows too
	}
	return Finding{
		Kind: results.NoSerialOrder, Signature: []string{nameOf(p)}, OfReferences: true,
		Anomalies: []plan.Anomaly{anomaly.Adding(differenceIn(p))},
		Headline:  what + ", even without faults and one request at a time",
		Remark: "Neither the random bytes nor the clock change it, but only the order of goroutines or of a map, " +
			"so it is a race within the work of one request.",
		Advice: results.Advice{Options: options},
	}
}

func orNull(value string) string {
	if value == "" {
		return "NULL"
	}
	return value
}

func optionToIgnore(entries ...string) string {
	return "If that does not matter, add to workload.Serial: " + results.IgnoreLine(entries)
}
