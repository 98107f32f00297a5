//go:build ignore

package runtime

import (
	"internal/stringslite"
	_ "unsafe" // for linkname
)

// A test binary can hold main packages, which run as processes of nodes; see package link. The
// packages that only they import are dormant: neither the binary nor the test initializes them.

// simDormant has the paths of the dormant packages, each after a newline. The file that links the
// programs gives it its value.
//
//go:linkname simDormant
var simDormant string

// simLinked reports whether the binary holds programs.
func simLinked() bool { return simDormant != "" }

// findDormant marks the dormant packages as done, before any package is initialized.
func (s *simImagesType) findDormant() {
	if !simLinked() {
		return
	}
	s.byPath, s.dormant = make(map[string]*initTask), make(map[*initTask]bool)
	for _, t := range s.tasks {
		s.byPath[t.pkg().path] = t
	}
	for rest := simDormant; rest != ""; {
		var path string
		path, rest, _ = stringslite.Cut(rest, "\n")
		if t := s.byPath[path]; t != nil && !t.copied() {
			t.state, s.dormant[t] = 2, true
		}
	}
}

// initialize runs the init functions of some packages, in that order. Nil stands for those of the test.
func (s *simImagesType) initialize(packages []string) {
	for _, path := range packages {
		if t := s.byPath[path]; t != nil {
			t.again()
		}
	}
	if packages != nil {
		return
	}
	for _, t := range s.tasks {
		if !s.dormant[t] {
			t.again()
		}
	}
}

// simOriginal returns the path that a package has in its own module. Keep in sync with the linker's.
func simOriginal(path string) string {
	const mark, digits = "terrella.copy/", 8
	if _, rest, ok := stringslite.Cut(path, mark); ok && len(rest) > digits {
		return rest[digits+1:]
	}
	return path
}
