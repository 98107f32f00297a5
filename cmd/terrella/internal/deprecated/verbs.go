package deprecated

import (
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
)

// Mark hides a verb, and has it name its successor in its help and when it runs.
func Mark(cmd *cobra.Command, successor string) *cobra.Command {
	cmd.Hidden, cmd.Annotations = true, map[string]string{Successor: successor}
	cmd.Long = fmt.Sprintf("%s.\n\nDeprecated: use %s.", cmd.Short, successor)
	cmd.PreRun = func(cmd *cobra.Command, _ []string) {
		Note(cmd.ErrOrStderr(), cmd.CommandPath(), "use "+successor)
	}
	return cmd
}

// Note says that something is deprecated, and what to do.
func Note(to io.Writer, what, advice string) {
	fmt.Fprintf(to, "terrella: %s is deprecated; %s\n", what, advice)
}

// WithExitCode gives an error of this package its exit code.
func WithExitCode(err error) error {
	var wrong UsageError
	if errors.As(err, &wrong) {
		return console.Usage("%w", err)
	}
	return console.OutputError(err)
}

// ManCommand returns the verb man.
func ManCommand() *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use:   "man [verb]",
		Short: "Print the manual page of a verb, or write those of all",
		Args:  cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return WithExitCode(Man(cmd.OutOrStdout(), cmd.Root(), args, dir))
		},
	}
	cmd.Flags().StringVar(&dir, "dir", "", "write all pages into this `directory`")
	return Mark(cmd, "terrella help VERB")
}
