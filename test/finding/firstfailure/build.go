package firstfailure

import (
	"context"
	"crypto/sha256"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/test/finding/corpus"
	"github.com/terrella-go/terrella/test/measure"
)

// A checkout is a source tree of Terrella whose command has been built.
type checkout struct {
	root     string
	dir      string // for its command, modules and results
	terrella string // the command
}

func openCheckout(ctx context.Context, root, dir string) (*checkout, error) {
	root, err := filepath.Abs(root)
	if err != nil {
		return nil, err
	}
	dir = filepath.Join(dir, "checkouts", filepath.Base(root)+"-"+digest(root))
	c := &checkout{root: root, dir: dir, terrella: filepath.Join(dir, "terrella")}
	// With the commit in the binary, even a change to the manual would discard the results.
	return c, runIn(ctx, root, "go", "build", "-buildvcs=false", "-o", c.terrella, "./cmd/terrella")
}

// build writes the module of a bug, and builds its test unless the binary is up to date.
func (c *checkout) build(ctx context.Context, b *corpus.Bug, fixed bool) (*target, error) {
	source, err := b.Source()
	if err != nil {
		return nil, err
	}
	t := &target{terrella: c.terrella, shows: b.Shows}
	if fixed {
		source = b.Fixed()
		t.shows = func(_, _ string) bool { return true }
	}
	t.pattern = source.Test
	t.module = filepath.Join(c.dir, "modules", source.Name)
	t.binary = filepath.Join(t.module, measure.ModuleBinary)
	if err := c.writeModule(ctx, t.module, source); err != nil {
		return nil, err
	}
	if err := runIn(ctx, t.module, c.terrella, "test", "-c", "-vet=off", "-o", t.binary, "."); err != nil {
		return nil, err
	}
	key := []string{t.pattern, b.Symptom()}
	for _, binary := range []string{c.terrella, t.binary} {
		data, err := os.ReadFile(binary)
		if err != nil {
			return nil, err
		}
		key = append(key, string(data))
	}
	t.results = filepath.Join(c.dir, "results", b.Name, digest(key...))
	return t, nil
}

func (c *checkout) writeModule(ctx context.Context, dir string, source *corpus.Source) error {
	function, _, _ := strings.Cut(strings.TrimPrefix(source.Test, "^"), "$")
	m := measure.Module{Files: make(map[string][]byte), Requires: source.Requires}
	for name, text := range source.Files {
		var err error
		m.Files[name], err = withCopies(name, text, function)
		if err != nil {
			return err
		}
	}
	if err := m.Write(dir, c.root); err != nil {
		return err
	}
	// Unlike go mod tidy, this does not download what the tests of the libraries need.
	return runIn(ctx, dir, "go", "list", "-mod=mod", "-deps", "-test", ".")
}

// maxBases is how many base seeds a binary has. It is fixed, so that -tests changes no binary.
const maxBases = 10

// suffix returns what a base seed adds to the name of the test function.
func suffix(base int) string {
	if base == 0 {
		return ""
	}
	return fmt.Sprint("Base", base)
}

// withCopies appends a copy of a test function for each further base seed, if the file has that
// function. No flag sets the base seed of go test, but it follows from the test's name. A wrapper
// would not do, because Terrella reads a test's source to decide how to run its worlds.
func withCopies(name string, text []byte, function string) ([]byte, error) {
	file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	out := slices.Clone(text)
	for _, decl := range file.Decls {
		fn, ok := decl.(*ast.FuncDecl)
		if !ok || fn.Recv != nil || fn.Name.Name != function {
			continue
		}
		rest := text[fn.Name.End()-file.FileStart : fn.End()-file.FileStart]
		for base := 1; base < maxBases; base++ {
			out = fmt.Appendf(out, "\nfunc %s%s%s\n", function, suffix(base), rest)
		}
	}
	return out, nil
}

// command returns a command that uses one core, and is interrupted when the context ends.
func command(ctx context.Context, dir, name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Dir = dir
	// A variable such as TERRELLA_RUNS would change a result, but not the key that it is stored under.
	cmd.Env = slices.DeleteFunc(cmd.Environ(), func(v string) bool {
		return strings.HasPrefix(v, "TERRELLA_") && !strings.HasPrefix(v, "TERRELLA_CACHE_SIZE=")
	})
	cmd.Env = append(cmd.Env, "GOWORK=off", "GOMAXPROCS=1")
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = time.Minute
	return cmd
}

func runIn(ctx context.Context, dir, name string, args ...string) error {
	cmd := command(ctx, dir, name, args...)
	out, err := cmd.CombinedOutput()
	if err != nil {
		return fmt.Errorf("%s in %s: %w\n%s", cmd, dir, err, out)
	}
	return nil
}

func digest(parts ...string) string {
	return fmt.Sprintf("%.6x", sha256.Sum256([]byte(strings.Join(parts, "\x00"))))
}
