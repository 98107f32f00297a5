//go:build !linux || !(amd64 || arm64)

package stub

import "errors"

// Probe returns why this system can't run real programs in a world.
func Probe() error { return errors.New("they need Linux on amd64 or arm64") }
