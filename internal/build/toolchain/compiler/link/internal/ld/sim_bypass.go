//go:build ignore

package ld

import (
	"slices"
	"strings"

	"cmd/link/internal/loader"
)

// simNoteBypasses tells the runtime which packages refer to parts of it that stay real.
func simNoteBypasses(ctxt *Link) {
	if lines := slices.Sorted(slices.Values(loader.SimBypasses)); len(lines) > 0 {
		addstrdata1(ctxt, "runtime.simBypasses="+strings.Join(slices.Compact(lines), "\n"))
	}
}
