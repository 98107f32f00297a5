package build

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/internal/base/golist"
	"github.com/terrella-go/terrella/internal/base/subprocess"
	patched "github.com/terrella-go/terrella/internal/build/toolchain"
	"github.com/terrella-go/terrella/internal/build/toolchain/gotest"
)

// Tests that know nothing of Terrella are built by a toolchain whose standard library holds package
// existing, and what that imports. So nothing is written into the module of the tests, its versions
// of other modules stay what they are, and it may be vendored or part of a workspace.

// existingPackage is linked into each test binary, under another name, which package testdeps may import.
const (
	existingPackage = self.Module + "/internal/build/existing"
	linkedPackage   = self.Module + "/existing"
)

// linkedBy is the file that imports it, below GOROOT/src. Only test binaries have its package.
const linkedBy = "testing/internal/testdeps/sim_existing.go"

// forExisting returns the toolchain for tests that know nothing of Terrella.
func (t *Toolchain) forExisting() (*Toolchain, error) {
	files, err := t.libraryFiles()
	if err != nil {
		return nil, console.Environment(err)
	}
	files[linkedBy] = fmt.Appendf(nil, "package testdeps\n\nimport _ %q\n", linkedPackage)
	more := *t
	if more.Toolchain, err = patched.MakeWith(t.From, files); err != nil {
		return nil, console.Environment(err)
	}
	origin, _ := self.Find() // both have worked for the files
	more.library.Toolchain, more.library.Version = more.Dir, origin.Version
	more.library.Source, _ = self.Source()
	return &more, nil
}

// libraryFiles returns the source of package existing and of what it imports, as the standard library vendors it.
func (t *Toolchain) libraryFiles() (map[string][]byte, error) {
	root, err := self.Source()
	if err != nil {
		return nil, err
	}
	const fields = "-json=ImportPath,Dir,Standard,EmbedFiles"
	list := t.Go(root, "list", "-tags="+gotest.EngineTag, "-deps", fields, existingPackage)
	list.Env = append(list.Env, "GOWORK=off", "GOFLAGS=", "GOOS="+runtime.GOOS, "GOARCH="+runtime.GOARCH)
	out, err := subprocess.Output(list)
	if err != nil {
		return nil, fmt.Errorf("cannot list the packages of Terrella in %s: %w", root, err)
	}
	packages, err := golist.Decode(out)
	if err != nil {
		return nil, err
	}
	files := make(map[string][]byte)
	for _, p := range packages {
		if p.Standard || t.vendors(p.ImportPath) {
			continue
		}
		if p.ImportPath == existingPackage {
			p.ImportPath = linkedPackage
		}
		names := p.EmbedFiles
		entries, err := os.ReadDir(p.Dir)
		if err != nil {
			return nil, err
		}
		for _, e := range entries {
			if ext := filepath.Ext(e.Name()); ext == ".s" || ext == ".h" || ext == ".go" && !strings.HasSuffix(e.Name(), "_test.go") {
				names = append(names, e.Name())
			}
		}
		for _, name := range names {
			text, err := os.ReadFile(filepath.Join(p.Dir, filepath.FromSlash(name)))
			if err != nil {
				return nil, err
			}
			files[path.Join("vendor", p.ImportPath, name)] = flagName.ReplaceAll(text, []byte(`${1}"terrella.$2"`))
		}
	}
	return files, nil
}

// vendors reports whether Go's standard library has its own copy of a package, which has to stay as it is.
func (t *Toolchain) vendors(importPath string) bool {
	_, err := os.Stat(filepath.Join(t.From.Root, "src", "vendor", filepath.FromSlash(importPath)))
	return err == nil
}

// flagName finds the flags that package rapid registers. The tests may use a rapid of their own,
// with the same flags.
var flagName = regexp.MustCompile(`(flag\.\w+Var\(&flags\.\w+, )"(rapid\.\w+)"`)

// variant tells binaries of one package apart that have package existing, or not.
func (o *Options) variant() string {
	if o.Existing {
		return "existing"
	}
	return ""
}
