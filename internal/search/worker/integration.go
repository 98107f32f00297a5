package worker

import (
	"encoding/json"
	"os"
	"sync"

	"github.com/terrella-go/terrella/internal/failure/plan"
)

// An Integration tells the workers of existing tests to give them servers.
type Integration struct {
	plan.Integration
	// Probe says that no server starts. The worlds only note which ones a test asks for.
	Probe bool
	// AfterOthers says that each world first runs the tests that come before in the package.
	AfterOthers bool
	// Variables are given to the test, besides those of its files.
	Variables map[string]string
	Library   Library

	// These are for Races, and may be zero.

	// Tests are those whose requests overlap. By default all do.
	Tests []string
	// Command repeats the search, and Result names the file that gets its [Races].
	Command, Result string
}

// A Library says where a binary of existing tests has got Terrella from. Their module does not say so.
type Library struct {
	Toolchain string // its directory
	Source    string // the directory of the main module
	Version   string // of that, unless it is a clone
}

// integrationVariable holds an Integration. Unlike the variable of a Config, a worker's own workers inherit it.
const integrationVariable = "TERRELLA_INTEGRATION"

func (i *Integration) variable() string {
	text, _ := json.Marshal(i) // it is plain data
	return integrationVariable + "=" + string(text)
}

// OwnIntegration returns that of this process, or nil if it has none.
var OwnIntegration = sync.OnceValue(func() (i *Integration) {
	if json.Unmarshal([]byte(os.Getenv(integrationVariable)), &i) != nil {
		return nil
	}
	return i
})
