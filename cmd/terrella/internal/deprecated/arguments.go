package deprecated

import (
	"errors"
	"io/fs"
	"os"
	"strconv"

	"github.com/terrella-go/terrella/internal/plan"
)

// NamesWorld reports whether an argument is a failure file or a seed. Anything else is taken for a
// trace, whatever its extension.
func NamesWorld(arg string) bool {
	info, err := os.Stat(arg)
	switch {
	case err != nil:
		_, err = strconv.ParseUint(arg, 0, 64)
	case info.Mode().IsRegular():
		_, err = plan.ReadFile(arg)
	default:
		return false // a pipe can be read only once
	}
	return err == nil
}

// CheckShrinkOutput returns an error unless the --output of shrink is free. No failure may be lost.
func CheckShrinkOutput(failure, output string) error {
	switch _, err := os.Stat(output); {
	case output == "", errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return usage("--output: %v", err)
	case sameFile(failure, output):
		return usage("--output is %s itself, which is kept: name another file", failure)
	}
	return usage("--output: there is a %s already: name another file, or remove it", output)
}
