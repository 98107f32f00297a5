package plan

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// An Anomaly is what went wrong in a world of workload.Serial. It has no seed, value or line of code, so it is the
// same wherever a fault interrupts one sequence of writes, and it survives refactoring. Users know it as a finding.
type Anomaly struct {
	// Kind is a property such as "partial effect".
	Kind string `json:"kind"`
	// Request names the request or the job. With names the other request of a race, or is empty.
	Request string `json:"request"`
	With    string `json:"with,omitempty"`
	// Aliases has Request and With by the other names that a known anomaly may have for them, if there are any.
	Aliases map[string]string `json:"aliases,omitempty"`
	// Client is empty if it does not matter what the client was told, as after a panic.
	Client ClientView `json:"client,omitempty"`
	// Differences are sorted. There may be none.
	Differences []Difference `json:"differences,omitempty"`
	// Interrupted says that the world had a race and also a fault, so either of them may be to blame.
	Interrupted bool `json:"interrupted,omitempty"`
	// SeveralFaults says that the fault which has given the client an error may not be the one to blame.
	SeveralFaults bool `json:"several_faults,omitempty"`
	// PowerFailure says that a power failure has taken something from a disk. A finding has it if all its worlds do.
	PowerFailure bool `json:"power_failure,omitempty"`
}

// UncheckedWrite is the kind of an anomaly whose differences are those that a test would not notice.
const UncheckedWrite = "unchecked write"

// WithBurst stands for the other requests of a burst.
const WithBurst = "a burst"

// These stand for the parts of a deploy.
const (
	WithDeploy       = "a deploy"          // during which the request was sent
	WithMigration    = "a later deploy"    // after its work was done
	WithRelease      = "an earlier deploy" // before it was sent
	WithRollback     = "a rollback"
	WithInterruption = "an interrupted deploy" // after its work was done
)

// IsPartOfDeploy reports whether a name in an anomaly is one of those.
func IsPartOfDeploy(name string) bool {
	return slices.Contains([]string{WithDeploy, WithMigration, WithRelease, WithRollback, WithInterruption}, name)
}

// ClientView is what a client has learnt of its request.
type ClientView string

const (
	SawAccepted ClientView = "accepted"
	SawRefused  ClientView = "refused"
	// SawError is also for a request without any response.
	SawError ClientView = "error"
)

// A Difference is one part of an [Anomaly].
type Difference struct {
	How How `json:"how"`
	// Where is a table, a column such as "orders.status", or a message.
	Where string `json:"where"`
}

// How says in which way something differs from a serial order.
type How string

const (
	Missing How = "missing" // a table lacks a row
	Extra   How = "extra"   // a table has a row too many
	Column  How = "column"  // a column has another value
	Message How = "message" // a program has ended with these words
)

var (
	inputValue  = regexp.MustCompile(`\bvalue-\d+`)
	generatedID = regexp.MustCompile(`[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}|\b\d{5,}\b`)
)

// StableName takes out of the name of a table or a column what depends on the run, or on the number of the test's
// requests. For example, the field "stock.value-3" of some JSON becomes "stock.$value".
func StableName(name string) string {
	return generatedID.ReplaceAllLiteralString(inputValue.ReplaceAllLiteralString(name, "$value"), "$id")
}

// Compare orders differences by their tables.
func (d Difference) Compare(other Difference) int {
	return cmp.Or(strings.Compare(d.Where, other.Where), cmp.Compare(d.How, other.How))
}

// IsIn reports whether the difference is in the rows of a table.
func (d Difference) IsIn(table string) bool {
	if d.How == Column {
		return strings.HasPrefix(d.Where, table+".")
	}
	return d.How != Message && d.Where == table
}

// Adding returns a copy of the anomaly that has some more differences.
func (a Anomaly) Adding(more ...Difference) Anomaly {
	a.Differences = slices.Concat(a.Differences, more)
	slices.SortFunc(a.Differences, Difference.Compare)
	a.Differences = slices.Compact(a.Differences)
	return a
}

// Title says what went wrong with which request, as in "lost effect: POST /orders → accepted".
func (a Anomaly) Title() string {
	text := a.Kind + ": " + a.Request
	switch a.With {
	case "":
	case WithDeploy:
		text += " during a deploy"
	case WithMigration:
		text += " before a deploy"
	case WithRelease:
		text += " after a deploy"
	case WithRollback:
		text += " around a rollback"
	case WithInterruption:
		text += " before an interrupted deploy"
	default:
		text += " racing with " + a.With
	}
	switch a.Client {
	case SawAccepted, SawRefused:
		text += " → " + string(a.Client)
	case SawError:
		text += ", after an error"
	}
	if a.PowerFailure {
		text += ", with a power failure"
	}
	return text
}

// Details lists the differences in words, with one phrase for each way to differ.
func (a Anomaly) Details() (phrases []string) {
	type way struct {
		how    How
		prefix string
	}
	ways := []way{{Missing, "rows missing from "}, {Extra, "extra rows in "}, {Column, "wrong values in "}, {Message, ""}}
	if a.Kind == UncheckedWrite { // nothing has gone wrong yet
		ways = []way{{Missing, "writes to "}, {Column, "values in "}, {Message, ""}}
	}
	for _, way := range ways {
		var places []string
		for _, d := range a.Differences {
			if d.How == way.how {
				places = append(places, d.Where)
			}
		}
		if places != nil {
			phrases = append(phrases, way.prefix+strings.Join(places, ", "))
		}
	}
	return phrases
}
