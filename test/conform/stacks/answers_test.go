package stacks

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// depotMain keeps its parcels in memory, so each restart loses them. No guess knows its shelves.
const depotMain = `package main

import (
	"encoding/json"
	"net/http"
	"sync"
)

func main() {
	var mu sync.Mutex
	stored := map[string]int{}
	store := func(w http.ResponseWriter, r *http.Request) {
		var in struct{ Shelf string }
		if json.NewDecoder(r.Body).Decode(&in); in.Shelf != "top" {
			http.Error(w, "no such shelf", http.StatusBadRequest)
			return
		}
		mu.Lock()
		defer mu.Unlock()
		stored[r.URL.Path[1:]]++
	}
	http.HandleFunc("POST /parcels", store)
	http.HandleFunc("POST /letters", store)
	http.HandleFunc("POST /crates", store)
	http.HandleFunc("POST /sacks", store)
	http.HandleFunc("GET /all", func(w http.ResponseWriter, _ *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		json.NewEncoder(w).Encode(stored)
	})
	http.ListenAndServe(":8080", nil)
}
`

// logTools notes each time that the go command compiles or links.
const logTools = `#!/bin/sh
case "$*" in *-V=full*) ;; */compile\ * | */link\ *) basename "$1" >>"$0.log" ;; esac
exec "$@"
`

func curlFor(path string) string { return `curl localhost:8080/` + path + ` --json '{"shelf": "top"}'` }

func TestAnswersLeadToALostWrite(t *testing.T) {
	if testing.Short() {
		t.Skip("long: links the test several times")
	}
	r := newRepository(t, map[string]string{
		"cmd/depot/main.go": depotMain, "README.md": "Try it:\n\n```sh\n" + curlFor("letters") + "\n```\n",
	})
	terrella, tools := r.command(), filepath.Join(t.TempDir(), "tools")
	if err := os.WriteFile(tools, []byte(logTools), 0o777); err != nil {
		t.Fatal(err)
	}
	t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" -toolexec="+tools)
	written := func() string { return r.must("cat", "e2e/world_test.go") }
	contains(t, r.must(terrella, "init", "e2e"), "POST /letters  changes GET /all", "POST /parcels  400 no such shelf")
	contains(t, r.must("cat", tools+".log"), "compile", "link")

	os.Remove(tools + ".log")
	out, err := r.run(terrella, "init", "e2e", "--try", `POST /parcels {"shelf": "low"}`)
	contains(t, fmt.Sprint(out, err), "is refused: 400 no such shelf", "exit status 1")
	r.must(terrella, "init", "e2e", "--try", curlFor("parcels?label=$value"))
	contains(t, r.must(terrella, "init", "e2e", "--json", "--try", curlFor("crates")), "and the test checks it")
	contains(t, written(), "workload.Serial", "POST /letters", "POST /parcels?label=$value", "POST /crates")
	if log, err := os.ReadFile(tools + ".log"); err == nil {
		t.Errorf("trying answers has run these tools:\n%s", log)
	}
	out, _ = r.run(terrella, "test", "./e2e", "-sim.shrinktime=0")
	contains(t, out, "lost effect")

	edited := written() + "\n// It is ours now.\n"
	r.write("e2e/world_test.go", edited)
	contains(t, r.must(terrella, "init", "e2e", "--try", curlFor("sacks")), "stays as it is", `"POST /sacks`)
	if written() != edited {
		t.Errorf("the edited test has become:\n%s", written())
	}
}

// BenchmarkAnswer compares trying a request by init with adding it to the test, and running one world of that.
func BenchmarkAnswer(b *testing.B) {
	r := newRepository(b, map[string]string{"cmd/depot/main.go": depotMain})
	terrella := r.command()
	timed := func(args ...string) time.Duration {
		began := time.Now()
		r.must(terrella, args...)
		return time.Since(began)
	}
	timed("init", "e2e", "--try", curlFor("letters"))
	var tried, edited time.Duration
	for i := 0; b.Loop(); i++ {
		tried += timed("init", "e2e", "--try", "mine = "+curlFor(fmt.Sprint("parcels?try=", i)))
		began := time.Now()
		out, _ := r.run(terrella, "test", "./e2e", "-v", "-sim.seed=1", "-sim.shrinktime=0") // it may find the loss
		edited += time.Since(began)
		if !strings.Contains(out, "sim: TestStack") {
			b.Fatalf("no world has run:\n%s", out)
		}
	}
	b.ReportMetric(float64(tried)/float64(edited), "x-edit")
}
