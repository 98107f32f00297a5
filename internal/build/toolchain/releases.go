package toolchain

import (
	"errors"
	"fmt"
	"go/version"
	"os"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/base/project"
)

// oldest and newest are the minor releases that the edits were made for.
const (
	oldest = 27
	newest = 28
)

// recommended is the newest stable release on which the tests have run.
const recommended = "go1.27.5"

// Releases names the oldest and the newest release that can be patched, without the third number:
// "go1.26".
func Releases() (first, last string) {
	return fmt.Sprintf("go1.%d", oldest), fmt.Sprintf("go1.%d", newest)
}

// Release returns the release of what a Go installation, or a binary, says of its version. That may
// also name who has packaged it, and experiments: "go1.26.8 (Red Hat 1.26.8-1.el10)", "go1.25.5
// X:jsonv2" or "go1.26.8-X:jsonv2".
func Release(version string) string {
	version, _, _ = strings.Cut(version, " ")
	version, _, _ = strings.Cut(version, "-X:")
	return strings.TrimSuffix(version, suffix)
}

// Minor returns the second number of a release name such as go1.26.8 or go1.27rc1.
func Minor(release string) (int, bool) {
	rest, ok := strings.CutPrefix(release, "go1.")
	if !ok {
		return 0, false
	}
	end := 0
	for end < len(rest) && '0' <= rest[end] && rest[end] <= '9' {
		end++
	}
	n, err := strconv.Atoi(rest[:end])
	return n, err == nil
}

// supported returns the second number of a release that can be patched, or an error that says that
// it can't.
func supported(release string) (int, error) {
	n, ok := Minor(release)
	if !ok || n < oldest || n > newest {
		return 0, &UnsupportedError{release}
	}
	return n, nil
}

// An UnsupportedError reports a release that this version of Terrella was not made for.
type UnsupportedError struct{ Release string }

func (e *UnsupportedError) Error() string {
	return fmt.Sprintf("%s is not supported: this version of Terrella works with Go 1.%d to 1.%d. %s",
		e.Release, oldest, newest, Advice())
}

// Supported returns an UnsupportedError unless Terrella knows the release of a version, such as runtime.Version.
func Supported(version string) error {
	_, err := supported(Release(version))
	return err
}

// Advice says how the tests of the current module can run when its release of Go can't be patched.
func Advice() string {
	dir, _ := os.Getwd() // else no module is found
	return adviceFor(project.GoVersion(project.ModuleRoot(dir)))
}

// adviceFor is Advice for a module whose go line asks for a version, such as "go1.26.0".
func adviceFor(needed string) string {
	release, text := recommended, "Update Terrella, or run the tests that have worlds like this:"
	switch minor, _ := Minor(needed); {
	case minor > newest:
		text = fmt.Sprintf("Update Terrella, or lower the go line of go.mod to %s and run the tests like this:",
			strings.TrimPrefix(recommended, "go"))
	case version.Compare(needed, recommended) <= 0:
	case needed == version.Lang(needed): // no toolchain has such a name
		release = needed + ".0"
	default:
		release = needed
	}
	return text + "\n    GOTOOLCHAIN=" + release + " go test ./..."
}

// Moved returns the places that an installation of any release lacks: what keeps it from being
// supported, or a MovedError. Releases newer than the supported ones are tried with the edits for
// the newest.
func Moved(from Installation) error {
	n, ok := Minor(from.Release)
	if !ok {
		return &UnsupportedError{from.Release}
	}
	_, inLibrary := edited(from, n, "", edits)
	_, inCompiler := edited(from, n, "cmd/", compilerEdits)
	return errors.Join(inLibrary, inCompiler)
}
