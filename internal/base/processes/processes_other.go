//go:build !unix

package processes

import (
	"errors"
	"os"
)

func parent(int) (Process, bool)   { return Process{}, false }
func children(int) []Process       { return nil }
func withVariable(string) []int    { return nil }
func programs() []string           { return nil }
func dir(int) (string, error)      { return "", errors.ErrUnsupported }
func environ(int) []string         { return nil }
func stderr(int) (*os.File, error) { return nil, errors.ErrUnsupported }
