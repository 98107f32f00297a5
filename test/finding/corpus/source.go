package corpus

import (
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/test/measure"
)

// A Source is a test that can be built with any checkout of Terrella.
type Source struct {
	measure.Module
	Name string // of the module, which several bugs may share
	Test string // as -test.run wants it
}

// Source returns the test that has the bug.
func (b *Bug) Source() (*Source, error) {
	if b.module.ready != "" {
		return nil, fmt.Errorf("%s has its own go.mod, which ties it to one checkout of Terrella", b.Name)
	}
	return &Source{Module: b.module.Module, Name: b.module.name, Test: b.Test}, nil
}

// Fixed returns the same test without the bug, or nil if no fix is known.
func (b *Bug) Fixed() *Source { return b.fixed }

// Symptom returns the pattern that [Bug.Shows] looks for.
func (b *Bug) Symptom() string { return b.symptom.String() }

// withVersion returns the test on the fixed version of its library, which is the first requirement.
func (b *Bug) withVersion(fixed string) *Source {
	s := &Source{Module: b.module.Module, Name: b.module.name + "-fixed", Test: b.Test}
	library, _, _ := strings.Cut(s.Requires[0], " ")
	s.Requires = slices.Concat([]string{library + " " + fixed}, s.Requires[1:])
	return s
}
