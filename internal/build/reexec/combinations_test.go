package reexec

import (
	"bytes"
	"cmp"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
)

// A combination is a way to call go test.
type combination struct {
	name string
	dir  string   // where the go command runs, from the folder above both modules' packages
	args string   // of go test, separated by spaces; "~" stands for one within an argument
	env  []string // "DIR" in it is the folder of the workspace
	// want is in what the stock test prints, so that the combination is known to do something.
	want string
	// script is run by a shell instead of go test, with the arguments as "$@".
	script string
}

// combinations are flags and surroundings of go test. In all of them PKG is the package's folder.
var combinations = []combination{
	{name: "here", dir: "app/PKG", args: "-v", want: "seen: lib 42"},
	{name: "verbose off", dir: "app/PKG", args: ""},
	{name: "by folder", dir: "app", args: "-v ./PKG", want: "seen: folder p"},
	{name: "by import path", dir: "app", args: "-v APP/PKG", want: "seen: folder p"},
	{name: "by absolute path", dir: "", args: "-v DIR/app/PKG", want: "seen: folder p"},
	{name: "by files", dir: "app", args: "-v PKG/p.go PKG/p_test.go PKG/inside_test.go", want: "seen: folder p"},
	{name: "by files from above", dir: "", args: "-C app -v PKG/p.go PKG/p_test.go PKG/inside_test.go", want: "seen: folder p"},
	{name: "several packages", dir: "app", args: "-v ./lib ./PKG", want: "ok  \t" + appPath + "/lib"},
	{name: "-C", dir: "", args: "-C=app/PKG -v", want: "seen: folder p"},
	{name: "workspace from above", dir: "", args: "-v ./app/PKG", want: "seen: other 1"},
	{name: "a module of the workspace alone", dir: "app", args: "-v -tags=lone ./PKG", want: "seen: tags lone"},
	{name: "an init that goes elsewhere", dir: "app", args: "-v -tags=elsewhere ./PKG", want: "seen: folder app"},

	{name: "-tags", dir: "app", args: "-v -tags=mine,other ./PKG", want: "seen: tags mine"},
	{name: "-tags in GOFLAGS", dir: "app", args: "-v ./PKG", env: []string{"GOFLAGS=-tags=mine"}, want: "seen: tags mine"},
	{name: "-ldflags", dir: "app", args: "-v -ldflags=-X=APP/PKG.version=1.2 ./PKG", want: "seen: version 1.2"},
	{name: "-ldflags with spaces", dir: "app", args: "-v -ldflags=-s~-X~'APP/PKG.version=a~b' ./PKG", want: "seen: version a b"},
	{name: "-ldflags behind", dir: "app", args: "./PKG -v -ldflags -X=APP/PKG.version=1.2", want: "seen: version 1.2"},
	{name: "-trimpath", dir: "app", args: "-v -trimpath -ldflags=-X=APP/PKG.version=1.2 ./PKG", want: "seen: version 1.2"},
	{name: "-trimpath in GOFLAGS", dir: "app", args: "-v -ldflags=-X=APP/PKG.version=3 ./PKG",
		env: []string{"GOFLAGS=-trimpath"}, want: "seen: trimmed true"},
	{name: "-gcflags", dir: "app", args: "-v -gcflags=-N~-l ./PKG", want: "seen: version unset"},
	{name: "-overlay", dir: "app", args: "-v -overlay=DIR/overlay.json ./PKG", want: "seen: overlaid"},
	{name: "-overlay by a relative path", dir: "app", args: "-v -overlay=../overlay.json ./PKG", want: "seen: overlaid"},
	{name: "-modfile", dir: "app", args: "-v -modfile=other.mod ./PKG", env: []string{"GOWORK=off"}, want: "seen: other 2"},
	{name: "-mod=mod", dir: "app", args: "-v -mod=mod ./PKG", env: []string{"GOWORK=off"}, want: "seen: other 1"},
	{name: "read-only module cache", dir: "app", args: "-v -mod=readonly ./PKG", env: []string{"GOWORK=off", "GOPROXY=off", "GOFLAGS=-modcacherw=false"}, want: "seen: other 1"},
	{name: "vendor", dir: "vendored", args: "-v -mod=vendor ./PKG", env: []string{"GOWORK=off", "GOPROXY=off"}, want: "seen: other 1"},

	{name: "-cover", dir: "app", args: "-cover ./PKG", want: "coverage: 100.0% of statements"},
	{name: "-coverprofile", dir: "app", args: "-coverprofile=TMP/c.out ./PKG", want: "p.go:"},
	{name: "-coverpkg from above", dir: "app", args: "-coverpkg=./lib,./PKG -coverprofile=TMP/c.out ./PKG", want: "lib.go:"},
	{name: "-covermode", dir: "app", args: "-covermode=count -coverprofile=c.out -outputdir=TMP ./PKG", want: "mode: count"},
	{name: "-cover with -exec", dir: "app", args: "-cover -exec=nice~-n~1 ./PKG", want: "coverage: 100.0% of statements"},
	{name: "-exec that clears the environment", dir: "app",
		args: "-v -tags=mine -exec=env~-i~HOME=HOMEDIR ./PKG", want: "seen: tags mine"},
	{name: "-exec by a shell", dir: "app", args: "-v -tags=mine -exec=sh~DIR/exec.sh ./PKG", want: "seen: tags mine"},

	{name: "-run and arguments", dir: "app", args: "-v ./PKG -run=Seen -args x -race -tags=mine", want: "seen: args x -race -tags=mine"},
	{name: "-count and -cpu", dir: "app", args: "-v -count=2 -cpu=1,2 -run=Seen ./PKG", want: "seen: lib 42"},
	{name: "-json", dir: "app", args: "-json ./PKG", want: `"Action":"pass"`},
	{name: "-bench", dir: "app", args: "-run=none -bench=. -benchtime=1x ./PKG", want: "BenchmarkSeen"},
	{name: "-fuzz", dir: "app", args: "-run=none -fuzz=FuzzSeen -fuzztime=20x ./PKG", want: "gathering baseline coverage"},
	{name: "-list", dir: "app", args: "-list=. ./PKG", want: "TestSeen"},
	{name: "a test that fails", dir: "app", args: "-tags=fail ./PKG", want: "--- FAIL: TestSeen"},
	{name: "GOFLAGS with quotes", dir: "app", args: "-v ./PKG", env: []string{"GOFLAGS='-ldflags=-X APP/PKG.version=1' -tags=mine"}, want: "seen: version 1"},

	{name: "a binary of its own", dir: "app", want: "seen: folder p",
		script: `go test -c -o TMP/x.test ./PKG && cd PKG && TMP/x.test -test.v`},
	{name: "a binary with coverage", dir: "app", want: "coverage: 100.0% of statements",
		script: `go test -c -cover -o TMP/x.test ./PKG && cd PKG && TMP/x.test -test.v`},
	{name: "a binary copied elsewhere", dir: "app", want: "seen: tags mine",
		script: `go test -c -tags=mine -o TMP/y.test ./PKG && cd PKG && TMP/y.test -test.v`},
	{name: "test2json", dir: "app/PKG", want: `"Action":"pass"`,
		script: `go test -c -o TMP/x.test . && go tool test2json -t TMP/x.test -test.v=test2json`},
	{name: "as GoLand starts it", dir: "app/PKG", want: `"Action":"pass"`,
		script: `go test -c -o TMP/___x.test APP/PKG && go tool test2json -t TMP/___x.test -test.v=test2json -test.paniconexit0`},
	{name: "-C before test", want: "seen: tags mine", script: `go -C app test -v -tags=mine ./PKG`},
	{name: "-C= before test", want: "seen: folder p", script: `go -C=app/PKG test -v`},
}

