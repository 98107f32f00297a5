package firsttest

import (
	"bytes"
	"cmp"
	_ "embed"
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
	"github.com/terrella-go/terrella/cmd/terrella/internal/planner"
	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/cmd/terrella/internal/tree"
	"github.com/terrella-go/terrella/internal/base/project"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/base/wholefile"
)

// InitCommand returns the verb init.
func InitCommand() *cobra.Command {
	var (
		input                      given
		recordings, options, tries []string
		result                     initialized
	)
	cmd := &cobra.Command{
		Use:   "init [directory] [compose file]...",
		Short: "Write a first simulation test for a package, a cluster or a compose file",
		Long: `Init writes a first simulation test in a directory (default "."). The test runs its worlds on all
cores.

The test depends on what init finds:
  a compose file  it starts the services and your programs, sends them requests during faults, and
                  checks that no write is lost, duplicated or half done
  cmd/*           it does the same with these programs alone
  package main    it runs the program on three nodes under random faults, while two clients send
                  requests and a checker judges the responses
  a library       it has several goroutines use one value at the same time

With --node, init writes the test of a replicated key-value store instead. It starts the nodes, injects
random faults, and checks that reads and writes are linearizable. The flag has names, a colon, and a
command: any variables, a main package, and its arguments. In those, $name stands for the name of a
node, which is its host name, and $number for its position from 1 on. Repeat the flag for nodes with
other commands.

Init looks for compose files in the directory. If that has no Go code or is the root of its module,
it looks in the whole module. For a directory without code, it then looks above the module too. It
takes the files with the fewest unanswered questions. Name one or more files, which end in .yaml or
.yml, to choose yourself. Later runs keep the files until you name others. If they start none of your
programs, the test runs your main packages beside them. If the directory has Go code, the test goes
into ` + planner.OwnDir + ` below it.

Before it compiles anything, init shows its plan: what each service will run, which file says so, and
which questions are unanswered. In a terminal it asks you these questions. Otherwise it prints the
commands and the --with flags that would answer them, and stops if no world could start. It never
leaves out a program of yours, or a service that one of them names.

Then it runs one world. If a program does not start, init shows why, and exits with code 1.
Each outside host that your programs call gets a fake of an API, a mail server or a login provider.
It takes requests from your OpenAPI files, your code and the examples in your repository, and tries
to register and log in. The test gets the requests that change the most data. A table says what each
route writes, or with which message it was refused.

If an important route is refused, give init a curl command that works, or SQL that prepares its data.
Paste that at the prompt, or pass it by --try. In it, ${orders.id} stands for a field of the response
that the table calls orders. Init remembers your answers, and replaces its test unless you have
edited it. To start over, delete the test.

If your module does not require ` + self.Module + ` yet, init adds it to go.mod, with
this command as a tool, and runs go mod tidy. It creates the directory and the module if they don't
exist, and updates go.work and the vendor directory if you have them. The test of a stack gets a module
of its own instead, if your go line would be raised or you have a vendor directory. Init changes no
other file. Finally it builds the test, so that your first terrella test is quick.

Exit codes:
  0  the test was written; with --plan, a world could start
  1  the test was written, but your programs don't start or lack their tables, or an answer of --try
     does not work; with --plan, no world could start
  2  the arguments are wrong, or the file already exists
  3  a file can't be written, go mod tidy failed, or the test can't be built`,
		Example: `  terrella init
  terrella init e2e --node 'a,b,c: ./cmd/kv -name=$name -peers=a,b,c' --keys :8080/kv/
  terrella init e2e --plan
  terrella init e2e deploy/compose.dev.yaml
  terrella init e2e --try 'curl localhost:8080/orders -d sku=mug'
  terrella init e2e --try "UPDATE users SET role = 'admin'"
  terrella init e2e --requests session.har
  terrella init e2e --with 'compose.Before("api", "../cmd/migrate")'
  terrella init e2e --with 'services.Fake(w, "pay.example", services.Response("POST /charges", 201, ""))'
  terrella init ./register --file storms_test.go`,
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if input.dir, input.files, err = initArguments(args); err != nil {
				return err
			}
			input.tries = cmd.Flags().Changed("try")
			for _, text := range tries {
				more, err := readAnswers(text)
				if err != nil {
					return console.Usage("--try %.40q: %w", text, err)
				}
				input.answers = append(input.answers, more...)
			}
			if err := input.readOptions(options); err != nil {
				return err
			}
			input.args = args
			for _, file := range recordings {
				abs, err := filepath.Abs(file)
				if err != nil {
					return console.Environment(err)
				}
				input.args, input.recordings = append(input.args, "--requests", file), append(input.recordings, abs)
			}
			if cmd.Flags().Changed("file") {
				input.args = append(input.args, "--file", input.name)
			}
			input.asks = !input.onlyPlan && cmd.OutOrStdout() == os.Stdout && console.IsTerminal(os.Stdin) &&
				console.IsTerminal(os.Stdout)
			err = initialize(cmd.OutOrStdout(), input, &result)
			if !input.tries && (result.Plan != nil || result.File != "") {
				result.Races = suggestRaces(cmd.OutOrStdout())
			}
			return err
		},
	}
	cmd.Flags().StringVar(&input.name, "file", usualName, "the `name` of the test file to write")
	cmd.Flags().BoolVar(&input.onlyPlan, "plan", false, "only show the plan, and change nothing")
	cmd.Flags().StringArrayVar(&recordings, "requests", nil,
		"also take requests from a recording: a HAR `file`, an .http file, a Postman collection, or curl commands")
	cmd.Flags().StringArrayVar(&options, "with", nil,
		"give the stack an `option` of package compose, or a fake of package services, written as Go code")
	cmd.Flags().StringArrayVar(&tries, "try", nil,
		"try an `answer` for a refused route, and add it to the test: a curl command, or SQL that prepares the data")
	input.cluster.addTo(cmd)
	console.WithJSON(cmd, &result)
	return cmd
}

