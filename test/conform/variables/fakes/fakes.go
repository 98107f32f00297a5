// Package fakes is there for tests, but its name does not say so.
package fakes

import "testing"

var lost, doubled int

// Misbehave counts a lost message and a doubled one.
func Misbehave() { lost, doubled = lost+1, doubled+1 }

// NoneLost is small enough to be inlined.
func NoneLost(t testing.TB) {
	if lost > 0 {
		t.Fail()
	}
}

// NoneDoubled is not inlined.
//
//go:noinline
func NoneDoubled(t *testing.T) {
	if doubled > 0 {
		t.Errorf("%d are doubled", doubled)
	}
}