// quick are the combinations that go test -short tries.
var quick = []string{"here", "-ldflags with spaces", "a test that fails", "as GoLand starts it"}

// Whatever the flags and surroundings of go test, a package that needs the patched runtime says and
// writes what the same package says and writes that does not.
func TestCombinations(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("plain go test asks for Terrella's toolchain there")
	}
	w := newWorkspace(t)
	for _, c := range combinations {
		t.Run(c.name, func(t *testing.T) {
			if testing.Short() && !slices.Contains(quick, c.name) {
				t.Skip("long: each combination builds four test binaries, and some the standard library")
			}
			t.Parallel()
			stock, patched := w.run(t, c, "stock/p"), w.run(t, c, "patched/p")
			if !strings.Contains(stock.raw+stock.profiles, c.want) {
				t.Errorf("the stock test does not say %q:\n%s", c.want, stock.raw)
			}
			if stock.out != patched.out || stock.profiles != patched.profiles {
				t.Errorf("the stock test:\n%s%s\nthe patched test:\n%s%s\nwhole:\n%s",
					stock.out, stock.profiles, patched.out, patched.profiles, patched.raw)
			}
			if strings.Contains(stock.raw, "seen: ") && !patched.patched {
				t.Errorf("the test did not run on the patched runtime:\n%s", patched.raw)
			}
		})
	}
}

