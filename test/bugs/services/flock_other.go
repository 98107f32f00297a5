//go:build !unix

package services

import (
	"errors"
	"os"
)

// flock says that this system has none.
func flock(*os.File) error { return errors.ErrUnsupported }
