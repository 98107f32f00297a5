// Package probe runs the worlds in which terrella init tries requests. Package explore decides what to send.
//
// The test that calls it says only how the stack starts. All else comes from a file, so that trying one more request
// compiles nothing.
package probe

import (
	"encoding/json"
	"os"
	"testing"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/setup/explore"
	"github.com/terrella-go/terrella/sim"
)

// largestInput limits the file with the guesses, in bytes.
const largestInput = 1 << 30

// Run reads the guesses from the file that explore.FileVariable names, and writes its findings beside it. Start
// returns a list, which may have a *compose.Stack and a *services.LoginProvider.
func Run(t *testing.T, start func(*sim.World) any) {
	file := os.Getenv(explore.FileVariable)
	var g explore.Guesses
	text, err := outside.ReadFile(file, largestInput)
	if err == nil {
		err = json.Unmarshal(text, &g)
	}
	if err != nil {
		t.Fatal(err)
	}
	config := sim.Config{Runs: 1, Parallel: 1, PanicIsCrash: true, AllowLeaks: true, Start: g.Start}
	findings := explore.Run(g, func(visit func(explore.System)) {
		t.Run("world", func(t *testing.T) {
			config.Test(t, func(w *sim.World) {
				visit(newSystem(w, start(w).([]any)))
				w.T().SkipNow() // a world that passes would run again, to check that it is deterministic
			})
		})
	})
	text, _ = json.Marshal(findings) // it has only texts and numbers
	if err := wholefile.Write(file+explore.FindingsSuffix, text); err != nil {
		t.Fatal(err)
	}
}
