package build

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"

	"github.com/terrella-go/terrella/internal/base/inputs"
	"github.com/terrella-go/terrella/internal/base/subprocess"
	"github.com/terrella-go/terrella/internal/build/reexec/link"
	patched "github.com/terrella-go/terrella/internal/build/toolchain"
)

// Settings are what decides a build, apart from the files and the environment.
type Settings struct {
	Patch                                       string // the version of Terrella's changes to Go
	GOROOT, GOVERSION, GOFLAGS, GOWORK          string
	GOENV, GOCACHE, GOMODCACHE, CGO_ENABLED, CC string
}

// SettingsIn returns the settings of the go command in a module. It returns an error if these have it read files
// that [Toolchains.Inputs] does not know of.
func SettingsIn(dir string) (Settings, error) {
	cmd := exec.Command("go", "env", "-json",
		"GOROOT", "GOVERSION", "GOFLAGS", "GOWORK", "GOENV", "GOCACHE", "GOMODCACHE", "CGO_ENABLED", "CC")
	cmd.Dir = dir
	s := Settings{Patch: patched.Version()}
	out, err := subprocess.Output(cmd)
	if err == nil {
		err = json.Unmarshal(out, &s)
	}
	if err != nil {
		return s, err
	}
	flags, err := parseGoFlags(s.GOFLAGS)
	for _, name := range []string{"overlay", "modfile", "toolexec", "pgo"} {
		if _, ok := flags.value(name); ok {
			return s, fmt.Errorf("GOFLAGS has -%s", name)
		}
	}
	return s, err
}

// Inputs returns the sources of the tests in a directory of a module, and of the programs that they have run.
func (ts Toolchains) Inputs(module, dir string, o Options) (inputs.Set, error) {
	t, err := ts.in(module)
	if err != nil {
		return inputs.Set{}, err
	}
	all, err := t.linker(o, dir).Inputs(link.Wanted(dir))
	if err != nil {
		return all, err
	}
	members, err := t.members()
	for _, root := range members {
		all.Add(inputs.Set{Opened: []string{t.work, filepath.Join(root, "go.mod")}})
	}
	return all, err
}

// GoFiles maps the Go files of the tests in a directory of a module to their packages. It includes those of the
// programs in the options, and leaves out the standard library.
func (ts Toolchains) GoFiles(module, dir string, o Options) (map[string]string, error) {
	t, err := ts.in(module)
	if err != nil {
		return nil, err
	}
	return t.linker(o, dir).GoFiles(o.Programs)
}
