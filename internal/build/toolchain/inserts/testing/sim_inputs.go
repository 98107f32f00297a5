//go:build ignore

package testing

import (
	inputlog "internal/testlog"
	"os"
)

func init() { runtime_simAddOffer("testing.simNoteInputs", simNoteInputs) }

// simNoteInputs adds files to what a cached result depends on. The go command ignores a file outside of the test's
// module that was opened, but not one that was logged as the working directory.
func simNoteInputs(files []string) {
	log := inputlog.SimLoggerOfGo()
	dir, err := os.Getwd()
	if log == nil || err != nil {
		return
	}
	for _, name := range append(files, dir) {
		log.Chdir(name)
	}
}