const usualName = "world_test.go"

type initialized struct {
	console.Reply
	File string `json:"file,omitempty"`
	Test string `json:"test,omitempty"`

	Plan *planner.Reply `json:"plan,omitempty"`
	// Requests is nil unless the programs have started.
	Requests *requestTable `json:"requests,omitempty"`
	Warnings []string      `json:"warnings,omitempty"`
	// Races is the command that searches the module's API tests, if it seems to have any.
	Races string `json:"races,omitempty"`
}

//go:embed first_test.go.txt
var firstTest string

//go:embed first_main_test.go.txt
var firstProgramTest string

// initArguments returns the directory, and the absolute paths of the compose files.
func initArguments(args []string) (dir string, files []string, err error) {
	for _, arg := range args {
		info, err := os.Stat(arg)
		switch ext := filepath.Ext(arg); {
		case err != nil && (ext == ".yaml" || ext == ".yml" || strings.Contains(filepath.Base(arg), "compose.")):
			return "", nil, console.Usage("there is no compose file %s", arg)
		case (ext == ".yaml" || ext == ".yml") && !info.IsDir():
			if arg, err = filepath.Abs(arg); err != nil {
				return "", nil, console.Environment(err)
			}
			files = append(files, arg)
		case dir != "":
			return "", nil, console.Usage("init takes one directory, but %s and %s are both no compose files", dir, arg)
		default:
			dir = arg
		}
	}
	return cmp.Or(dir, "."), files, nil
}

// initialize plans the test if it is that of a stack, and writes it.
func initialize(to io.Writer, input given, result *initialized) error {
	dir := input.dir
	if filepath.Base(input.name) != input.name || !strings.HasSuffix(input.name, "_test.go") {
		return console.Usage("--file is %q; want the name of a test file, such as world_test.go, without a directory",
			input.name)
	}
	if info, err := os.Stat(dir); err == nil && !info.IsDir() || strings.Contains(dir, "...") {
		return console.Usage("%s is not a directory: name that of one package, as a path", dir)
	}
	abs, err := filepath.Abs(dir)
	if err != nil {
		return console.Environment(err)
	}
	if input.cluster.isSet() {
		return writeClusterTest(to, input, abs, result)
	}
	stack := findStack(abs, input.files)
	if err := input.checkFlags(stack); err != nil {
		return err
	}
	if stack != nil {
		return stack.initialize(to, input, result)
	}
	return writeFirstTest(to, dir, input.name, result)
}

func errExists(file string) error {
	return console.Usage("there is a %s already, and it stays as it is: name another by --file", file)
}

// writeFirstTest writes the test of one package.
func writeFirstTest(to io.Writer, dir, name string, result *initialized) error {
	file := filepath.Join(dir, name)
	if exists(file) {
		return errExists(file)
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
	values := struct{ Package, Port string }{pkg, listenPort(dir)}
	source, names, err := withFreeNames(execute(template.Must(template.New("").Parse(first)), values), file)
	if err != nil {
		return err
	}
	if err := wholefile.Write(file, source); err != nil {
		return console.Environment(err)
	}
	result.File, result.Test = file, names[test]
	fmt.Fprintf(to, "%s is written.\n", file)
	if pkg == "main" {
		fmt.Fprintln(to, "Its clients send GET and PUT to /value. It fails until you change that to what your program offers.")
	}
	if !tree.HasCode(dir) {
		fmt.Fprintln(to, "It is only an example, since init has found no compose file and no programs under cmd.")
	}
	if err := build.RequireTerrella(to, dir); err != nil {
		return err
	}
	if _, err := buildFirstTest(dir); err != nil {
		return err
	}
	printNext(to, dir, result.Test, result)
	return nil
}

// execute returns the text of one of init's own templates, whose errors are bugs.
func execute(t *template.Template, values any) []byte {
	var text bytes.Buffer
	if err := t.Execute(&text, values); err != nil {
		panic(err)
	}
	return text.Bytes()
}

// printNext prints the commands that run a new test.
func printNext(to io.Writer, dir, test string, result *initialized) {
	enter, pattern := "", tree.Pattern(dir)
	here, _ := os.Getwd()
	if abs, _ := filepath.Abs(dir); project.ModuleRoot(abs) == abs && abs != here && filepath.IsLocal(dir) {
		enter, pattern = "cd "+shell.File(dir)+" && ", "."
	}
	run := fmt.Sprintf("test -v -run '^%s$' %s", test, pattern)
	result.Next = []string{
		enter + self.Command() + " " + run,
		fmt.Sprintf("%s%s fuzz %s --for 1m", enter, self.Command(), pattern),
	}
	fmt.Fprintf(to, "\nTo run it:\n  %s\nThis works too, but compiles your packages a second time:\n  %sgo %s\n"+
		"To search many more worlds:\n  %s\n", result.Next[0], enter, run, result.Next[1])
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