// A binary whose source has changed can't be built again. It must not run another source instead.
func TestBinaryOfAnOlderSource(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it builds a test twice")
	}
	w := newWorkspace(t)
	c := combination{dir: "app", script: "go test -c -o TMP/x.test ./PKG && " +
		"sed -i.bak 's/as it is/as it was not/' PKG/p.go && cd PKG && TMP/x.test -test.v"}
	a := w.run(t, c, "patched/p")
	if strings.Contains(a.raw, "seen: ") || !strings.Contains(a.raw, "from another source than") || !strings.Contains(a.out, "exit status 3") {
		t.Errorf("it says\n%s", a.raw)
	}
}

// A test binary that was damaged in the cache is linked again.
func TestDamagedBinary(t *testing.T) {
	if testing.Short() {
		t.Skip("long: builds a test several times")
	}
	w := newWorkspace(t)
	c := combination{dir: "app", args: "-count=1 -v ./PKG"}
	_, rest, _ := strings.Cut(w.run(t, c, "patched/p").raw, "on the patched runtime by ")
	binary, _, _ := strings.Cut(rest, "\n")
	info, err := os.Stat(binary)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(binary, info.Size()/2); err != nil {
		t.Fatal(err)
	}
	if a := w.run(t, c, "patched/p"); !a.patched {
		t.Errorf("it says\n%s", a.raw)
	}
}

// A workspace is a folder with several modules. One has a package twice: with a test that needs the
// patched runtime, and with the same test without it.
type workspace struct{ dir string }

// appPath is the module's path. It lets the module import what is internal to this one.
const appPath = "github.com/terrella-go/terrella/app.example"

func newWorkspace(t *testing.T) *workspace {
	dir, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	w := &workspace{dir}
	if err := os.CopyFS(dir, os.DirFS("testdata/workspace")); err != nil {
		t.Fatal(err)
	}
	sums, err := os.ReadFile(filepath.Join(root, "go.sum"))
	if err != nil {
		t.Fatal(err)
	}
	w.write(t, "app/go.sum", string(sums))
	w.write(t, "app/other.sum", string(sums))
	for _, version := range []string{"1", "2"} {
		w.write(t, "other"+version+"/go.mod", "module other.example\n\ngo 1.27.0\n")
		w.write(t, "other"+version+"/other.go", "package other\n\nconst Version = "+version+"\n")
		name := map[string]string{"1": "go", "2": "other"}[version]
		w.write(t, "app/"+name+".mod", "module "+appPath+"\n\ngo 1.27.0\n\n"+
			"require (\n\tgithub.com/terrella-go/terrella v0.0.0\n\tother.example v0.0.0\n)\n\n"+
			"require golang.org/x/exp "+versionOf(t, root, "golang.org/x/exp")+" // indirect\n\n"+
			"require golang.org/x/text "+versionOf(t, root, "golang.org/x/text")+" // indirect\n\n"+
			"replace (\n\tgithub.com/terrella-go/terrella => "+root+"\n\tother.example => ../other"+version+"\n)\n")
	}
	w.write(t, "lone/go.mod", "module lone.example\n\ngo 1.27.0\n")
	w.write(t, "go.work", "go 1.27.0\n\nuse (\n\t./app\n\t./lone\n)\n")
	w.write(t, "overlay.json", `{"Replace": {"`+dir+`/app/stock/p/p.go": "`+dir+`/overlaid.txt", "`+
		dir+`/app/patched/p/p.go": "`+dir+`/overlaid.txt"}}`)
	// The two packages have all but one file in common.
	for _, name := range []string{"stock", "patched"} {
		if err := os.CopyFS(filepath.Join(dir, "app", name, "p"), os.DirFS(filepath.Join(dir, "p"))); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.CopyFS(filepath.Join(dir, "vendored"), os.DirFS(filepath.Join(dir, "app"))); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"stock", "patched"} { // it needs the workspace
		if err := os.Remove(filepath.Join(dir, "vendored", name, "p", "lone_test.go")); err != nil {
			t.Fatal(err)
		}
	}
	cmd := exec.Command("go", "mod", "vendor")
	cmd.Dir = filepath.Join(dir, "vendored")
	cmd.Env = append(cmd.Environ(), "GOWORK=off")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("go mod vendor: %v\n%s", err, out)
	}
	return w
}

