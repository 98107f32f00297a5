package recipe

import (
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/world/kernel/patched"
	"github.com/terrella-go/terrella/internal/world/machine/provision"
)

var (
	programVersion = regexp.MustCompile(`[0-9]+(\.[0-9]+)+|[0-9]+`)
	// TagVersion matches the version at the start of an image's tag.
	TagVersion = regexp.MustCompile(`^[0-9]+(\.[0-9]+)*`)
)

// hasWorlds is false in the command, which reads recipes for the plan of terrella init and follows none.
func hasWorlds() bool { return patched.Version() != "" }

// VersionOf returns the version that an installed program prints when it is given a flag.
func VersionOf(program, flag string) (string, error) {
	if !hasWorlds() {
		cmd := exec.Command(program, flag)
		cmd.Env = []string{"LC_ALL=C"}
		text, err := cmd.CombinedOutput()
		return programVersion.FindString(strings.TrimPrefix(string(text), program)), err
	}
	image, err := resultOf([]provision.Step{{
		Script: `"$@" >/tmp/version 2>&1`, Args: []string{program, flag}, Program: program, Keep: "/tmp/version",
		Env: []string{"LC_ALL=C"},
	}}, "version")
	if err != nil {
		return "", fmt.Errorf("%s does not run in a world: %w", program, err)
	}
	text, err := disk.ReadFile(disk.New(disk.Options{Files: image}), "tmp/version")
	return programVersion.FindString(strings.TrimPrefix(string(text), program)), err
}

// Compare makes a note if the installed version is not the one that a tag asks for, as far as the tag says.
func (r *Reader) Compare(title, installed, tag string) {
	want := TagVersion.FindString(tag)
	have, wanted := strings.Split(installed, "."), strings.Split(want, ".")
	if n := min(len(have), len(wanted)); want != "" && !slices.Equal(have[:n], wanted[:n]) {
		r.Note("the installed %s %s runs in the place of version %s", title, installed, want)
	} else if want == "" || len(wanted) < len(have) {
		r.Recipe.Version = "the installed " + title + " " + installed
	}
}

// Before reports whether a version, or a tag that begins with one, is older than a release. A tag stands for the
// newest release that it matches, so "11" is not before 11.6, and "latest" is before none.
func Before(tag string, release ...int) bool {
	numbers := strings.Split(TagVersion.FindString(tag), ".")
	for i, want := range release[:min(len(release), len(numbers))] {
		if have, err := strconv.Atoi(numbers[i]); err != nil || have != want {
			return err == nil && have < want
		}
	}
	return false
}
