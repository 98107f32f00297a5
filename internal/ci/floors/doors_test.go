package floors

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// handles are the functions of the standard library that open, make, move or remove what a name says,
// or read whatever comes.
var handles = map[string]string{
	"os": "Chdir Chmod Chown Chtimes CopyFS Create DirFS Lchown Link Mkdir MkdirAll Open OpenFile OpenInRoot OpenRoot ReadDir ReadFile " +
		"Remove RemoveAll Rename Symlink Truncate WriteFile",
	"path/filepath": "Glob Walk WalkDir",
	"io":            "ReadAll",
	"io/ioutil":     "ReadAll ReadDir ReadFile WriteFile",
	"syscall":       "Creat Link Mkdir Open Openat Rename Rmdir Symlink Unlink Unlinkat",
}

// doors are the functions that may use handles, with the reason. A name stands for all that is in it.
var doors = []struct{ why, functions string }{
	{"it is the door for what others have written", "internal/base/outside"},
	{"the directory is in the user's cache, and has a hash for its name",
		"cmd/terrella/internal/firsttest.stackTest.lockMemory"},
	{"it confines a recording to the directory that the user has named",
		"cmd/terrella/internal/firsttest.readRecordingIn"},
	{"it is the door for what is written", "internal/base/wholefile"},
	{"its files are the toolchain's, in a folder of the cache that internal/base/cache checks", "internal/base/cache internal/build/toolchain internal/build/reexec"},
	{"it only lists and hashes what a test has read", "internal/base/inputs"},
	{"it reads what the system says of processes",
		"internal/world/leftovers " +
			"internal/base/processes internal/world/machine/native/stub.describe internal/world/machine/native/stub.Thread.stat " +
			"internal/world/machine/memory.NewTracker"},
	{"it looks at its own process, and opens the files again that this has open", "internal/world/snapshot"},
	{"it removes the directory that it has named at random for a worker", "internal/search/worker.Process.listen"},
	{"it runs in this repository alone", "internal/ci"},
	{"its files are in the user's cache, or the user names them or their directories", "internal/build/launcher"},
	{"it runs on a node, whose disk is simulated", "sim/compose.request.send"},
	{"the caller chooses folder and names", "disk.dirFS checker/jepsen.Read"},

	{"the user names the file or folder",
		"cmd/terrella/internal/triage.bisection.prepare cmd/terrella/internal/replay.ReadTrace " +
			"cmd/terrella/internal/demo.demo cmd/terrella/internal/firsttest.writeFirstTest " +
			"cmd/terrella/internal/fuzz.keepTest cmd/terrella/internal/fuzz.packageOfTest " +
			"cmd/terrella/internal/firsttest.stackTest.startPrograms " +
			"cmd/terrella/internal/firsttest.stackTest.probeFiles cmd/terrella/internal/firsttest.writeClusterTest " +
			"cmd/terrella/internal/tree.HasCode cmd/terrella/internal/firsttest.packageName " +
			"cmd/terrella/internal/firsttest.withFreeNames cmd/terrella/internal/firsttest.listenPort " +
			"internal/base/github.AppendSummary internal/search/runner.appendLine"},
	{"it lists a folder that the user names, and opens nothing", "cmd/terrella/internal/tree.Walk sim/compose.reading.testVariables sim/compose.reading.resolved cmd/terrella/internal/planner.sources.read cmd/terrella/internal/triage.gather cmd/terrella/internal/build.withModulesBelow cmd/terrella/internal/tree.Open " +
		"cmd/terrella/internal/build.Toolchains.Tests internal/search/runner.Runner.readSaved internal/base/project.Locate"},
	{"it reads the sources of the tests that are run", "internal/world/engine.copyFolder " +
		"cmd/terrella/internal/self.Command " +
		"internal/search/runner/catalogue.cataloguer.folder internal/search/runner.Runner.renamed " +
		"internal/search/runner/changed.parsePackage"},
	{"the file or folder is one that this process has made", "cmd/terrella/internal/triage.bisection.close cmd/terrella/internal/replay.replay.openDebugger cmd/terrella/internal/replay.replay.minimize cmd/terrella/internal/replay.replay.run cmd/terrella/internal/replay.verification.run cmd/terrella/internal/setup.doctor.examine " +
		"cmd/terrella/internal/fuzz.fuzz.main cmd/terrella/internal/fuzz.flakyVerb.main cmd/terrella/internal/fuzz.fuzz.join cmd/terrella/internal/build.runGoTest cmd/terrella/internal/fuzz.mutation.run cmd/terrella/internal/triage.rerun.close cmd/terrella/internal/fuzz.newToken internal/search/campaign.Package.Build internal/search/campaign.removeAll " +
		"cmd/terrella/internal/replay.slot.forget cmd/terrella/internal/firsttest.tryOneWorld " +
		"cmd/terrella/internal/firsttest.stackTest.probe internal/search/runner/pipeline.Discard internal/search/runner.New " +
		"internal/world/engine.references.share internal/world/engine.references.forget " +
		"internal/search/worker.Server.input internal/search/worker.Leave internal/search/worker.ReadJournal " +
		"internal/search/worker.confine internal/search/runner/options.Options.Note"},
	{"names follow from what was found, below the folder that the user names", "internal/search/campaign.store internal/search/campaign/flaky.Worker.keep internal/failure/findings.Set.Collect nats/internal/fleet.Fleet.Fetch nats/internal/fleet.StartServer"},
	{"it removes the temporary directory that it has made", "cmd/terrella/internal/fuzz.racesVerb.main"},
	{"it limits what it reads, and gives all of that back to the handler", "internal/serial/overlap.peekBody"},
	{"it is the folder that the process was in", "internal/search/runner.surroundings.restore " +
		"internal/world/engine.testConfig.testExisting"},
	{"it reads the source that this command was built from", "cmd/terrella/internal/build.Toolchain.libraryFiles cmd/terrella/internal/self"},
	{"it reads the programs that are installed", "internal/base/installed internal/world/machine/hostfs " +
		"internal/world/engine.hashOf"},
	{"its files are in a folder of the cache that internal/base/cache checks",
		"internal/world/machine/provision internal/search/runner/reuse"},
	{"it keeps images in the cache, under numbers and digests instead of their own names",
		"internal/build/images disk.inode.readOrigin"},
	{"the test names its schema, and all else is on a simulated node", "sim/services"},
	{"it is a file that the race detector writes to", "internal/search/runner/races"},
}

