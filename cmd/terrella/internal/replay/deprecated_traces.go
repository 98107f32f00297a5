package replay

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/deprecated"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/trace"
	"github.com/terrella-go/terrella/internal/viewer"
)

// The verbs view and trace have two meanings. One release had them for traces, with flags of their
// own. In another they were other names of replay. So each is replay with more flags, and the
// command line decides.

// replayFlags are the flags of replay, but for --output and --serve, which view has too.
var replayFlags = []string{
	"against", "at", "debug", "events", "exec", "follow", "json", "only", "page", "print", "race", "smaller",
	"step", "suspects", "tags", "test", "trace", "work",
}

// changed returns the first of some flags that the command line has, or "".
func changed(cmd *cobra.Command, flags ...string) string {
	if i := slices.IndexFunc(flags, cmd.Flags().Changed); i >= 0 {
		return flags[i]
	}
	return ""
}

// meansReplay reports whether a command line is one of replay. The first flag is one that only the
// verb has, and the second one that only replay has; each may be empty.
func meansReplay(cmd *cobra.Command, own, ofReplay string, args []string) (bool, error) {
	if own != "" && ofReplay != "" {
		return false, console.Usage("%s can't have both --%s and --%s, which is a flag of replay", cmd.Name(), own, ofReplay)
	}
	return own == "" && (ofReplay != "" || deprecated.NamesWorld(args[0])), nil
}

func newView() *cobra.Command {
	var v deprecated.View
	cmd := Command()
	replay, f := cmd.RunE, cmd.Flags()
	cmd.Use, cmd.Short, cmd.Example = "view TRACE [TRACE]", "Write the page of a trace, or of two side by side", ""
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		forward, err := meansReplay(cmd, changed(cmd, "event", "query", "open"), changed(cmd, replayFlags...), args)
		if err != nil {
			return err
		}
		if info, err := os.Stat(args[len(args)-1]); forward || len(args) > 1 && err == nil && info.IsDir() {
			return replay(cmd, args) // the directory is a package
		}
		v.Output = f.Lookup("output").Value.String()
		served, _ := f.GetBool("serve")
		return view(cmd, v, args, served)
	}
	f.Lookup("output").Hidden = false
	f.Lookup("output").Usage = "write the page to this `file` (default: TRACE.html)"
	f.Int64Var(&v.Event, "event", -1, "open the page at the event of this `number`")
	f.StringVar(&v.Query, "query", "", "open the page with this search, such as `'node=b kind=drop'`")
	f.BoolVar(&v.Open, "open", false, "open the page in a browser")
	return deprecated.Mark(cmd, "terrella replay FILE --page PAGE, with --against OTHER for two runs")
}

func view(cmd *cobra.Command, v deprecated.View, traces []string, served bool) error {
	var runs []viewer.Named
	for _, name := range traces {
		run, err := readAnyTrace(name)
		if err != nil {
			return err
		}
		runs = append(runs, viewer.Named{Name: name, Run: run})
	}
	page, err := v.Page(runs)
	if err != nil {
		return deprecated.WithExitCode(err)
	}
	if !served {
		return deprecated.WithExitCode(v.Write(cmd.OutOrStdout(), page, traces))
	}
	ctx, stop := console.Interrupted()
	defer stop()
	return serve(ctx, page, func(address string) error { return v.Announce(cmd.OutOrStdout(), address) })
}

func newTrace() *cobra.Command {
	var t deprecated.Trace
	cmd := Command()
	replay, f := cmd.RunE, cmd.Flags()
	cmd.Use, cmd.Short, cmd.Example = "trace TRACE", "Print the events of a trace that match all given flags", ""
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		own := changed(cmd, "node", "kind", "from", "to", "conn", "op", "text", "as", "grid", "width", "path", "event")
		ofReplay := cmp.Or(changed(cmd, "output", "serve"), changed(cmd, replayFlags...))
		forward, err := meansReplay(cmd, own, ofReplay, args)
		switch {
		case err != nil:
			return err
		case len(args) > 1 && own != "":
			return console.Usage("trace prints one trace: leave %s out", args[1])
		case len(args) > 1 || forward:
			return replay(cmd, args)
		}
		run, err := readAnyTrace(args[0])
		if err != nil {
			return err
		}
		return deprecated.WithExitCode(t.Print(cmd.OutOrStdout(), run))
	}
	q := &t.Query
	f.StringSliceVar(&q.Nodes, "node", nil, "only events on these `nodes`; the test and its faults are the node world")
	f.StringSliceVar(&q.Kinds, "kind", nil, "only events of these `kinds`, such as send, drop or 'property failed'")
	f.DurationVar(&q.From, "from", 0, "only events from this virtual `time` on, such as 2.5s")
	f.DurationVar(&q.To, "to", 0, "only events before this virtual `time`")
	f.StringVar(&q.Conn, "conn", "", "only events with this `text` in the name of a connection, packet, file or fault")
	f.StringVar(&q.Op, "op", "", "only events between the call and the return of this `operation`")
	f.StringVar(&t.Text, "text", "", "only events with this `text`, in any letter case")
	f.StringVar(&t.As, "as", "text", "the `format`: text, grid, jsonl, columns, mermaid, chrome or porcupine")
	f.BoolVar(&t.Grid, "grid", false, "a column for each node, as --as=grid")
	f.IntVar(&t.Width, "width", 0, "the grid's width in `characters` (default: $COLUMNS, or 160)")
	f.BoolVar(&t.Path, "path", false, "only what led to --event, or to the failure")
	f.Int64Var(&t.Event, "event", -1, "the `number` of the event that --path leads to")
	return deprecated.Mark(cmd, "terrella replay FILE --events, or --only QUERY")
}

// readAnyTrace reads a trace whatever its extension, and says what to do if it is a failure file.
func readAnyTrace(name string) (*trace.Run, error) {
	if deprecated.NamesWorld(name) {
		return nil, console.Usage("%s is a failure file or a seed, and holds no events; to record them:\n"+
			"  terrella replay %s --trace run.trace", name, shell.File(name))
	}
	run, err := ReadTrace(name, trace.ReadOthers)
	if err != nil && filepath.Ext(name) == ".json" { // it may be a damaged failure file
		if _, why := plan.ReadFile(name); !errors.Is(why, fs.ErrNotExist) {
			return nil, console.Usage("%w", errors.Join(err, why))
		}
	}
	return run, err
}
