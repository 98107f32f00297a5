//go:build ignore

package loader

// SimBypasses has a line for each reference of a program to something that stays real, with the package
// that refers to it and its name.
var SimBypasses []string

// simRedirect returns the name of the symbol that a package gets when it refers to one by name. The tables
// are generated: see bypasses.go of the toolchain.
func (l *Loader) simRedirect(pkg, name string, version int) string {
	if simStd[pkg] {
		return name
	}
	original := SimOriginal(name)
	if simUnsimulated[original] {
		SimBypasses = append(SimBypasses, SimOriginal(pkg)+" "+original)
	}
	// Some replacements exist only on Linux.
	if to := simRedirected[original]; to != "" && l.Lookup(to, version) != 0 {
		return to
	}
	return name
}
