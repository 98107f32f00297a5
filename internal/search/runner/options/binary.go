package options

import (
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/failure/plan"
)

// Home is where the process was started: the test may have gone elsewhere since.
var Home = workingDirectory()

// Versions says what this test binary was built from.
func Versions() plan.Versions {
	v := plan.Versions{Go: runtime.Version(), Random: prng.Algorithm, Platform: runtime.GOOS + "/" + runtime.GOARCH}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return v
	}
	v.Race = Raced(info)
	v.Module = strings.TrimSpace(info.Main.Path + " " + info.Main.Version)
	for _, m := range info.Deps {
		if m.Path == "github.com/terrella-go/terrella" {
			v.Terrella = m.Version
		}
	}
	return v
}

// Raced reports whether this binary was built with the race detector.
func Raced(info *debug.BuildInfo) bool {
	return slices.ContainsFunc(info.Settings, func(s debug.BuildSetting) bool { return s.Key == "-race" && s.Value == "true" })
}

// FromHome returns the path of a file that is named relative to the package.
func FromHome(name string) string {
	name = filepath.FromSlash(name)
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(Home, name)
}
