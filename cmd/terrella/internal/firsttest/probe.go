package firsttest

// Package routes only guesses. So init builds a probe, which is a test that starts the stack and tries requests in it
// (internal/setup/probe). The probe exists only in an overlay, and the cache keeps its binary.

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/build/reexec/link"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/setup/explore"
)

// tryRequests gives the test what the probe finds with the guesses and with the user's answers.
func (s *stackTest) tryRequests(to io.Writer, tc *build.Toolchain, g explore.Guesses) error {
	g.Servers, g.Databases = serversOf(s.ran), s.Plan.Databases
	given, sql := s.answers.split()
	if g.Servers == nil && g.Databases == nil {
		s.found.Statements = make([]explore.Statement, len(sql)) // an earlier plan may have had a database for them
		return nil
	}
	g.Routes, g.SQL = slices.Concat(given, s.recorded, g.Routes), sql
	probe := func(to io.Writer) error { return s.probeWithFakes(to, tc, g) }
	if err := probe(to); err != nil {
		return err
	}
	if more := newMutations(s.found.Schemas, g.Routes); more != nil {
		g.Routes = append(g.Routes, more...)
		if err := probe(to); err != nil {
			return err
		}
	}
	s.tryToday(to, probe)
	return nil
}

// probeWithFakes runs the probe until it calls for no further fake or program.
func (s *stackTest) probeWithFakes(to io.Writer, tc *build.Toolchain, g explore.Guesses) error {
	g.Start = s.Start.Date
	for tries := 1; ; tries++ {
		programs := link.Wanted(s.Dir)
		found, hosts, output, err := s.probe(tc, programs, g)
		switch {
		case err != nil:
			return err
		case tries < maxTries && s.addFakes(to, hosts):
		case found != nil:
			s.found = *found
			return nil
		case slices.Equal(programs, link.Wanted(s.Dir)): // otherwise a world has asked for a further program
			fmt.Fprintf(to, "\n%s\n\n", outside.Lines(strings.TrimSpace(output)))
			return errProbe
		}
	}
}

var errProbe = errors.New("a world has failed while init tried requests in it, for the reason above")

// probe builds and runs the probe, and also returns what has come of its calls to outside hosts. If it finds nothing,
// its output says why.
func (s *stackTest) probe(
	tc *build.Toolchain, programs []link.Program, g explore.Guesses,
) (found *explore.Findings, hosts []worker.OutsideHost, output string, _ error) {
	tmp, err := build.Temporary("init")
	if err != nil {
		return nil, nil, "", err
	}
	defer os.RemoveAll(tmp)
	binary, err := tc.OwnTests(build.Options{Programs: programs, Overlay: s.probeFiles()}, s.Dir, tmp)
	if err != nil {
		return nil, nil, "", err
	}
	file := filepath.Join(tmp, "guesses")
	text, _ := json.Marshal(g) // it has only texts and numbers
	if err := os.WriteFile(file, text, 0o600); err != nil {
		return nil, nil, "", err
	}
	defer console.Screen.Watch(func() (string, float64) { return "trying requests", 0 })()
	cmd := exec.Command(binary, "-test.run=^TestProbe$", "-sim.runs=1", "-sim.dir=none", "-sim.shrinktime=0")
	cmd.Dir = s.Dir
	journal := filepath.Join(tmp, "journal")
	cmd.Env = append(cmd.Environ(), explore.FileVariable+"="+file, worker.Journal+"="+journal, worker.AsksForHosts+"=1")
	out, failed := cmd.CombinedOutput()
	notes, _ := worker.ReadJournal(journal) // there is none without notes
	for _, n := range notes {
		hosts = append(hosts, n.Outside...)
	}
	text, err = outside.ReadFile(file+explore.FindingsSuffix, largestRecording)
	if err != nil {
		return nil, hosts, fmt.Sprint(string(out), cmp.Or(failed, err)), nil
	}
	err = json.Unmarshal(text, &found)
	return found, hosts, string(out), err
}

// probeFiles returns an overlay that has the probe in the place of the test. Other tests of the directory are emptied,
// since they may need that one.
func (s *stackTest) probeFiles() link.Overlay {
	files := make(link.Overlay)
	others, _ := fs.Glob(os.DirFS(s.Dir), "*_test.go")
	for _, name := range others {
		files[filepath.Join(s.Dir, name)] = []byte("package " + s.Package + "\n")
	}
	files[filepath.Join(s.Dir, filepath.Base(s.file))] = execute(stackTemplates.Lookup("probe"), s)
	return files
}

// serversOf returns the URLs of all ports of the user's programs.
func serversOf(ran results.ServiceCounts) (servers []string) {
	for _, service := range ran {
		for _, addr := range service.Addrs {
			if slices.ContainsFunc(service.Runs, isLocal) && !slices.Contains(servers, "http://"+addr) {
				servers = append(servers, "http://"+addr)
			}
		}
	}
	return servers
}
