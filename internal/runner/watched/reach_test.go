package watched

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/toolchain"
)

// library forgets to give a seat back before line 13. Its language has no generics, as that of many old libraries.
const library = `package seats

type Hall struct{ Free int }

func (h *Hall) Book(pay func() bool) bool {
	if h.Free == 0 {
		return false
	}
	h.Free--
	if pay() {
		return true
	}
	return h.decline()
}

func (h *Hall) decline() bool {
	declined++
	return false
}

var declined int
`

const worlds = `package shop

import (
	"math/rand/v2"
	"testing"

	"example.com/seats"
	"github.com/terrella-go/terrella/sim"
)

func sell(hall *seats.Hall, pay func() bool) (sold int) {
	for range 5 {
		if hall.Book(pay) {
			sold++
		}
	}
	return sold
}

func TestLostSeat(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		hall := &seats.Hall{Free: 10}
		if sold := sell(hall, func() bool { return rand.IntN(10) > 0 }); sold+hall.Free != 10 {
			w.Fatal("a seat is lost")
		}
	})
}

// The library has no part in this failure. But there would be none if it sold nothing.
func TestOwnMistake(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		sell(&seats.Hall{}, nil)
		if sell(&seats.Hall{Free: 10}, func() bool { return true }) > 0 && rand.IntN(3) == 0 {
			w.Fatal("the test is wrong")
		}
	})
}
`

// A project is a user's module. Its library comes from a proxy in a folder, into a module cache of its own.
type project struct {
	*testing.T
	dir string
}

func newProject(t *testing.T) *project {
	p := &project{t, t.TempDir()}
	said := func(args ...string) string { return p.must(exec.Command("go", args...)) }
	const terrella = "github.com/terrella-go/terrella"
	// The libraries of the simulator stay in their folders, and so need not be compiled again.
	replaces := said("list", "-deps", "-f", `{{with .Module}}replace {{.Path}} => {{printf "%q" .Dir}}{{end}}`,
		terrella+"/sim")
	modFile := "module example.com/shop\ngo 1.25.0\nrequire example.com/seats v1.0.0\nrequire " + terrella + " v0.0.0\n"
	for line := range strings.Lines(replaces + "\n") {
		if !strings.Contains(modFile, line) {
			modFile += line
		}
	}
	p.write("shop/go.mod", modFile)
	p.write("shop/shop_test.go", worlds)

	const seatsMod = "module example.com/seats\n\ngo 1.13\n"
	var archive bytes.Buffer
	z := zip.NewWriter(&archive)
	for name, text := range map[string]string{"go.mod": seatsMod, "seats.go": library} {
		w, err := z.Create("example.com/seats@v1.0.0/" + name)
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprint(w, text)
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	p.write("proxy/example.com/seats/@v/v1.0.0.zip", archive.String())
	p.write("proxy/example.com/seats/@v/v1.0.0.mod", seatsMod)
	p.write("proxy/example.com/seats/@v/v1.0.0.info", `{"Version":"v1.0.0"}`)
	t.Setenv("GOPROXY", "file://"+p.dir+"/proxy,file://"+said("env", "GOMODCACHE")+"/cache/download")
	t.Setenv("GOMODCACHE", filepath.Join(p.dir, "cache"))
	t.Setenv("GOFLAGS", "-modcacherw")
	t.Setenv("GOSUMDB", "off")
	t.Setenv("GOWORK", "")
	p.run("go", "list", "-mod=mod", "-deps", "-test", ".")
	return p
}

func (p *project) write(name, text string) {
	p.Helper()
	name = filepath.Join(p.dir, name)
	if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
		p.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
		p.Fatal(err)
	}
}

func (p *project) must(cmd *exec.Cmd) string {
	p.Helper()
	var said strings.Builder
	cmd.Stderr = &said
	out, err := cmd.Output()
	if err != nil {
		p.Fatalf("%v: %v\n%s", cmd.Args, err, &said)
	}
	return strings.TrimSpace(string(out))
}

func (p *project) run(name string, args ...string) {
	p.Helper()
	cmd := exec.Command(name, args...)
	cmd.Dir = filepath.Join(p.dir, "shop")
	p.must(cmd)
}

