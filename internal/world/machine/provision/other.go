//go:build !linux

package provision

import (
	"errors"

	"github.com/terrella-go/terrella/internal/world/hooks"
)

// Cached fails, because only Linux runs real programs in worlds.
func Cached(kind, name string, s Step) (*hooks.Image, error) { return nil, errors.ErrUnsupported }

// Output fails for the same reason.
func Output(s Step) ([]byte, error) { return nil, errors.ErrUnsupported }

// Drive does too.
func Drive(Step, Driver) error { return errors.ErrUnsupported }

// FirstStart returns no shortcut.
func FirstStart(Container) (*Shortcut, error) { return nil, nil }
