package measure

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/build/toolchain"
	"github.com/terrella-go/terrella/internal/build/toolchain/gotest"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// A Package is a directory with tests.
type Package struct {
	Dir   string
	Flags []string // more flags of go test
	Env   []string // more variables for the go command
}

// NoCgo is a variable for [Package.Env]. Code on a node can't call C, and C takes long to compile.
const NoCgo = "CGO_ENABLED=0"

// Build writes the package's test binary to an absolute path. Workers of the result use one core each.
func (p Package) Build(binary string) (*worker.Program, error) {
	// Workers share the programs that they link beside a binary, and would go on running those of an earlier build.
	if err := errors.Join(os.RemoveAll(binary+".linked"), os.RemoveAll(binary+".linked.sum")); err != nil {
		return nil, err
	}
	dir, err := filepath.Abs(p.Dir)
	if err != nil {
		return nil, err
	}
	tc, err := toolchain.In(dir)
	if err != nil {
		return nil, err
	}
	flags := gotest.WithEngine(p.Flags, "")
	cmd := tc.Go(dir, slices.Concat([]string{"test", "-c", "-vet=off", "-o", binary}, flags, []string{"."})...)
	cmd.Env = slices.Concat(toolchain.ForCompilers(cmd.Env), []string{toolchain.NoDWARF}, p.Env)
	if out, err := cmd.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("cannot build the tests of %s: %w\n%s", p.Dir, err, out)
	}
	return &worker.Program{Binary: binary, Dir: dir, Cores: 1}, nil
}

// Hash identifies a test binary. Results that are stored under it are not reused after the code has changed.
func Hash(p *worker.Program) (string, error) {
	data, err := os.ReadFile(p.Binary)
	return fmt.Sprintf("%.6x", sha256.Sum256(data)), err
}

// A Module is what a user would have: tests, and a go.mod that requires Terrella and some libraries.
type Module struct {
	Files    map[string][]byte // by their base names
	Requires []string          // each is "path version", and gets exactly that version
}

const (
	// Ignore begins a test in testdata that compiles only in a module of its own. [Module.Add] removes it.
	Ignore = "//go:build ignore\n\n"
	// ModuleBinary is the name of the test binary in a module's directory.
	ModuleBinary = "worlds.test"
)

// Add reads source files into the module.
func (m *Module) Add(names ...string) error {
	if m.Files == nil {
		m.Files = make(map[string][]byte)
	}
	for _, name := range names {
		text, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		m.Files[filepath.Base(name)] = bytes.TrimPrefix(text, []byte(Ignore))
	}
	return nil
}

// Build writes the module into a directory with an absolute path, and builds its tests there. The module gets the
// Terrella of the working directory, which has to be the root of the repository.
func (m *Module) Build(dir string) (*worker.Program, error) {
	root, err := os.Getwd()
	if err != nil {
		return nil, err
	}
	if err := m.Write(dir, root); err != nil {
		return nil, err
	}
	p := Package{Dir: dir, Flags: []string{"-mod=mod"}, Env: []string{"GOWORK=off"}}
	return p.Build(filepath.Join(dir, ModuleBinary))
}

// Write writes the module into dir. It gets the checkout of Terrella at root.
func (m *Module) Write(dir, root string) error {
	for name, text := range m.Files {
		if err := wholefile.Write(filepath.Join(dir, name), text); err != nil {
			return err
		}
	}
	return wholefile.Write(filepath.Join(dir, "go.mod"), m.goMod(root))
}

func (m *Module) goMod(root string) []byte {
	const terrella = "github.com/terrella-go/terrella"
	text := fmt.Appendf(nil, "module example.com/worlds\n\ngo 1.27.0\n\nrequire %s v0.0.0\n\nreplace %[1]s => %q\n",
		terrella, root)
	for _, required := range m.Requires {
		// Without the replacement, another module's requirement could raise the version.
		path, version, _ := strings.Cut(required, " ")
		text = fmt.Appendf(text, "\nrequire %s %s\n\nreplace %[1]s => %[1]s %[2]s\n", path, version)
	}
	return text
}