// versionOf returns the version of a module that this one requires.
func versionOf(t *testing.T, root, module string) string {
	data, err := os.ReadFile(filepath.Join(root, "go.mod"))
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(data), module+" ")
	version, _, _ := strings.Cut(rest, "\n")
	return version
}

func (w *workspace) write(t *testing.T, name, text string) {
	t.Helper()
	file := filepath.Join(w.dir, name)
	if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o777), os.WriteFile(file, []byte(text), 0o666)); err != nil {
		t.Fatal(err)
	}
}

// An answer is what a go test did.
type answer struct {
	raw      string // what it printed
	patched  bool   // the test has seen the patched runtime
	profiles string // what it wrote
	// out is raw without what depends on time and on which package it is.
	out string
}

// run runs a combination for one of the packages.
func (w *workspace) run(t *testing.T, c combination, pkg string) answer {
	t.Helper()
	tmp := t.TempDir()
	fill := strings.NewReplacer("PKG", pkg, "DIR", w.dir, "TMP", tmp, "APP", appPath, "HOMEDIR", os.Getenv("HOME"), "~", " ").Replace
	var args []string
	for _, a := range strings.Fields(c.args) {
		args = append(args, fill(a))
	}
	cmd := exec.Command("go", append([]string{"test"}, args...)...)
	if c.script != "" {
		cmd = exec.Command("sh", "-c", fill(c.script))
	}
	cmd.Dir = filepath.Join(w.dir, fill(c.dir))
	cmd.Env = append(cmd.Environ(), "GOFLAGS=-vet=off") // that would look at the same packages each time
	for _, v := range c.env {
		cmd.Env = append(cmd.Env, fill(v))
	}
	out, err := cmd.CombinedOutput()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	a := answer{raw: string(out), patched: bytes.Contains(out, []byte("on the patched runtime"))}
	files, _ := filepath.Glob(filepath.Join(tmp, "*.out"))
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		a.profiles += plain(string(data), pkg, nil)
	}
	a.out = cmd.ProcessState.String() + "\n" + plain(string(out), pkg, said)
	return a
}

// said matches what go test prints that has to be the same.
var said = regexp.MustCompile(`^(ok|FAIL|PASS|\?|coverage|Benchmark\w+|Test\w+|Fuzz\w+|\s*---|panic|flag|go:|no )|seen: |` +
	`"Action":"(pass|fail|skip)"|baseline coverage|coverage guidance`)

var changing = regexp.MustCompile(`\(cached\)| *[\d.]+ ?(s|ns/op)\b|"(Time|Elapsed)":[^,}]*,?|elapsed: \S+|\d+/\d+ completed.*|\s+$`)

// plain returns the lines that match, sorted and each once, without times and the package's name.
func plain(text, pkg string, match *regexp.Regexp) string {
	var lines []string
	for line := range strings.Lines(text) {
		if match == nil || match.MatchString(line) {
			line = changing.ReplaceAllString(strings.ReplaceAll(line, pkg, "PKG"), "")
			lines = append(lines, line+"\n")
		}
	}
	slices.SortFunc(lines, cmp.Compare)
	return strings.Join(slices.Compact(lines), "")
}
