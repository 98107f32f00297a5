// Package existing has a test binary run its tests in worlds, as they are. Their packages need not
// import it: terrella flaky puts it into the standard library of a toolchain, where it is linked
// into each test.
//
// Such a test binary has Terrella from its toolchain, and not from its module. So its worker is also
// told where that toolchain and Terrella's source are, which it needs to link programs and to build
// the reader of compose files.
package existing

import (
	"maps"
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/build/reexec"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel/patched"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/compose"
)

// instead has package testing run other tests than those of the program.
var instead = patched.Func("testing.simInstead", func(func([]testing.InternalTest) []testing.InternalTest) {})

func init() {
	if source.Library() {
		instead(inWorlds)
	}
}

// inWorlds returns tests of the same names that run those given in worlds.
func inWorlds(tests []testing.InternalTest) []testing.InternalTest {
	servers := worker.OwnIntegration()
	if servers != nil {
		reexec.UseLibrary(servers.Library.Toolchain, servers.Library.Source, servers.Library.Version)
	}
	if servers != nil && servers.Races {
		return []testing.InternalTest{racesAmong(tests, servers)}
	}
	in := make([]testing.InternalTest, len(tests))
	for i, test := range tests {
		in[i] = testing.InternalTest{Name: test.Name, F: func(t *testing.T) {
			if servers == nil {
				sim.Config{}.Existing(t, test.F)
			} else {
				integrationOf(servers, tests[:i]).Existing(t, test.F)
			}
		}}
	}
	return in
}

// racesAmong returns the one test that lets the requests of some others overlap.
func racesAmong(tests []testing.InternalTest, servers *worker.Integration) testing.InternalTest {
	var names []string
	for _, test := range tests {
		if servers.Tests == nil || slices.Contains(servers.Tests, test.Name) {
			names = append(names, test.Name)
		}
	}
	races := func(t *testing.T) { hooks.Races(integrationOf(servers, nil), t, names) }
	return testing.InternalTest{Name: results.RacesTest, F: races}
}

// integrationOf returns the servers of a test that has some others before it.
func integrationOf(from *worker.Integration, before []testing.InternalTest) compose.Integration {
	var earlier []string
	for _, test := range before {
		if from.AfterOthers {
			earlier = append(earlier, test.Name)
		}
	}
	options := []compose.Option{hooks.TrialOption(from.Probe, earlier).(compose.Option), compose.Skip(from.Skip...)}
	for _, file := range from.EnvFiles {
		options = append(options, compose.EnvFile(file))
	}
	for _, name := range slices.Sorted(maps.Keys(from.Variables)) {
		options = append(options, compose.Variable(name, from.Variables[name]))
	}
	if from.Images {
		options = append(options, compose.Images())
	}
	var path string
	for i, file := range from.Compose {
		if i == 0 {
			path = file
		} else {
			options = append(options, compose.File(file))
		}
	}
	return compose.Integration{Path: path, Options: options, Faults: from.Faults}
}
