// Package floors holds the test of which package may import which.
package floors

import (
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

const module = "github.com/terrella-go/terrella"

// A rule says what the packages below a folder may import of this module, and why.
type rule struct {
	folder string
	may    []string // folders; everything below them too
	why    string
}

// rules go from the ground up. A folder that none of them names is not allowed.
var rules = []rule{
	{"internal/prng", nil, "it is the ground"},
	{"internal/patched", nil, "it is the ground"},
	{"internal/turn", []string{"internal/patched"}, "everything locks by it"},
	{"internal/processes", nil, "it only looks"},
	{"internal/mutants", []string{"internal/patched", "internal/source"}, "it changes sources, and counts"},
	{"internal/gotest", nil, "it only reads command lines"},
	{"internal/cache", []string{"internal/processes"}, "it keeps files, whatever is in them"},
	{"internal/toolchain", []string{"internal/cache", "internal/processes", "internal/shell", "internal/wholefile"}, "it works on a toolchain, not in a world"},
	{"internal/trace", []string{"internal/outside", "internal/stored", "internal/turn"}, "everything writes events"},
	{"internal/wholefile", nil, "it is the ground"},
	{"internal/outside", nil, "it is the ground"},
	{"internal/stored", []string{"internal/outside"}, "it knows no format, only the rules that all follow"},
	{"internal/shell", []string{"internal/outside"}, "it is the ground"},
	{"internal/source", nil, "it is the ground"},
	{"internal/faults", []string{"clock", "disk", "net", "internal/kernel", "internal/outside", "internal/prng", "internal/trace", "internal/turn"},
		"a fault is text, and what it does to a cluster"},
	{"internal/plan", []string{"internal/faults", "internal/outside", "internal/stored", "internal/wholefile"}, "it is a case, and the file that holds it"},
	{"internal/shrink", []string{"internal/faults", "internal/plan"}, "it is given a function that runs worlds"},
	{"internal/findings", []string{"internal/faults", "internal/outside", "internal/plan", "internal/shell", "internal/source", "internal/stored", "internal/wholefile", "internal/worker"}, "it orders what was found, whoever ran it"},
	{"internal/races", []string{"internal/outside", "internal/patched", "internal/source"}, "it reads what the race detector writes"},
	{"internal/shard", nil, "it only counts"},
	{"internal/worker", []string{"internal/mutants", "internal/plan", "internal/shell"}, "it is what processes have in common"},
	{"internal/campaign", []string{"internal/cache", "internal/campaign/guide", "internal/faults", "internal/findings", "internal/outside", "internal/plan", "internal/prng", "internal/shard", "internal/worker"}, "it runs processes, and no world"},
	{"internal/campaign/guide", []string{"internal/faults", "internal/plan", "internal/prng", "internal/worker"}, "it chooses worlds, and runs none"},
	{"internal/campaign/remote", []string{"internal/campaign", "internal/plan", "internal/worker"}, "it is what campaigns and programs that keep queues have in common"},
	{"internal/story", []string{"internal/outside", "internal/source", "internal/trace"}, "it tells what was recorded, whoever recorded it"},
	{"internal/viewer", []string{"internal/outside", "internal/story", "internal/trace"}, "it shows what was recorded, whoever recorded it"},
	{"internal/kernel", []string{"internal/patched", "internal/prng", "internal/turn"}, "worlds know nothing of what is simulated in them"},
	{"internal/reexec", []string{"internal/cache", "internal/gotest", "internal/patched", "internal/processes", "internal/toolchain"}, "it runs before any world"},
	{"internal/selfcheck", []string{"internal/kernel", "internal/prng"}, "it checks the kernel alone"},
	{"internal/hooks", []string{"internal/kernel", "internal/trace"}, "clock, net, disk and sim have it in common"},
	{"clock", []string{"internal/hooks", "internal/turn", "internal/kernel"}, "clock, net and disk stand side by side"},
	{"net", []string{"internal/hooks", "internal/prng", "internal/turn", "internal/kernel", "internal/trace"}, "clock, net and disk stand side by side"},
	{"internal/conform", nil, "there are only tests in it"},
	{"disk", []string{"internal/hooks", "internal/prng", "internal/turn", "internal/kernel", "internal/trace"}, "clock, net and disk stand side by side"},
	{"internal/machine/memory", nil, "it knows addresses, and nothing of what is at them"},
	{"internal/machine/vfs", []string{"disk", "net", "internal/hooks", "internal/kernel", "internal/machine/memory", "internal/turn"}, "open files know no process and no call"},
	{"internal/machine/fdtable", []string{"internal/machine/vfs", "internal/turn"}, "it only numbers open files"},
	{"internal/machine/process", []string{"internal/hooks", "internal/kernel", "internal/machine/fdtable", "internal/machine/vfs", "internal/turn"}, "a process knows no other, and no call"},
	{"internal/machine", []string{"disk", "net", "internal/hooks", "internal/kernel", "internal/machine/fdtable", "internal/machine/process", "internal/machine/vfs", "internal/source", "internal/turn"},
		"it is the operating system between programs and their disk and network"},
	{"internal/machine/socket", []string{"internal/hooks", "internal/machine", "internal/machine/memory", "internal/machine/process", "internal/machine/vfs"}, "sockets know no call"},
	{"internal/machine/syscalls", []string{"internal/hooks", "internal/kernel", "internal/machine", "internal/machine/fdtable", "internal/machine/memory", "internal/machine/process", "internal/machine/socket", "internal/machine/vfs"},
		"handlers don't know whether goroutines call them"},
	{"internal/machine/goproc", []string{"internal/hooks", "internal/kernel", "internal/machine", "internal/machine/memory", "internal/machine/fdtable", "internal/machine/socket", "internal/machine/syscalls", "internal/machine/vfs", "internal/patched", "internal/turn"},
		"it is the only part of a machine that the patched standard library calls"},
	{"internal/checkerclock", nil, "it is what checker and sim have in common"},
	{"checker/jepsen", []string{"internal/outside"}, "it reads files, whoever judges them"},
	{"checker/txn", []string{"checker/internal/txndetail"}, "it judges transactions, whoever recorded them"},
	{"checker", []string{"internal/checkerclock", "internal/outside", "internal/stored"}, "it judges histories from production too: no simulator"},
	{"sim/prop", []string{"sim/internal/hook"}, "production code imports it"},
	{"sim/internal/hook", nil, "production code imports it"},
	{"internal/runner", []string{"internal/cache", "internal/faults", "internal/kernel", "internal/mutants", "internal/outside", "internal/plan", "internal/prng", "internal/races", "internal/reexec", "internal/shell", "internal/shrink", "internal/source", "internal/story", "internal/toolchain", "internal/trace", "internal/viewer", "internal/wholefile", "internal/worker"}, "it is given a function that runs a world, and knows nothing of what is in one"},
	{"sim", []string{"clock", "net", "disk", "checker", "internal"}, "it puts a world together"},
	{"internal/existing", []string{"internal/patched", "internal/source", "sim"}, "it is linked into the tests of others"},
	{"internal/flaky", []string{"internal/campaign", "internal/plan", "internal/worker"}, "it runs processes, and no world"},
	{"cmd", []string{"sim", "checker", "clock", "net", "disk", "internal"}, "it is the top"},
	{"internal/exact", []string{"internal/toolchain", "internal/plan", "internal/worker"}, "it builds and compares tests"},
	{"internal/exact/worlds", nil, "there are only tests in it"},
	{"internal/finding", []string{"internal/toolchain", "internal/plan", "internal/shell", "internal/worker"}, "it builds and measures tests"},
	{"internal/replays", []string{"internal/toolchain", "internal/plan", "internal/shell", "internal/wholefile", "internal/worker"}, "it builds tests, and replays their failures"},
	{"internal/flakytable", []string{"internal/flaky"}, "it runs the command, and counts"},
	{"internal/bugs", nil, "its programs know nothing of worlds"},
	{"internal/ci", []string{"internal/toolchain", "internal/selfcheck"}, "it runs commands, and compares what they say"},
	{"internal/floors", nil, "it only reads"},
}

// outside lists who may import a package from outside the module and the standard library, and why.
var outside = map[string][]string{
	"golang.org/x/exp/rand":             {"internal/prng"}, // pinned, in one place
	"github.com/spf13/cobra":            {"cmd"},           // commands
	"github.com/anishathalye/porcupine": {"checker"},       // its models
	"github.com/google/go-cmp/cmp":      {"checker"},       // the options of SameState
	"pgregory.net/rapid":                {"sim", "disk"},   // generators
}

func TestImports(t *testing.T) { eachFile(t, checkFile) }

// Processes talk to workers by package internal/worker alone: nobody else knows how one is started.
func TestWorkersHaveOneProtocol(t *testing.T) {
	const variable = "TERRELLA_" + "WORKER"
	found := 0
	eachFile(t, func(t *testing.T, path, folder string) {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Error(err)
		}
		if !strings.Contains(string(text), variable) {
			return
		}
		if found++; folder != "internal/worker" {
			t.Errorf("%s knows %s; use internal/worker", path, variable)
		}
	})
	if found == 0 {
		t.Errorf("nobody knows %s", variable)
	}
}

