package results

import "github.com/terrella-go/terrella/internal/failure/plan"

// RacesTest is the name of the test that is made of a package's tests. No function of the user can have it.
const RacesTest = "races"

// Races is what the search for races among the requests of a package's tests has come to. The test binary writes it to
// the file [Integration.Result].
type Races struct {
	// Routes are the routes whose requests changed stored data.
	Routes   []Route       `json:"routes,omitempty"`
	Findings []RaceFinding `json:"findings,omitempty"`
	// Lost has a sentence for each route that was checked when the baseline was written, and no longer is.
	Lost []string `json:"lost,omitempty"`
	// Warnings name the tests that did not pass in worlds, the stores that can't be read, and the requests that
	// changed no readable data.
	Warnings []string `json:"warnings,omitempty"`
}

// A Route has a star for each parameter in its name.
type Route struct {
	Name string `json:"name"`
	// With has the routes with whose requests its own have overlapped.
	With []string `json:"with,omitempty"`
	// LeftOut says why it has not overlapped with itself, or is empty.
	LeftOut string `json:"left_out,omitempty"`
}

// A RaceFinding is one that the baseline lacks.
type RaceFinding struct {
	plan.Anomaly
	// File names its failure file, as seen from the package's directory. It may be empty.
	File string `json:"file,omitempty"`
}
