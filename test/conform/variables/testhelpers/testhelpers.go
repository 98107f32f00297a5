// Package testhelpers is a helper that only the test's function uses.
package testhelpers

var last int

// NextID returns 1, 2, 3 and so on.
func NextID() int {
	last++
	return last
}
