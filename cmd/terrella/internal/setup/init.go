// Package setup has the verbs that get a user started and look after the installation: demo, init,
// doctor, env, mcp, clean and version.
package setup

import (
	"bytes"
	"cmp"
	_ "embed"
	"errors"
	"fmt"
	"go/parser"
	"go/token"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"text/template"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/cmd/terrella/internal/tree"
	"github.com/terrella-go/terrella/internal/base/wholefile"
)

// InitCommand returns the verb init.
func InitCommand() *cobra.Command {
	var (
		name   string
		result initialized
	)
	cmd := &cobra.Command{
		Use:   "init [directory]",
		Short: "Write a first simulation test for a package or a compose file",
		Long: `Init writes a first simulation test in a directory (default "."). The test passes as it is, runs its
worlds on all cores, and has comments that tell you what to adapt.

The test depends on what the directory holds:
  a compose file  it starts the services, and injects random faults into them
  package main    it runs the program on three nodes under random faults, while two clients send
                  requests and a checker judges the answers
  a library       it has several goroutines use one value at the same time

If the directory has no Go code, init also looks for a compose file further up in the module, and in
the directories deploy, deployments and docker. If there is none, it writes a test of the programs
under cmd. For a compose file or such programs, init runs one world. It leaves out any service that
does not start, and tells you why.

If your module does not require ` + self.Module + ` yet, init adds it to go.mod, with
this command as a tool, and runs go mod tidy. It creates the directory and the module if they don't
exist, and updates go.work and the vendor directory if you have them. It changes no other file.
Finally it builds the test, so that your first terrella test is quick.

Exit codes:
  0  the test was written
  2  the arguments are wrong, or the file already exists
  3  a file can't be written, go mod tidy failed, or the test can't be built`,
		Example: `  terrella init
  terrella init ./register --file storms_test.go`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			dir := "."
			if len(args) > 0 {
				dir = args[0]
			}
			return writeFirstTest(cmd.OutOrStdout(), dir, name, &result)
		},
	}
	cmd.Flags().StringVar(&name, "file", "world_test.go", "the `name` of the test file to write")
	console.WithJSON(cmd, &result)
	return cmd
}

type initialized struct {
	console.Reply
	File string `json:"file,omitempty"`
	Test string `json:"test,omitempty"`
}

//go:embed first_test.go.txt
var firstTest string

//go:embed first_main_test.go.txt
var firstProgramTest string

func writeFirstTest(to io.Writer, dir, name string, result *initialized) error {
	if filepath.Base(name) != name || !strings.HasSuffix(name, "_test.go") {
		return console.Usage("--file is %q; want the name of a test file, such as world_test.go, without a directory", name)
	}
	if info, err := os.Stat(dir); err == nil && !info.IsDir() || strings.Contains(dir, "...") {
		return console.Usage("%s is not a directory: name that of one package, as a path", dir)
	}
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return console.Environment(err)
	}
	pkg, err := packageName(dir)
	if err != nil {
		return err
	}
	first, test := firstTest, "TestConcurrent"
	if pkg == "main" {
		first, test = firstProgramTest, "TestWorld"
	}
	var values any = struct{ Package, Port string }{pkg, listenPort(dir)}
	stack := findStack(dir, pkg)
	if stack != nil {
		first, test, values = firstStackTest, "TestStack", stack
	}
	render := func() ([]byte, map[string]string, error) {
		var text bytes.Buffer
		if err := template.Must(template.New("").Parse(first)).Execute(&text, values); err != nil {
			return nil, nil, err
		}
		return withFreeNames(text.Bytes(), dir)
	}
	source, names, err := render()
	if err != nil {
		return err
	}
	test = names[test]
	file := filepath.Join(dir, name)
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if errors.Is(err, fs.ErrExist) {
		return console.Usage("there is a %s already, and it stays as it is: name another by --file", file)
	}
	if err != nil {
		return console.Environment(err)
	}
	if _, err := f.Write(source); err != nil {
		f.Close()
		os.Remove(file)
		return console.Environment(err)
	}
	if err := f.Close(); err != nil {
		return console.Environment(err)
	}
	result.File, result.Test = file, test
	fmt.Fprintf(to, "%s is written.\n", file)
	if err := build.RequireTerrella(to, dir); err != nil {
		return err
	}
	tc, err := buildFirstTest(dir)
	if err != nil {
		return err
	}
	if stack != nil {
		err := stack.fit(to, tc, test, func() error {
			os.Remove(file) // or its own names would count as taken
			source, _, err := render()
			return cmp.Or(err, wholefile.Write(file, source))
		})
		if err != nil {
			return console.Environment(err)
		}
	}
	run := fmt.Sprintf("test -v -run '^%s$' %s", test, tree.Pattern(dir))
	result.Next = []string{
		self.Command() + " " + run,
		fmt.Sprintf("%s fuzz %s --for 1m", self.Command(), tree.Pattern(dir)),
	}
	fmt.Fprintf(to, "\nTo run it:\n  %s\nThis works too, but compiles your packages a second time:\n  go %s\n"+
		"To search many more worlds:\n  %s\n", result.Next[0], run, result.Next[1])
	return nil
}

// buildFirstTest builds the tests of a package, and returns the toolchain. That is the patched one, because
// worlds need it in any case, and only plain go test also needs a build by the user's own.
func buildFirstTest(dir string) (*build.Toolchain, error) {
	tc, err := build.Prepare(dir)
	if err != nil {
		return nil, err
	}
	if out, err := tc.Build("test", "-c", "-vet=off", "-o="+os.DevNull, "."); err != nil {
		return nil, console.Environment(
			fmt.Errorf("the tests of the package can't be built yet: %w\n%s", err, bytes.TrimSpace(out)))
	}
	return tc, nil
}

// listenPort returns the port in the first address of the package's files that looks like one to
// listen at, such as ":8080".
func listenPort(dir string) string {
	files, _ := fs.Glob(os.DirFS(dir), "*.go")
	for _, name := range files {
		if data, err := os.ReadFile(filepath.Join(dir, name)); err == nil {
			if m := listenAddress.FindSubmatch(data); m != nil {
				return string(m[1])
			}
		}
	}
	return "8080"
}

var listenAddress = regexp.MustCompile(`"(?:localhost|0\.0\.0\.0|127\.0\.0\.1)?:([0-9]{2,5})"`)

// packageName returns the name of the package in a folder: as its files have it, or made from the
// folder's name.
func packageName(dir string) (string, error) {
	files, err := fs.Glob(os.DirFS(dir), "*.go")
	if err != nil {
		return "", console.Environment(err)
	}
	for _, name := range files {
		f, err := parser.ParseFile(token.NewFileSet(), filepath.Join(dir, name), nil, parser.PackageClauseOnly)
		if err != nil {
			return "", console.Usage("cannot tell the package's name: %w", err)
		}
		if n := strings.TrimSuffix(f.Name.Name, "_test"); n != "" {
			return n, nil
		}
	}
	abs, err := filepath.Abs(dir)
	if err != nil {
		return "", console.Environment(err)
	}
	name := strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= '0' && r <= '9' {
			return r
		}
		return -1
	}, strings.ToLower(filepath.Base(abs)))
	if name = strings.TrimLeft(name, "0123456789"); name == "" || token.IsKeyword(name) {
		name = "first"
	}
	return name, nil
}
