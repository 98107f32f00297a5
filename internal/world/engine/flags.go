package engine

import (
	"flag"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/build/reexec"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/world/api"
)

// flags are the -sim flags of a test binary.
var flags options.Options

func init() {
	api.Linked = engine{}
	if !testing.Testing() {
		return
	}
	flag.Var(&mutate, "sim.mutate", "break one `promise` of the platform, to see whether the test notices: "+
		strings.Join(weakenings, ", ")+" or point:NAME")
	if err := flags.Register(); err != nil {
		options.Usage(err)
	}
	if source.Library() {
		reexec.Require()
	} else {
		reexec.Init()
	}
}
