//go:build !antithesis_before_0_8 && !antithesis_before_0_9

package random

// RandomChoice returns one of things, false if there is none. Before SDK 0.9.0 it had only the
// first result; the module's documentation names the build tags for that.
func RandomChoice[T any](things []T) (T, bool) { return choose(things) }