// eachFile calls check with each Go file that is no test, and its folder.
func eachFile(t *testing.T, check func(t *testing.T, path, folder string)) {
	t.Helper()
	if files := eachFileOf(t, ".", check); files < 30 {
		t.Errorf("only %d files were read", files)
	}
}

// eachFileOf is eachFile for another module of the repository. It returns the number of files.
func eachFileOf(t *testing.T, module string, check func(t *testing.T, path, folder string)) (files int) {
	t.Helper()
	repository, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	root := filepath.Join(repository, module)
	err = filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name := d.Name()
		if d.IsDir() {
			if path == root {
				return nil
			}
			if strings.HasPrefix(name, ".") || name == "testdata" || name == "inserts" || name == "examples" {
				return filepath.SkipDir
			}
			if _, err := os.Stat(filepath.Join(path, "go.mod")); err == nil {
				return filepath.SkipDir
			}
			return nil
		}
		if filepath.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") {
			return nil
		}
		files++
		folder, err := filepath.Rel(repository, filepath.Dir(path))
		if err != nil {
			return err
		}
		check(t, path, filepath.ToSlash(folder))
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func checkFile(t *testing.T, path, folder string) {
	t.Helper()
	parsed, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ImportsOnly)
	if err != nil {
		t.Error(err)
		return
	}
	r := ruleFor(folder)
	if r == nil {
		t.Errorf("%s: no rule says what %s may import; add one", path, folder)
		return
	}
	for _, imp := range parsed.Imports {
		name, err := strconv.Unquote(imp.Path.Value)
		if err != nil {
			t.Error(err)
			continue
		}
		if why := forbidden(r, name); why != "" {
			t.Errorf("%s imports %s: %s", path, name, why)
		}
	}
}