// fail runs the tests that a pattern matches, and returns their reports.
func (p *project) fail(pattern string) string {
	p.Helper()
	shop := filepath.Join(p.dir, "shop")
	tc, err := toolchain.In(shop)
	if err != nil {
		p.Fatal(err)
	}
	out, _ := tc.Go(shop, "test", "-vet=off", "-run="+pattern, ".", "-sim.runs=500", "-sim.suspects", "-sim.dir="+p.dir).CombinedOutput()
	return string(out)
}

// suspects returns the lines that the failure file of a test names.
func (p *project) suspects(test, said string) (lines string) {
	p.Helper()
	files, _ := filepath.Glob(filepath.Join(p.dir, test, "*.json"))
	if len(files) != 1 {
		p.Fatalf("%s has left %d failure files; want 1:\n%s", test, len(files), said)
	}
	var f struct{ Parts []struct{ Where string } }
	data, err := os.ReadFile(files[0])
	if err == nil {
		err = json.Unmarshal(data, &f)
	}
	if err != nil {
		p.Fatal(err)
	}
	for _, part := range f.Parts {
		lines += part.Where + " "
	}
	return lines
}

// wantNamed wants a suspect in the file of a place, which shows that the file has mutants, and the place in the report.
func (p *project) wantNamed(test, place, said string) {
	p.Helper()
	file, _, _ := strings.Cut(place, ":")
	if !strings.Contains(p.suspects(test, said), file+":") || !strings.Contains(said, place) {
		p.Errorf("the report of %s does not name %s:\n%s", test, place, said)
	}
}

func TestDependency(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it builds a test with an instrumented dependency")
	}
	p := newProject(t)
	said := p.fail(".")
	p.wantNamed("TestLostSeat", "seats/seats.go:10", said)
	if lines := p.suspects("TestOwnMistake", said); lines != "" {
		t.Errorf("a mistake of the test has the suspects %q; want none:\n%s", lines, said)
	}
}

func TestVendorAndWorkspace(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it builds a test four times")
	}
	for _, layout := range [][]string{{"mod", "vendor"}, {"work", "init", "."}} {
		t.Run(layout[0], func(t *testing.T) {
			p := newProject(t)
			p.run("go", layout...)
			p.wantNamed("TestLostSeat", "seats.go:10", p.fail("TestLostSeat"))
		})
	}
}

// program gives up in line 12.
const program = `package main

import (
	"math/rand/v2"
	"os"
	"time"
)

func main() {
	time.Sleep(time.Second)
	if rand.IntN(4) == 0 {
		os.Exit(3)
	}
	time.Sleep(time.Hour)
}
`

func TestPrograms(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it links a test with three programs")
	}
	p := newProject(t)
	p.write("tool/go.mod", "module example.com/tool\n\ngo 1.25.0\n")
	p.write("tool/main.go", program)
	p.write("shop/api/main.go", program)
	p.run("git", "init", "-q")
	p.run("git", "add", ".")
	p.run("git", "-c", "user.name=a", "-c", "user.email=a@example.com", "commit", "-qm", "Begin")
	p.write("shop/api/main.go", "\n"+program)
	tests := []struct{ name, program, place string }{
		{"TestInPlace", "./api", "api/main.go:13"},
		{"TestRevision", "./api@HEAD", "api/main.go:12"},
		{"TestOtherModule", "../tool", "tool/main.go:12"},
	}
	text := "package shop\nimport (\n\"testing\"\n\"time\"\n\"github.com/terrella-go/terrella/sim\"\n)\n"
	for _, test := range tests {
		text += fmt.Sprintf("func %s(t *testing.T) { sim.Test(t, func(w *sim.World) {\n", test.name)
		text += fmt.Sprintf("w.Main(\"a\", %q); w.Run(2 * time.Second) }) }\n", test.program)
	}
	p.write("shop/shop_test.go", text)
	said := p.fail(".")
	for _, test := range tests {
		p.wantNamed(test.name, test.place, said)
	}
}