// Names and sizes that others choose go through internal/base/outside, and files are written by
// internal/base/wholefile. Whatever else opens, makes or names a file is listed above, with the reason why
// no stranger can choose the name.
func TestFilesGoThroughDoors(t *testing.T) {
	known := make(map[string]bool) // and whether it is used
	for _, d := range doors {
		for _, name := range strings.Fields(d.functions) {
			known[name] = false
		}
	}
	check := func(t *testing.T, path, folder string) {
		t.Helper()
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for function, handle := range handled(file, folder) {
			door := function
			for {
				if _, ok := known[door]; ok || door == "" {
					break
				}
				door = door[:max(strings.LastIndexAny(door, "./"), 0)]
			}
			if door == "" {
				t.Errorf("%s: %s uses %s. Use internal/base/outside for what others have written, and internal/base/wholefile to write. "+
					"If no stranger can choose the name, add the function to the table in internal/ci/floors, with the reason", filepath.Base(path), function, handle)
				continue
			}
			known[door] = true
		}
	}
	eachFile(t, check)
	if eachFileOf(t, "nats", check) == 0 {
		t.Error("no file of nats was read")
	}
	for door, used := range known {
		if !used {
			t.Errorf("%s opens no file any more; take it out of the table", door)
		}
	}
}

// handled returns the functions of a file that use handles, as FOLDER.TYPE.FUNCTION, each with one of
// these handles. What stands outside of functions is the folder's.
func handled(file *ast.File, folder string) map[string]string {
	imported := make(map[string]string)
	for _, imp := range file.Imports {
		name := strings.Trim(imp.Path.Value, `"`)
		local := name[strings.LastIndex(name, "/")+1:]
		if imp.Name != nil {
			local = imp.Name.Name
		}
		imported[local] = name
	}
	found := make(map[string]string)
	for _, d := range file.Decls {
		where := folder
		if f, ok := d.(*ast.FuncDecl); ok {
			if f.Recv != nil {
				kind := f.Recv.List[0].Type
				if star, ok := kind.(*ast.StarExpr); ok {
					kind = star.X
				}
				if of, ok := kind.(*ast.IndexExpr); ok {
					kind = of.X
				}
				if name, ok := kind.(*ast.Ident); ok {
					where += "." + name.Name
				}
			}
			where += "." + f.Name.Name
		}
		ast.Inspect(d, func(n ast.Node) bool {
			if s, ok := n.(*ast.SelectorExpr); ok {
				if x, ok := s.X.(*ast.Ident); ok && slices.Contains(strings.Fields(handles[imported[x.Name]]), s.Sel.Name) {
					found[where] = imported[x.Name] + "." + s.Sel.Name
				}
			}
			return true
		})
	}
	return found
}

// The test must be able to fail: each function but the last opens a file, under whatever name.
func TestHandlesAreFound(t *testing.T) {
	const source = `package planted

import (
	"os"
	files "os"
	"path/filepath"
)

var atStart, _ = os.ReadFile("x")
func Plain() { os.Open("x") }
func Renamed() { files.Create("x") }
func Within() { func() { defer filepath.Glob("x") }() }
func AsValue() { open := os.OpenFile; _ = open }
func (t *T) Method() { os.Remove("x") }
func (G[P]) Method() { os.Rename("x", "y") }
func Clean() { os.Getenv("x") }
`
	file, err := parser.ParseFile(token.NewFileSet(), "planted.go", source, 0)
	if err != nil {
		t.Fatal(err)
	}
	got := slices.Sorted(maps.Keys(handled(file, "p")))
	want := strings.Fields("p p.AsValue p.G.Method p.Plain p.Renamed p.T.Method p.Within")
	if !slices.Equal(got, want) {
		t.Errorf("found %q, want %q", got, want)
	}
}
