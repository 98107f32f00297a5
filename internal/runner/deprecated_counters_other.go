//go:build go1.29

package runner

// coverageCounters returns nothing: a release that is not supported yet may refuse to link the
// runtime's function. To support it, raise the release in the build constraints of both files.
func coverageCounters() []counterBlob { return nil }
