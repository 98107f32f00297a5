//go:build !linux || !amd64

package stub

import "errors"

// Probe returns why this system can't run real programs in a world.
func Probe() error { return errors.New("they need linux/amd64") }
