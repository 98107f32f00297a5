package console

import (
	"encoding/json"
	"io"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/internal/failure/findings"
)

// A Reply is what a verb prints with --json: one object, which begins with these fields. What the
// verb has found out follows. docs/reference.md describes both.
type Reply struct {
	Verb string `json:"verb"`
	Exit int    `json:"exit"` // the exit code
	// Error says what kept the verb from its work.
	Error string `json:"error,omitempty"`
	// Next are commands with which to go on.
	Next []string `json:"next,omitempty"`
}

// end completes the reply of a verb. The error is nil if all went well.
func (r *Reply) end(verb string, e *ExitError) {
	r.Verb = verb
	if e == nil {
		return
	}
	r.Exit = e.Code
	if e.Err != nil {
		r.Error = e.Err.Error()
	}
	if e.Next != "" {
		r.Next = append(r.Next, e.Next)
	}
}

// AddBuckets returns the buckets of a report. The commands that show them again are those with which to go on.
func (r *Reply) AddBuckets(report *findings.Report) []findings.Row {
	rows := report.Rows()
	for _, row := range rows {
		if row.State != findings.Resolved {
			r.Next = append(r.Next, report.Again(row.Smallest))
		}
	}
	return rows
}

// A jsonFlag is the flag --json of a verb, with the reply that the verb fills in while it works.
type jsonFlag struct {
	on      bool
	started bool // the arguments were right
	reply   replier
}

// A replier is a pointer to a structure that embeds a reply.
type replier interface {
	end(verb string, e *ExitError)
}

// WithJSON adds the flag --json to a verb, which fills in r while it works.
func WithJSON(cmd *cobra.Command, r replier) {
	cmd.Flags().Var(&jsonFlag{reply: r}, "json", "print the result as one JSON object instead of text")
	cmd.Flags().Lookup("json").NoOptDefVal = "true"
}

func (f *jsonFlag) String() string { return strconv.FormatBool(f.on) }
func (f *jsonFlag) Type() string   { return "bool" }

func (f *jsonFlag) Set(text string) (err error) {
	f.on, err = strconv.ParseBool(text)
	return err
}

func jsonOf(cmd *cobra.Command) *jsonFlag {
	flag := cmd.Flags().Lookup("json")
	if flag == nil {
		return nil
	}
	f, _ := flag.Value.(*jsonFlag)
	return f
}

// ReplyOf returns the reply of a verb, or nil if the verb has no flag --json.
func ReplyOf(cmd *cobra.Command) replier {
	if f := jsonOf(cmd); f != nil {
		return f.reply
	}
	return nil
}

// BeginReply is called before a verb runs. Nobody gets to see the verb's text if the reply is wanted.
func BeginReply(cmd *cobra.Command, _ []string) {
	if f := jsonOf(cmd); f != nil && f.on {
		f.started = true
		cmd.SetOut(io.Discard)
	}
}

// PrintReply prints the reply of a verb that has ended, if that is wanted.
func PrintReply(to io.Writer, cmd *cobra.Command, args []string, e *ExitError) error {
	f := jsonOf(cmd)
	wrong := e != nil && slices.Contains(args, "--json") // after a flag that does not exist the others are not read
	if f == nil || !f.started && !wrong {
		return nil
	}
	verb := cmd.Name()
	if cmd.Hidden { // view and trace, whose --json is that of replay
		verb = "replay"
	}
	f.reply.end(verb, e)
	enc := json.NewEncoder(to)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", "  ")
	return enc.Encode(f.reply)
}
