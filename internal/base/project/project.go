// Package project finds the Go module and the git repository that a directory lies in, without running go or git.
package project

import (
	"os"
	"path/filepath"
	"regexp"

	"github.com/terrella-go/terrella/internal/base/outside"
)

// ModuleRoot returns the root directory of the module that dir lies in, or "" if there is none.
func ModuleRoot(dir string) string { return above(dir, "go.mod") }

// RepositoryRoot returns the root directory of the git repository that dir lies in, or "" if there is none.
func RepositoryRoot(dir string) string { return above(dir, ".git") }

// above returns the nearest directory, from dir upwards, that has an entry of that name, or "".
func above(dir, name string) string {
	for {
		if _, err := os.Stat(filepath.Join(dir, name)); err == nil {
			return dir
		}
		parent := filepath.Dir(dir)
		if parent == dir {
			return ""
		}
		dir = parent
	}
}

// maxModFile is the largest go.mod that the go command accepts in a published module.
const maxModFile = 16 << 20

// ModulePath returns the path of the module whose root is the given directory. It returns "" if the go.mod there
// can't be read or names no module, and leaves it to the go command to say what is wrong.
func ModulePath(root string) string {
	text, _ := outside.ReadFile(filepath.Join(root, "go.mod"), maxModFile)
	return declaredPath(text)
}

// moduleLine matches the module directive, which may be indented, be a block, or have a comment after it.
var moduleLine = regexp.MustCompile(`(?m)^[ \t]*module(?:[ \t]*\(\s+|[ \t]+)"?([^\s"]+?)(?:[\s"]|//|$)`)

func declaredPath(modFile []byte) string {
	if m := moduleLine.FindSubmatch(modFile); m != nil {
		return string(m[1])
	}
	return ""
}

var goLine = regexp.MustCompile(`(?m)^[ \t]*go[ \t]+(\d[\w.]*)`)

// GoVersion returns the version that a module's go line asks for, such as "go1.26.0", or "" if it has none.
func GoVersion(root string) string {
	text, _ := outside.ReadFile(filepath.Join(root, "go.mod"), maxModFile)
	if m := goLine.FindSubmatch(text); m != nil {
		return "go" + string(m[1])
	}
	return ""
}
