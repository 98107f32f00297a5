// Command terrella-nats connects `terrella fuzz --nats` with a NATS server. It is a program of its
// own so that nobody else has to build a NATS server or client.
//
//	terrella-nats queue --server URL --campaign NAME       what terrella starts: requests and replies in JSON
//	terrella-nats report --server URL --campaign NAME      what all workers have done so far
//
// Accounts are taken from NATS_USER, NATS_PASSWORD, NATS_CREDS, NATS_NKEY, NATS_CERT, NATS_KEY and NATS_CA.
//
// With --server embedded, queue starts a server in its own process, which keeps its data in the
// folder --store.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/campaign/remote"
	"github.com/terrella-go/terrella/nats/internal/fleet"
)

func main() {
	if err := run(context.Background(), os.Args[1:], os.Stdin, os.Stdout); err != nil {
		fmt.Fprintf(os.Stderr, "terrella-nats: %v\n", err)
		os.Exit(1)
	}
}

type options struct {
	server, store, out string
	port               int
	config             fleet.Config
}

func run(ctx context.Context, args []string, in io.Reader, out io.Writer) error {
	if len(args) == 0 {
		return errors.New("want a command: queue or report")
	}
	o, err := parse(args)
	if err != nil {
		return err
	}
	switch args[0] {
	case "queue":
		return o.queue(ctx, in, out)
	case "report":
		return o.report(ctx, out)
	}
	return fmt.Errorf("there is no command %q; want queue or report", args[0])
}

func parse(args []string) (*options, error) {
	o := new(options)
	flags := flag.NewFlagSet(args[0], flag.ContinueOnError)
	flags.StringVar(&o.server, "server", os.Getenv("NATS_URL"),
		"the `URL` of the NATS server, or embedded; if it contains a password, set NATS_URL instead")
	flags.StringVar(&o.store, "store", "", "the `directory` in which an embedded server keeps its data")
	flags.IntVar(&o.port, "port", 0, "the port of an embedded server; 0 picks a free one")
	flags.StringVar(&o.config.Name, "campaign", "", "the `name` of the campaign")
	flags.Uint64Var(&o.config.Runs, "runs", 0, "for a new campaign, run `N` worlds of each test; 0 means no limit")
	flags.DurationVar(&o.config.Lease, "lease", 0,
		"give a chunk to another worker after this `duration` of silence; use the same value on all machines "+
			"(default 30s)")
	flags.StringVar(&o.out, "out", "", "download the campaign's failure files into this `directory`")
	flags.Func("seed", "for a new campaign, derive all seeds from this `number`", func(text string) error {
		seed, err := strconv.ParseUint(text, 0, 64)
		o.config.Seed = &seed
		return err
	})
	if err := flags.Parse(args[1:]); err != nil {
		return nil, err
	}
	switch {
	case flags.NArg() > 0:
		return nil, fmt.Errorf("what is %q for?", flags.Arg(0))
	case o.server == "":
		return nil, errors.New("--server is missing, or NATS_URL in the environment: the URL of a NATS server with JetStream, such as nats://127.0.0.1:4222")
	case o.server == "embedded" && (o.store == "" || args[0] != "queue"):
		return nil, errors.New("--server embedded is for queue, and needs --store, a directory")
	}
	return o, nil
}

// queue serves one campaign process. That there is no queue is said in the hello.
func (o *options) queue(ctx context.Context, in io.Reader, out io.Writer) error {
	// An interrupt reaches this process too, and terrella has worlds to settle then. The end of the
	// input ends it.
	signal.Ignore(os.Interrupt)
	f, end, err := o.open(ctx)
	if err != nil {
		return remote.Serve(ctx, nil, remote.Hello{Error: err.Error()}, eof{}, out)
	}
	defer end()
	c := f.Campaign()
	server, err := fleet.Public(o.config.URL)
	if err != nil {
		return err
	}
	return remote.Serve(ctx, f, remote.Hello{Seed: plan.Number(c.Seed), Runs: c.Runs, Server: server}, in, out)
}

type eof struct{}

func (eof) Read([]byte) (int, error) { return 0, io.EOF }

func (o *options) open(ctx context.Context) (*fleet.Fleet, func(), error) {
	end := func() {}
	o.config.URL = o.server
	o.config.Note = func(text string) { fmt.Fprintf(os.Stderr, "terrella-nats: %s\n", text) }
	if o.server == "embedded" {
		s, err := fleet.StartServer(o.store, o.port)
		if err != nil {
			return nil, nil, err
		}
		o.config.URL, o.config.Own, end = s.URL(), true, s.Close
	}
	f, err := fleet.Open(ctx, o.config)
	if err != nil {
		end()
		return nil, nil, err
	}
	return f, func() { f.Close(); end() }, nil
}

// report prints what was done by all workers.
func (o *options) report(ctx context.Context, out io.Writer) error {
	o.config.Join = true
	f, end, err := o.open(ctx)
	if err != nil {
		return err
	}
	defer end()
	totals, err := f.Totals(ctx)
	if err != nil {
		return err
	}
	failures, err := f.Failures(ctx)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "campaign %s, seed 0x%x\n", o.config.Name, f.Campaign().Seed)
	for _, t := range totals {
		fmt.Fprintf(out, "%s: %d worlds, %d failed, %d given up after they killed workers\n", outside.Line(t.Target.String()), t.Worlds, t.Failed, t.GivenUp)
	}
	for _, one := range failures {
		what := "two runs of one seed differ"
		if failure := one.Answer.Failure; failure != nil {
			what, _, _ = strings.Cut(cmp.Or(failure.Property, failure.Message), "\n")
		}
		fmt.Fprintf(out, "%s: seed 0x%x: %s\n", outside.Line(one.Target.String()), uint64(one.Answer.Seed), outside.Line(what))
	}
	if o.out == "" {
		return nil
	}
	names, err := f.Fetch(ctx, o.out)
	for _, name := range names {
		fmt.Fprintf(out, "%s\n", name)
	}
	return err
}
