//go:build ignore

package loader

import "strings"

// SimOriginal returns the name that a function has in its own module. Packages of other versions are
// linked as copies, whose paths begin with a mark and eight digits. Keep in sync with package link.
func SimOriginal(name string) string {
	const mark, digits = "terrella.copy/", 8
	pkg, _, _ := strings.Cut(name, "[") // type arguments have paths, too
	if i := strings.Index(pkg, mark); i >= 0 && len(pkg) > i+len(mark)+digits {
		return name[i+len(mark)+digits+1:]
	}
	return name
}
