// Package self finds the source that the command was built from: a clone, or a published version.
// It also knows how the user calls the command.
package self

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/base/subprocess"
)

// Module is the path of Terrella's main module.
const Module = "github.com/terrella-go/terrella"

// An Origin is where the command was built from. One of its fields is set.
type Origin struct {
	Clone   string // a directory that is not in the module cache
	Version string
}

// Find returns the origin of the command.
func Find() (Origin, error) {
	_, file, _, _ := runtime.Caller(0)
	var main debug.Module
	if info, ok := debug.ReadBuildInfo(); ok {
		main = info.Main
	}
	return find(filepath.Join(file, "..", "..", "..", "..", ".."), main)
}

// find is given the directory that the compiler has noted, which -trimpath turns into an import path.
func find(dir string, main debug.Module) (Origin, error) {
	if main.Replace != nil && !filepath.IsAbs(dir) {
		out, _ := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", Module).Output()
		dir = strings.TrimSpace(string(out))
	}
	if published := main.Sum != ""; !published && filepath.IsAbs(dir) {
		if _, err := os.Stat(filepath.Join(dir, "cmd", "terrella", "internal", "self")); err == nil && hasModule(dir) {
			return Origin{Clone: dir}, nil
		}
	}
	// In a clone the go command notes the commit as the version.
	if main.Replace != nil || !strings.HasPrefix(main.Version, "v") || strings.HasSuffix(main.Version, "+dirty") {
		return Origin{}, fmt.Errorf("the source that this command was built from is gone; install it anew:\n"+
			"  go install %s/cmd/terrella@latest", Module)
	}
	return Origin{Version: main.Version}, nil
}

// hasModule is false for a vendored copy, which lacks tests and examples.
func hasModule(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, "go.sum"))
	return err == nil && !strings.HasSuffix(filepath.ToSlash(dir), "/vendor/"+Module)
}

// Source returns a directory with the main module, in which the go command can build and run tests.
// A published version is copied to Terrella's cache, since the go command changes nothing in the module
// cache, not even by an overlay.
func Source() (string, error) {
	origin, err := Find()
	if err != nil || origin.Clone != "" {
		return origin.Clone, err
	}
	entry, err := cache.Use("source", origin.Version)
	if err != nil {
		return "", err
	}
	if hasModule(entry.Dir) {
		return entry.Dir, nil
	}
	from, err := download(origin.Version)
	if err != nil {
		return "", fmt.Errorf("cannot get the source of Terrella %s: %w", origin.Version, err)
	}
	temp, err := entry.Temp()
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(temp)
	if err := os.CopyFS(temp, os.DirFS(from)); err != nil {
		return "", err
	}
	if err := os.Rename(temp, entry.Dir); err != nil && !hasModule(entry.Dir) { // or another process was quicker
		return "", err
	}
	return entry.Dir, nil
}

// download returns the directory of a version in the module cache.
func download(version string) (string, error) {
	cmd := exec.Command("go", "mod", "download", "-json", Module+"@"+version)
	cmd.Dir = os.TempDir()
	cmd.Env = append(cmd.Environ(), "GOFLAGS=", "GOWORK=off")
	out, err := subprocess.Output(cmd)
	var module struct{ Dir, Error string }
	switch decoding := json.Unmarshal(out, &module); {
	case module.Error != "":
		return "", errors.New(module.Error)
	case err != nil:
		return "", err
	default:
		return module.Dir, decoding
	}
}
