package setup

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/internal/base/cache"
)

// CleanCommand returns the verb clean.
func CleanCommand() *cobra.Command {
	var result struct {
		console.Reply
		Cache   string `json:"cache,omitempty"`
		Removed int64  `json:"removed_bytes"`
		Left    int64  `json:"left_bytes"`
	}
	cmd := &cobra.Command{
		Use:   "clean",
		Short: "Empty Terrella's cache",
		Long: `Clean frees disk space by removing the toolchains, compilers, test binaries and recorded runs from
Terrella's cache. They are made again when they are next needed. It also removes container images,
which you then have to pull again. It keeps whatever a running test or command is using, and does not
touch Go's own caches.

You rarely need this command, because the cache trims itself to 1 GiB plus 10 GiB of images, or to the
size that you set in ` + cache.LimitVariable + `.

Exit codes:
  0  everything that is not in use was removed
  3  something can't be removed`,
		Example: "  terrella clean",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			if result.Cache, err = cache.Root(); err != nil {
				return console.Environment(err)
			}
			swept, err := cache.Clean()
			result.Removed, result.Left = swept.RemovedBytes, swept.LeftBytes
			if err != nil {
				return console.Environment(err)
			}
			text := fmt.Sprintf("Removed %d MiB from %s.", swept.RemovedBytes>>20, result.Cache)
			if swept.Left > 0 {
				text += fmt.Sprintf(" Running processes use the other %d MiB.", swept.LeftBytes>>20)
			}
			_, err = fmt.Fprintln(cmd.OutOrStdout(), text)
			return console.OutputError(err)
		},
	}
	console.WithJSON(cmd, &result)
	return cmd
}
