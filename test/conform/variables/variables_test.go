package variables

import (
	"context"
	"expvar"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// seen is shared by all nodes, as it is declared in a test file.
var seen []string

// TestVariables: servers that register what a process can register but once run beside each other,
// and again after a crash. Each finds its package-level variables as after exec, but for what the
// test has set.
func TestVariables(t *testing.T) {
	Pause = time.Millisecond
	// With exact times the variables and the function of a process begin at one moment.
	sim.Config{ExactTime: true}.Test(t, func(w *sim.World) {
		seen = nil
		var mu sync.Mutex // of seen
		serve := func(ctx context.Context, n *sim.Node) error {
			expvar.NewInt("requests").Add(1)
			flag.Int("size", 0, "a flag that may be defined once")
			if got := fmt.Sprint(Start(), Pause, Begun().Equal(time.Now()), expvar.Get("requests")); got != "1 1ms true 1" {
				return fmt.Errorf("a process begins with %s", got)
			}
			mu.Lock()
			seen = append(seen, n.Name())
			mu.Unlock()
			http.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, n.Name(), n.Incarnation()) })
			return http.ListenAndServe(":80", nil)
		}
		a, b := w.Node("a", serve), w.Node("b", serve)
		time.Sleep(time.Second)
		a.Crash()
		a.Restart()
		b.Restart()
		time.Sleep(time.Second)
		var wait sync.WaitGroup
		wait.Add(1)
		w.Client(func(ctx context.Context, n *sim.Node) {
			defer wait.Done()
			for _, name := range []string{"a", "b"} {
				if got, err := get("http://" + name + "/"); err != nil || got != name+"1" {
					w.Errorf("%s answers %q, %v", name, got, err)
				}
			}
		})
		wait.Wait()
		mu.Lock()
		defer mu.Unlock()
		if len(seen) != 4 {
			w.Errorf("the test has seen %v", seen)
		}
	})
	if starts := Start(); starts != 1 {
		t.Errorf("nodes have changed the test's own variable to %d", starts-1)
	}
	Starts = 0
}

// TestSetInVain: what a test sets, and a process can't begin with, is named in the log of a failure.
func TestSetInVain(t *testing.T) {
	const again = "SET_IN_VAIN"
	if os.Getenv(again) == "" {
		cmd := exec.Command(os.Args[0], "-test.run=^TestSetInVain$", "-sim.runs=1", "-sim.shrinktime=0", "-sim.dir=none")
		cmd.Env = append(os.Environ(), again+"=1")
		out, err := cmd.CombinedOutput()
		if err == nil || !strings.Contains(string(out), "variables.Limit has its first value in this process") ||
			strings.Contains(string(out), "Pause has") || !strings.Contains(string(out), "the limit is 10") {
			t.Errorf("%v\n%s", err, out)
		}
		return
	}
	Pause, Limit = time.Second, 5
	sim.Test(t, func(w *sim.World) { w.Fatalf("the limit is %d", Limit) })
}

func get(url string) (string, error) {
	r, err := http.Get(url)
	if err != nil {
		return "", err
	}
	defer r.Body.Close()
	body, err := io.ReadAll(r.Body)
	return string(body), err
}
