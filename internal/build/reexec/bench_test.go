package reexec

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/build/toolchain"
)

// BenchmarkStart measures how long a developer waits after an edit until a test of an HTTP server
// has run that does next to nothing: one without worlds by the user's toolchain, one with a world by
// the named toolchain, and that one by plain go test, which builds twice. They take turns.
// Reported are the medians in milliseconds, and the ratio of the first two:
//
//	go test ./internal/build/reexec -run=none -bench=Start -benchtime=11x
func BenchmarkStart(b *testing.B) {
	tc, err := toolchain.In(".")
	if err != nil {
		b.Fatal(err)
	}
	dir := serverModule(b)
	plain := append(os.Environ(), "GOFLAGS=-mod=mod", "GOWORK=off")
	named := append(slices.Clip(plain), "GOTOOLCHAIN="+tc.Name, "GOFLAGS=-mod=mod -tags=terrella",
		"PATH="+tc.Path+string(filepath.ListSeparator)+os.Getenv("PATH"))
	ways := []struct {
		name, pkg string
		env       []string
		took      []time.Duration
	}{
		{name: "plain", pkg: "./plain", env: plain},
		{name: "worlds", pkg: "./worlds", env: named},
		{name: "two-builds", pkg: "./worlds", env: plain},
	}
	start := func(edit int) {
		for i := range ways {
			w := &ways[i]
			edit := fmt.Sprintf("package server\n\nconst edit = \"%s %d %d\"\n", w.name, edit, time.Now().UnixNano())
			if err := os.WriteFile(filepath.Join(dir, "server", "edit.go"), []byte(edit), 0o666); err != nil {
				b.Fatal(err)
			}
			cmd := exec.Command("go", "test", w.pkg)
			cmd.Dir, cmd.Env = dir, w.env
			began := time.Now()
			if out, err := cmd.CombinedOutput(); err != nil {
				b.Fatalf("%v\n%s", err, out)
			}
			w.took = append(w.took, time.Since(began))
		}
	}
	start(-1) // what is built only once
	for i := range ways {
		ways[i].took = nil
	}
	for n := 0; b.Loop(); n++ {
		start(n)
	}
	median := func(i int) float64 {
		took := slices.Sorted(slices.Values(ways[i].took))
		return float64(took[len(took)/2].Milliseconds())
	}
	for i, w := range ways {
		b.ReportMetric(median(i), w.name+"-ms")
	}
	b.ReportMetric(median(1)/median(0), "worlds/plain")
	b.ReportMetric(median(2)/median(0), "two-builds/plain")
}

// serverModule writes a module with a server and two packages that test it.
func serverModule(b *testing.B) string {
	root, err := filepath.Abs("../../..")
	if err != nil {
		b.Fatal(err)
	}
	dir := b.TempDir()
	sums, err := os.ReadFile(filepath.Join(root, "go.sum"))
	if err != nil {
		b.Fatal(err)
	}
	for name, text := range map[string]string{
		"go.sum": string(sums),
		"go.mod": "module server.example\n\ngo 1.27.0\n\nrequire github.com/terrella-go/terrella v0.0.0\n\n" +
			"replace github.com/terrella-go/terrella => " + root + "\n",
		"server/server.go": `package server

import "net/http"

func Handler() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.Write([]byte(edit)) })
}
`,
		"server/edit.go": "package server\n\nconst edit = \"\"\n",
		"plain/plain_test.go": `package plain

import (
	"net/http/httptest"
	"testing"

	"server.example/server"
)

func TestServer(t *testing.T) {
	r := httptest.NewRecorder()
	server.Handler().ServeHTTP(r, httptest.NewRequest("GET", "/", nil))
	if r.Body.Len() == 0 {
		t.Error("no answer")
	}
}
`,
		"worlds/worlds_test.go": `package worlds

import (
	"net/http/httptest"
	"testing"

	"github.com/terrella-go/terrella/sim"
	"server.example/server"
)

func TestServer(t *testing.T) {
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		r := httptest.NewRecorder()
		server.Handler().ServeHTTP(r, httptest.NewRequest("GET", "/", nil))
		if r.Body.Len() == 0 {
			w.Error("no answer")
		}
	})
}
`,
	} {
		file := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
			b.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
			b.Fatal(err)
		}
	}
	return dir
}
