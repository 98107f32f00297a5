//go:build antithesis_before_0_8 || antithesis_before_0_9

package random

// RandomChoice returns one of things, or the zero value if there is none.
func RandomChoice[T any](things []T) T {
	thing, _ := choose(things)
	return thing
}
