//go:build ignore

package objabi

// simVersion is the version of the compiler's patch. The linker sets it.
var simVersion string
