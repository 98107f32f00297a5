package fuzz

import (
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/search/campaign/flaky"
)

// explainLacks adds to a verdict what the test has looked for in vain.
func explainLacks(b *strings.Builder, r *flaky.Result) {
	if r.Unreached != nil {
		fmt.Fprintf(b, "    it has tried in vain to reach %s\n", someOf(r.Unreached))
	}
	if r.Unset != nil {
		fmt.Fprintf(b, "    it has looked for variables that its worlds don't have: %s\n", someOf(r.Unset))
	}
}

// summarizeLacks says how to give tests what they have looked for. Skipped tests are often not listed, so it names that again.
func (f *flakyVerb) summarizeLacks() {
	tell := func(lacks func(*flaky.Result) []string, format string) {
		var tests int
		var all []string
		for _, r := range f.result.Tests {
			if names := lacks(r); names != nil {
				tests, all = tests+1, append(all, names...)
			}
		}
		if slices.Sort(all); tests > 0 {
			fmt.Fprintf(f.err, format, source.Count(tests, "test"), someOf(slices.Compact(all)))
		}
	}
	tell(func(r *flaky.Result) []string { return r.Unset },
		"terrella: %s looked in vain for %s. Worlds get no variables from your shell: put them in a file, and pass --env-file\n")
	tell(func(r *flaky.Result) []string { return r.Unreached },
		"terrella: %s could not reach %s. To give worlds such a server, describe it in a compose file, and pass --compose\n")
}

// someOf lists the first few names.
func someOf(names []string) string {
	const most = 8
	text := outside.Line(strings.Join(names[:min(len(names), most)], ", "))
	if len(names) > most {
		text += fmt.Sprintf(" and %d more", len(names)-most)
	}
	return text
}
