package worker

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
)

// Journal is the environment variable that names a file for notes. Whoever runs `go test` sets it,
// because the go command's exit code says only that something failed.
const Journal = "TERRELLA_JOURNAL"

// AsksForHosts is the environment variable by which terrella init asks each world for a note with [Note.Outside].
const AsksForHosts = "TERRELLA_OUTSIDE_HOSTS"

// Keys of the attributes by which a test says in `go test -json` how many worlds it has run, and in
// which file its failure is.
const (
	WorldsKey = "sim.worlds"
	FileKey   = "sim.failure"
)

// A Note is what a test process that is no worker leaves in the journal. It is about a test that is not
// deterministic, says why the process refused to run, or tells terrella init about a stack.
type Note struct {
	Package string      `json:"package,omitempty"`
	Test    string      `json:"test,omitempty"`
	Seed    plan.Number `json:"seed,omitempty"` // two runs of it differ
	Refused string      `json:"refused,omitempty"`
	// Remedies are options of package compose with which the test would not fail.
	Remedies []Remedy `json:"remedies,omitempty"`
	// Outside has the hosts beyond the test's stack that its programs have called, or have tried to.
	Outside []OutsideHost `json:"outside,omitempty"`
	// Ran is what the worlds of a passing test have run.
	Ran results.ServiceCounts `json:"ran,omitempty"`
}

// A Remedy is a piece of Go code, and the problem that it removes.
type Remedy struct {
	Code    string `json:"code"`
	Problem string `json:"problem"`
}

// An OutsideHost says what has come of the calls to one host.
type OutsideHost struct {
	Name string `json:"name"`
	// Unknown says that no node has that name. The other fields are for a host that has a fake.
	Unknown bool `json:"unknown,omitempty"`
	// Called says that the fake has got a request or a mail.
	Called bool `json:"called,omitempty"`
	// EmptyResponses are the routes for which the fake has had no sample, such as "POST /v1/charges".
	EmptyResponses []string `json:"empty_responses,omitempty"`
	// ClosedPorts were dialled in vain.
	ClosedPorts []int `json:"closed_ports,omitempty"`
	// Issuer is the URL at which the programs seem to expect a login provider, or "".
	Issuer string `json:"issuer,omitempty"`
	// Audiences are the settings that such a provider's tokens may have to name.
	Audiences []string `json:"audiences,omitempty"`
}

// Leave writes a note to the journal, if there is one.
func Leave(n Note) {
	name := os.Getenv(Journal)
	if name == "" {
		return
	}
	line, err := json.Marshal(n)
	var f *os.File
	if err == nil {
		f, err = os.OpenFile(name, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o666)
	}
	if err == nil {
		_, err = f.Write(append(line, '\n')) // in one piece: other processes write there too
		f.Close()
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "sim: cannot write to the journal of terrella: %v\n", err)
	}
}

// ReadJournal returns the notes in a file. With an error it returns those before it.
func ReadJournal(name string) ([]Note, error) {
	data, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	var all []Note
	for line := range bytes.Lines(data) {
		var n Note
		if err := json.Unmarshal(line, &n); err != nil {
			return all, fmt.Errorf("line %d of the journal can't be read: %w", len(all)+1, err)
		}
		all = append(all, n)
	}
	return all, nil
}
