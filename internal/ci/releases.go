package main

import (
	"fmt"
	"os"
	"os/exec"
	"strings"

	"github.com/terrella-go/terrella/internal/build/toolchain"
)

// fallback are tried where the go command can't tell which releases there are.
const fallback = "go 1.27.5 1.28rc1"

// namedReleases has the releases that the flag -releases names, with commas between them.
var namedReleases string

// fetchReleases has the go command fetch the newest patch release of each supported minor release,
// and the newest release candidate of the next, if there is one. What can't be fetched gives way to
// the one before. If the user has named releases, it fetches only these.
func fetchReleases() ([]string, error) {
	if namedReleases != "" {
		names := strings.Split(namedReleases, ",")
		for _, name := range names {
			if minorOf(name) == 0 || !fetches(name) {
				return nil, fmt.Errorf("-releases has %q, which is no release of Go that can be fetched", name)
			}
		}
		return names, nil
	}
	out, err := exec.Command("go", "list", "-m", "-versions", "go").Output()
	if err != nil {
		fmt.Printf("ci: cannot tell which Go releases there are (%v): trying some\n", err)
		out = []byte(fallback)
	}
	versions := strings.Fields(string(out))
	oldest, newest := toolchain.Releases()
	first, last := minorOf(oldest), minorOf(newest)
	var found []string
	for minor := first; minor <= last+1; minor++ {
		name := newestOf(versions, minor, fetches)
		switch {
		case name != "":
			found = append(found, name)
		case minor <= last:
			return nil, fmt.Errorf("no release of Go 1.%d can be fetched", minor)
		}
	}
	return found, nil
}

// newestOf returns the newest release of a minor one that can be fetched, "" if there is none.
// versions are in order, as the go command lists them: "1.27rc1", "1.27.0", "1.27.1".
func newestOf(versions []string, minor int, fetch func(name string) bool) string {
	for i := len(versions) - 1; i >= 0; i-- {
		if name := "go" + versions[i]; minorOf(name) == minor && fetch(name) {
			return name
		}
	}
	return ""
}

// minorOf returns the second number of a release's name, 0 if there is none.
func minorOf(name string) int {
	n, _ := toolchain.Minor(name)
	return n
}

// fetches has the go command fetch a toolchain into the module cache.
func fetches(name string) bool {
	cmd := exec.Command("go", "version")
	cmd.Env = append(os.Environ(), "GOTOOLCHAIN="+name)
	out, err := cmd.CombinedOutput()
	fmt.Printf("%s", out)
	return err == nil
}
