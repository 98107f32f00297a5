package replay

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/url"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/report/explain/follow"
	"github.com/terrella-go/terrella/internal/report/viewer"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A show says what is shown of a recorded run.
type show struct {
	events, serve       bool
	only, page, against string
	follow              string
}

func (s *show) register(cmd *cobra.Command) {
	f := cmd.Flags()
	f.BoolVar(&s.events, "events", false, "print the events of the run, one on each line")
	f.StringVar(&s.only, "only", "",
		"print only the events that match this `query`, such as 'node=b,c kind=drop t>2s t<3s text'")
	f.StringVar(&s.follow, "follow", "", "list every message, row, file and log line that carried this `value`")
	f.StringVar(&s.page, "page", "", "write an HTML report to this `file`")
	f.BoolVar(&s.serve, "serve", false, "serve the HTML report on localhost until you press Ctrl-C")
	f.StringVar(&s.against, "against", "",
		"compare with this `run`, which is a trace, a failure file or a seed of the same test")
}

func (s *show) listed() bool { return s.events || s.only != "" }

// onlyLooks reports whether the user asks for a closer look at one run, and not for a verdict or a comparison.
func (s *show) onlyLooks() bool { return *s != show{} && s.against == "" }

func (s *show) print(ctx context.Context, to io.Writer, runs []viewer.Named, result *told) error {
	run := runs[0].Run
	if result.Story != nil {
		result.Followed = result.Story.Followed
	}
	if s.follow != "" {
		result.Followed = follow.Value(run, s.follow)
		runs[0].Followed = result.Followed
		if _, err := io.WriteString(to, result.Followed.Text()+result.Followed.History()); err != nil {
			return console.OutputError(err)
		}
	}
	if s.listed() {
		query, err := viewer.ParseQuery(s.only)
		if err != nil {
			return console.Usage("--only: %w", err)
		}
		events := viewer.Select(run, query)
		result.Recorded = events
		fmt.Fprintln(to)
		if err := viewer.WriteText(to, run, events); err != nil {
			return console.OutputError(err)
		}
	}
	if len(runs) > 1 {
		var text strings.Builder
		if err := writeParting(&text, runs); err != nil {
			return console.OutputError(err)
		}
		result.Difference = strings.TrimSpace(text.String())
		if _, err := io.WriteString(to, text.String()); err != nil {
			return console.OutputError(err)
		}
	}
	if s.serve {
		var page bytes.Buffer
		if err := viewer.Write(&page, runs...); err != nil {
			return console.Environment(err)
		}
		return serve(ctx, page.Bytes(), func(address string) error {
			_, err := fmt.Fprintln(to, address)
			return err
		})
	}
	if s.page == "" {
		return nil
	}
	if err := wholefile.WriteBy(s.page, func(to io.Writer) error { return viewer.Write(to, runs...) }); err != nil {
		return console.Environment(fmt.Errorf("cannot write the page: %w", err))
	}
	result.Page = s.page
	abs, err := filepath.Abs(s.page)
	if err != nil {
		return console.Environment(err)
	}
	address := url.URL{Scheme: "file", Path: filepath.ToSlash(abs)}
	_, err = fmt.Fprintf(to, "\nopen the page in a browser:\n  %s\n", &address)
	return console.OutputError(err)
}

// shownAround is how many events are printed before and after the place where two runs part.
const shownAround = 8

func writeParting(to io.Writer, runs []viewer.Named) error {
	a, b := runs[0].Run.Events, runs[1].Run.Events
	at := 0
	for at < len(a) && at < len(b) && happening(a[at]) == happening(b[at]) {
		at++
	}
	if at == len(a) && at == len(b) {
		_, err := fmt.Fprintf(to, "\nthe runs are the same: %s\n", source.Count(at, "event"))
		return err
	}
	fmt.Fprintf(to, "\nthe runs are the same for %s:\n", source.Count(at, "event"))
	lines := func(events []trace.Event, from, to int) (out []*trace.Event) {
		for i := max(0, from); i < min(to, len(events)); i++ {
			out = append(out, &events[i])
		}
		return out
	}
	if err := viewer.WriteBrief(to, lines(a, at-shownAround/2, at)); err != nil {
		return err
	}
	for _, r := range runs {
		fmt.Fprintf(to, "then in %s, of %s:\n", r.Name, source.Count(len(r.Run.Events), "event"))
		if err := viewer.WriteBrief(to, lines(r.Run.Events, at, at+shownAround)); err != nil {
			return err
		}
	}
	return nil
}

// happening returns what an event says about the world, without the steps of the schedule.
func happening(e trace.Event) string {
	e.Step, e.Goroutine = 0, 0
	return e.String()
}
