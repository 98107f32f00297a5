//go:build !linux

package worker

import "errors"

// Confines reports whether [Program.Confined] works here.
func Confines(string) bool { return false }

func confined(string, func() error) error { return errors.ErrUnsupported }
