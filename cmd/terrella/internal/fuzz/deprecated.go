package fuzz

import (
	"io"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/deprecated"
	"github.com/terrella-go/terrella/internal/campaign"
)

// withGuide adds the flag --guide to the verb fuzz.
func (f *fuzz) withGuide(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&f.guide, "guide", false, "Deprecated: vary worlds that reach new code or new states")
	cmd.Flags().Lookup("guide").Hidden = true
}

// prepareGuide checks the flags that go with --guide, and has the tests built with coverage.
func (f *fuzz) prepareGuide(notes io.Writer) error {
	switch {
	case !f.guide:
		return nil
	case f.runs > 0:
		return console.Usage("--runs asks for the same worlds each time, and those of --guide depend on timing; use --for")
	case f.build.Race:
		return console.Usage("--guide does not work with --race; take out one of the two")
	}
	advice := "it still varies worlds that reach new code or new states of World.State. " +
		"Without it, all time goes to new seeds"
	if f.nats != "" {
		advice += ". With --nats, each machine guides by itself: machines share seeds and failures, but no corpus"
	}
	deprecated.Note(notes, "--guide", advice)
	f.build.More = append(f.build.More, campaign.CoverFlags...)
	return nil
}
