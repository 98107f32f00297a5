//go:build linux

package sim_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/terrella-go/terrella/sim"
)

// An office is a worker that does letters and payments. It loses a job if it is killed after it has
// acknowledged the job and before it has stored it. Or it stores a job twice, if a response is lost.
type office struct {
	Dispatch string // how the two kinds of jobs get to the code that they share
	Fault    string
	Storage  string
	Check    string
	Program  bool // it runs as a main function, which SIGTERM ends as a kill does
	Polls    bool // another goroutine makes calls all the time
	Jobs     []string
	Seed     uint64

	Broken   []string // the kinds that are acknowledged too early, and have no idempotency key
	Accepted string
}

var offices = rapid.Custom(func(t *rapid.T) office {
	return office{
		Storage: rapid.SampledFrom([]string{"files", "http"}).Draw(t, "storage"),
		Check:   rapid.SampledFrom([]string{"values", "words", "lines"}).Draw(t, "check"),
		Program: rapid.Bool().Draw(t, "program"),
		Polls:   rapid.Bool().Draw(t, "polls"),
		Jobs:    rapid.Permutation([]string{"letter-1", "letter-2", "payment-3", "payment-4"}).Draw(t, "jobs"),
		Seed:    rapid.Uint64().Draw(t, "seed"),
	}
})

// The two bugs share all code but one line, and two of the checks can't tell them apart either.
func TestAcceptingOneBugDoesNotHideAnother(t *testing.T) {
	if text := os.Getenv("OFFICE"); text != "" {
		var o office
		if err := json.Unmarshal([]byte(text), &o); err != nil {
			t.Fatal(err)
		}
		sim.Config{Runs: 8, Seed: o.Seed, Sweep: true}.Test(t, o.world)
		return
	}
	rounds := 90
	if testing.Short() {
		rounds = 2
	}
	for seed := range rounds {
		o := offices.Example(seed)
		o.Dispatch = []string{"branches", "literals", "goroutines"}[seed%3]
		o.Fault, o.Broken = "kill", []string{"letter"}
		if seed%4 == 3 {
			o.Fault, o.Storage = "reset-conns", "http"
		}
		if seed == 0 { // minimizing turns this kill into SIGTERM, whose window has only calls that create files
			o.Program, o.Storage = true, "files"
		}
		dir := t.TempDir()
		out, _ := o.test(t, dir)
		files, _ := filepath.Glob(filepath.Join(dir, "*", "*.json"))
		if len(files) != 1 {
			t.Fatalf("%+v has saved %q:\n%s", o, files, out)
		}
		o.Accepted = files[0]
		if out, passed := o.test(t, dir); !passed {
			t.Errorf("%+v fails by the accepted bug:\n%s", o, out)
		}
		o.Broken = append(o.Broken, "payment")
		if out, passed := o.test(t, "none"); passed || !strings.Contains(out, "undone: payment-") {
			t.Errorf("%+v does not fail by the second bug:\n%s", o, out)
		}
		o.Accepted = ""
		out, _ = o.test(t, "none", "-sim.keepgoing")
		if !strings.Contains(out, "undone: letter-") || !strings.Contains(out, "undone: payment-") {
			t.Errorf("%+v does not report both bugs:\n%s", o, out)
		}
	}
}

// test runs the worlds of an office in another process.
func (o office) test(t *testing.T, dir string, flags ...string) (output string, passed bool) {
	text, err := json.Marshal(o)
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$", "-sim.dir="+dir)
	cmd.Args = append(cmd.Args, flags...)
	cmd.Env = append(os.Environ(), "OFFICE="+string(text))
	out, err := cmd.CombinedOutput()
	return string(out), err == nil
}

func (o office) world(w *sim.World) {
	if o.Accepted != "" {
		w.AcceptFile(o.Accepted, "nobody misses a letter")
	}
	c := &clerk{office: o}
	w.Node("store", func(context.Context, *sim.Node) error {
		return http.ListenAndServe(":80", http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			name, _ := io.ReadAll(r.Body)
			_, again := c.sent.Swap(string(name), true)
			job, isResult := strings.CutSuffix(string(name), ".done")
			if kind, _, _ := strings.Cut(job, "-"); again && isResult && slices.Contains(o.Broken, kind) {
				c.sent.Store(job+".twice", true)
			}
		}))
	}).MarkExternal()
	if o.Program {
		c.node = w.Program("clerk", func() { c.work(context.Background(), nil) })
	} else {
		c.node = w.Node("clerk", c.work)
	}
	w.Inject(sim.Storm{Kinds: []string{o.Fault}})
	w.Run(3 * time.Second)
	w.Heal()
	w.Run(3 * time.Second)

	var undone []string
	var lines []error
	for _, job := range o.Jobs {
		if !c.has(job+".done") || c.has(job+".twice") {
			w.Log("undone:", job)
			undone, lines = append(undone, job), append(lines, fmt.Errorf("%s is not done", job))
		}
	}
	switch {
	case undone == nil:
	case o.Check == "values":
		w.Fatal(sim.Lost(undone...))
	case o.Check == "words":
		w.Fatalf("%d of the jobs are not done", len(undone))
	default:
		w.Fatalf("the audit fails:\n%v", errors.Join(lines...))
	}
}

// A clerk is the program of an office in one world.
type clerk struct {
	office
	node *sim.Node
	sent sync.Map // the names that the store has got
}

func (c *clerk) work(ctx context.Context, _ *sim.Node) error {
	if c.Polls {
		go func() {
			for range time.Tick(70 * time.Millisecond) {
				os.Remove("lock")
			}
		}()
	}
	for _, job := range c.Jobs {
		time.Sleep(300 * time.Millisecond)
		if !c.has(job + ".acknowledged") {
			c.dispatch(job)
		}
	}
	<-ctx.Done()
	return nil
}

func (c *clerk) dispatch(job string) {
	kind, _, _ := strings.Cut(job, "-")
	done := make(chan bool, 1)
	switch c.Dispatch + " " + kind {
	case "branches letter":
		c.handle(kind, job, done)
	case "branches payment":
		c.handle(kind, job, done)
	case "goroutines letter":
		go c.handle(kind, job, done)
	case "goroutines payment":
		go c.handle(kind, job, done)
	default:
		map[string]func(){
			"letter":  func() { c.handle(kind, job, done) },
			"payment": func() { c.handle(kind, job, done) },
		}[kind]()
	}
	<-done
}

func (c *clerk) handle(kind, job string, done chan<- bool) {
	first, second := ".done", ".acknowledged"
	if slices.Contains(c.Broken, kind) {
		first, second = second, first
	}
	c.mark(job + first)
	time.Sleep(100 * time.Millisecond)
	c.mark(job + second)
	done <- true
}

func (c *clerk) mark(name string) {
	if c.Storage == "files" {
		if f, err := os.Create(name); err == nil {
			f.Close()
		}
		return
	}
	for ; ; time.Sleep(10 * time.Millisecond) {
		if response, err := http.Post("http://store/marks", "text/plain", strings.NewReader(name)); err == nil {
			response.Body.Close()
			return
		}
	}
}

func (c *clerk) has(name string) bool {
	_, err := c.node.Disk().Stat(name)
	_, sent := c.sent.Load(name)
	return err == nil || sent
}
