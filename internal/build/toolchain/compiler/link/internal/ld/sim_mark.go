//go:build ignore

package ld

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// simMark sets the version of Go that a binary reports. That of a test is the release, which failure
// files note. Any other program gets a suffix, so that nobody takes it for one with Go's own runtime.
func simMark() {
	if strdata["testing.testBinary"] == "1" {
		return
	}
	// The go command gives this name to what it builds or installs, but not to what it only runs.
	if strings.HasPrefix(filepath.Base(*flagOutfile), "a.out") {
		fmt.Fprintln(os.Stderr, "terrella: warning: this program is linked with Terrella's patched Go runtime, which is meant for tests. "+
			"Don't ship it: build it with your own go command, outside of go test and without the variables of `terrella env`.")
	}
	const version = "runtime.buildVersion"
	release, experiments, _ := strings.Cut(strdata[version], " ")
	strdata[version] = strings.TrimSpace(release + "-terrella " + experiments)
}
