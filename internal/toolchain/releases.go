package toolchain

import (
	"fmt"
	"strconv"
	"strings"
)

// oldest and newest are the minor releases that the edits were made for.
const (
	oldest = 25
	newest = 27
)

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
	return fmt.Sprintf("%s is not supported: this version of Terrella works with Go 1.%d to 1.%d; "+
		"select one with GOTOOLCHAIN, or update Terrella", e.Release, oldest, newest)
}

// Moved returns the places that an installation of any release lacks: what keeps it from being
// supported, or a MovedError. Releases newer than the supported ones are tried with the edits for
// the newest.
func Moved(from Installation) error {
	n, ok := Minor(from.Release)
	if !ok {
		return &UnsupportedError{from.Release}
	}
	_, err := edited(from, n, "", edits)
	return err
}
