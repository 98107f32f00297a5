package setup

import (
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/build/toolchain/gotest"
)

// EnvCommand returns the verb env.
func EnvCommand() *cobra.Command {
	var result struct {
		console.Reply
		Env    map[string]string `json:"env,omitempty"`
		Go     string            `json:"go,omitempty"`
		GOROOT string            `json:"goroot,omitempty"`
	}
	cmd := &cobra.Command{
		Use:   "env",
		Short: "Print the variables that make other tools use the patched runtime",
		Long: `Env prints the environment variables that make go test, editors, gopls, Delve and linters use the
patched runtime. It builds Terrella's toolchain first if necessary.

There are three variables:
  GOTOOLCHAIN  names Terrella's toolchain
  PATH         gains the directory in which the go command finds that toolchain
  GOFLAGS      keeps your flags, and adds the build tag terrella

The patched runtime is meant only for tests, so "go build" and "go install" still use Go's own.

The output is a script for your shell. For an editor, use --json, which puts the same variables in
the field "env".`,
		Example: `  eval "$(terrella env)" && go test ./register
  eval "$(terrella env)" && dlv test ./register -- -test.run '^TestRegister$' -sim.seed=7
  terrella env --json`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			tc, err := build.Prepare(".")
			if err != nil {
				return err
			}
			result.Env, result.Go, result.GOROOT = toolVariables(tc), tc.From.Release, tc.Root
			return printShell(tc, cmd.OutOrStdout())
		},
	}
	console.WithJSON(cmd, &result)
	return cmd
}

func toolVariables(t *build.Toolchain) map[string]string {
	flags := withTag(t.Flags)
	return map[string]string{
		"GOTOOLCHAIN": t.Name, "PATH": searchPath(t, os.Getenv("PATH")), "GOFLAGS": build.GoFlags(flags).String(),
	}
}

// tag is the build tag that env sets. Users' files may ask for it, and it links the engine as gotest.EngineTag does.
const tag = "terrella"

// withTag returns the elements of GOFLAGS, with the build tag added to their own tags.
func withTag(flags []string) (all []string) {
	tags := ""
	for _, flag := range flags {
		if value, ok := strings.CutPrefix(gotest.FlagName(flag), "tags="); ok { // the last one counts
			tags = value
		} else {
			all = append(all, flag)
		}
	}
	return append(all, "-tags="+gotest.AddTag(tags, tag))
}

// searchPath returns a value of PATH with the toolchain's folder in front. Folders that env has put
// there before go. So do those of go commands that have started this process as a tool, and have put
// their own folder there, if there is another go command.
func searchPath(t *build.Toolchain, path string) string {
	const separator = string(filepath.ListSeparator)
	list := slices.DeleteFunc(filepath.SplitList(path), func(dir string) bool {
		return filepath.Dir(filepath.Dir(dir)) == filepath.Dir(t.Dir)
	})
	for len(list) > 1 && list[0] == filepath.Join(t.From.Root, "bin") &&
		slices.ContainsFunc(list[1:], func(dir string) bool {
			_, err := exec.LookPath(filepath.Join(dir, "go"))
			return err == nil
		}) {
		list = list[1:]
	}
	return strings.Join(append([]string{t.Path}, list...), separator)
}

func printShell(t *build.Toolchain, w io.Writer) error {
	var text strings.Builder
	fmt.Fprintf(&text, "# With these variables go, gopls and dlv use Terrella's toolchain for %s:\n"+
		"#   eval \"$(terrella env)\"\n", t.From.Release)
	vars := toolVariables(t)
	for _, name := range slices.Sorted(maps.Keys(vars)) {
		fmt.Fprintf(&text, "export %s=%s\n", name, shell.Quote(vars[name]))
	}
	_, err := io.WriteString(w, text.String())
	return console.OutputError(err)
}