// ruleFor returns the rule of the longest folder that holds this one.
func ruleFor(folder string) *rule {
	var best *rule
	for i := range rules {
		if within(folder, rules[i].folder) && (best == nil || len(rules[i].folder) > len(best.folder)) {
			best = &rules[i]
		}
	}
	return best
}

func within(name, folder string) bool { return name == folder || strings.HasPrefix(name, folder+"/") }

// forbidden returns why a package of a rule may not import name, or nothing.
func forbidden(r *rule, name string) string {
	if own, ok := strings.CutPrefix(name, module+"/"); ok {
		if within(own, r.folder) {
			return ""
		}
		for _, f := range r.may {
			if within(own, f) {
				return ""
			}
		}
		return r.folder + " may not: " + r.why
	}
	if name == "testing" || strings.HasPrefix(name, "testing/") {
		switch r.folder {
		case "sim", "internal/runner", "internal/reexec", "internal/existing":
			return ""
		}
		return "only what is used from tests imports testing"
	}
	if first, _, _ := strings.Cut(name, "/"); !strings.Contains(first, ".") {
		return "" // the standard library
	}
	for _, f := range outside[name] {
		if within(r.folder, f) {
			return ""
		}
	}
	return "no rule lets it in"
}

// The test must be able to fail.
func TestForbiddenImportsAreFound(t *testing.T) {
	for _, test := range []struct {
		folder, name string
		ok           bool
	}{
		{"net", module + "/disk", false},
		{"disk", module + "/net", false},
		{"clock", module + "/sim", false},
		{"checker", module + "/internal/kernel", false},
		{"internal/kernel", module + "/net", false},
		{"net", "testing", false},
		{"net", "github.com/spf13/cobra", false},
		{"sim", "golang.org/x/exp/rand", false},
		{"internal/runner", module + "/sim", false},
		{"internal/runner", module + "/net", false},
		{"net", "net/netip", true},
		{"sim", module + "/net", true},
		{"sim", "testing", true},
		{"internal/prng", "golang.org/x/exp/rand", true},
		{"cmd/terrella", "github.com/spf13/cobra", true},
	} {
		if why := forbidden(ruleFor(test.folder), test.name); (why == "") != test.ok {
			t.Errorf("%s importing %s: %q", test.folder, test.name, why)
		}
	}
}
