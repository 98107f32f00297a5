package setup

import (
	"cmp"
	"fmt"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/internal/base/prng"
	patched "github.com/terrella-go/terrella/internal/build/toolchain"
)

// VersionCommand returns the verb version.
func VersionCommand() *cobra.Command {
	var result struct {
		console.Reply
		Version string `json:"version,omitempty"`
		Built   string `json:"built,omitempty"` // with which Go, and for what
		Go      string `json:"go,omitempty"`    // on the path
		Random  string `json:"random,omitempty"`
	}
	cmd := &cobra.Command{
		Use:     "version",
		Short:   "Print the versions of Terrella and Go",
		Long:    `Version prints the versions to include in a bug report. It works even without a go command.`,
		Example: "  terrella version",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			release := "none on the path"
			if tc, err := patched.Find("."); err == nil {
				release = tc.Release
			}
			first, last := patched.Releases()
			if first != last {
				first += " to " + last
			}
			result.Version, result.Go, result.Random = moduleVersion(), release, prng.Algorithm
			result.Built = fmt.Sprintf("%s for %s/%s", runtime.Version(), runtime.GOOS, runtime.GOARCH)
			_, err := fmt.Fprintf(cmd.OutOrStdout(), "terrella  %s, built with %s\ngo        %s (supported: %s)\nrandom    %s\n",
				result.Version, result.Built, result.Go, first, result.Random)
			return console.OutputError(err)
		},
	}
	console.WithJSON(cmd, &result)
	return cmd
}

// moduleVersion returns the version of the command's module, which tells the commit if it was built
// in a checkout.
func moduleVersion() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		return cmp.Or(info.Main.Version, "(devel)")
	}
	return "of unknown version"
}
