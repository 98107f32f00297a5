package fuzz

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/tree"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/project"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/campaign/flaky"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// serverFlags are those of flaky that are about integration tests. Their paths are the user's.
type serverFlags struct{ plan.Integration }

// noCompose is the value of --compose with which no compose file starts.
const noCompose = "none"

func (s *serverFlags) register(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringArrayVar(&s.Compose, "compose", nil,
		"start this compose `file` for tests that need it, or none; repeat it to add further files")
	flags.StringArrayVar(&s.EnvFiles, "env-file", nil,
		"give the variables of this `file` to tests that need them, and not those of .env")
	flags.StringSliceVar(&s.Skip, "skip", nil, "leave these `services` of the compose file out")
	flags.BoolVar(&s.Images, "images", false, "run the pulled images of servers, and no installed servers or fakes")
	flags.StringSliceVar(&s.Faults, "faults", nil,
		"also inject these `kinds` of faults into servers, such as kill,reset-conns")
}

func (s *serverFlags) check() error {
	for _, kind := range s.Faults {
		if _, err := faults.KindNamed(kind); err != nil {
			return console.Usage("--faults: %w", err)
		}
	}
	files := s.EnvFiles
	if !slices.Equal(s.Compose, []string{noCompose}) {
		files = slices.Concat(s.Compose, files)
	}
	for _, file := range files {
		if _, err := os.Stat(file); err != nil {
			return console.Usage("there is no file %s", outside.Line(file))
		}
	}
	return nil
}

// flags returns those that are set, each with one dash.
func (s *serverFlags) flags() (all []string) {
	add := func(name string, values ...string) {
		for _, value := range values {
			all = append(all, "-"+name+"="+value)
		}
	}
	add("compose", s.Compose...)
	add("env-file", s.EnvFiles...)
	add("skip", s.Skip...)
	if add("faults", s.Faults...); s.Images {
		add("images", "true")
	}
	return all
}

// of returns the servers that the tests in a directory may get.
func (s *serverFlags) of(dir string) flaky.Servers {
	servers := flaky.Servers{Integration: s.Integration, Named: s.Compose != nil}
	switch {
	case slices.Equal(s.Compose, []string{noCompose}):
		servers.Compose = nil
	case s.Compose == nil:
		servers.Compose = findCompose(dir)
	}
	servers.Compose, servers.EnvFiles = seenFrom(dir, servers.Compose), seenFrom(dir, servers.EnvFiles)
	return servers
}

func seenFrom(dir string, files []string) (all []string) {
	for _, file := range files {
		file, _ = filepath.Abs(file) // the working directory is known
		if relative, err := filepath.Rel(dir, file); err == nil {
			file = filepath.ToSlash(relative)
		}
		all = append(all, file)
	}
	return all
}

var forTests = regexp.MustCompile(`(?i)[._-](tests?|testing|integration)[._-]`)

// findCompose returns the compose file of the tests in a directory, as a list of one or none. The nearest one above
// them counts, and first one that is named for tests. Failing that, it is the one that init would take.
func findCompose(dir string) []string {
	root := project.ModuleRoot(dir)
	top := cmp.Or(project.RepositoryRoot(dir), root, dir)
	for at := dir; len(at) >= len(top) && at != filepath.Dir(at); at = filepath.Dir(at) {
		files := tree.ComposeFilesIn(at)
		if i := slices.IndexFunc(files, func(f string) bool { return forTests.MatchString(filepath.Base(f)) }); i >= 0 {
			return files[i : i+1]
		}
		if files != nil {
			return files[:1]
		}
	}
	files := tree.ComposeFiles(cmp.Or(root, dir), root)
	return files[:min(len(files), 1)]
}

// explainServers adds what is known of the servers of a test to its verdict. Many tests may have the same long reason.
func (f *flakyVerb) explainServers(b *strings.Builder, r *flaky.Result) {
	if r.Verdict == flaky.Failing { // it has no failure file that could say more
		const most = 4
		lines := strings.Split(r.Message, "\n")
		for _, line := range lines[1:min(len(lines), most)] {
			fmt.Fprintf(b, "        %s\n", outside.Line(line))
		}
	}
	first, rest, _ := strings.Cut(r.Why, "\n")
	if first != "" {
		fmt.Fprintf(b, "    %s\n", outside.Line(first))
	}
	switch {
	case rest == "":
	case f.said[rest]:
		b.WriteString("    as above\n")
	default:
		f.said[rest] = true
		for line := range strings.SplitSeq(rest, "\n") {
			fmt.Fprintf(b, "    %s\n", outside.Lines(line))
		}
		if r.Integration.Compose != nil {
			b.WriteString("    Here, --skip stands for compose.Skip, and --compose for compose.File.\n")
		}
	}
	if r.Verdict == flaky.Failing || r.Unreached != nil {
		for _, difference := range r.Differences {
			fmt.Fprintf(b, "    note: %s\n", outside.Line(difference))
		}
	}
}

// summarizeServers says which tests had servers, since the user has not asked for them.
func (f *flakyVerb) summarizeServers() {
	var kinds []string
	worlds := make(map[string][]int) // of each test
	for _, r := range f.result.Tests {
		if r.Integration == nil || r.Refused {
			continue
		}
		kind := "containers"
		if r.Integration.EnvFiles != nil {
			kind = "containers or the variables of " + outside.Line(filepath.Base(r.Integration.EnvFiles[0]))
		}
		if files := r.Integration.Compose; files != nil {
			kind = "the services of " + outside.Line(filepath.Base(files[0]))
		}
		if worlds[kind] = append(worlds[kind], r.Worlds); len(worlds[kind]) == 1 {
			kinds = append(kinds, kind)
		}
	}
	for _, kind := range kinds {
		tests, most := source.Count(len(worlds[kind]), "test"), source.Count(slices.Max(worlds[kind]), "world")
		fmt.Fprintf(f.err, "terrella: %s ran only in worlds, with %s, in up to %s each\n", tests, kind, most)
	}
}
