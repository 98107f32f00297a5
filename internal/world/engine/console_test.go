//go:build linux

package engine

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// countTicks has node a write to a file how many milliseconds it has run. Starting a program takes longer than that,
// so a command sees the right number only if the node stands still.
func countTicks(w *World) api.Node {
	return w.Node("a", func(context.Context, api.Node) error {
		os.Setenv("API_TOKEN", "tiger-lily-42")
		for tick := 0; ; tick++ {
			os.WriteFile("/tmp/ticks", fmt.Appendln(nil, tick), 0o644)
			time.Sleep(time.Millisecond)
		}
	})
}

func TestCommandOnNode(t *testing.T) {
	fails := func(faults ...string) func(*World) {
		return func(w *World) {
			countTicks(w)
			w.Node("b", func(context.Context, api.Node) error { select {} })
			w.Inject(api.Plan(faults))
			w.Run(50500 * time.Microsecond)
			w.Fatal("it is over")
		}
	}
	const ms = time.Millisecond
	const slowly = "sleep 5; cat /tmp/ticks"
	for _, c := range []struct {
		name   string
		config api.Config
		world  func(*World)
		step   uint64
		q      worker.Exec
		input  []string
		want   string // in the output, the exit code and the trouble, or in the error
	}{
		{name: "at a time", world: fails(), q: worker.Exec{Command: slowly, At: 20*ms + 1}, want: "20\n|0|"},
		{name: "before what is due", world: fails(), q: worker.Exec{Command: slowly, At: 20 * ms}, want: "19\n|0|"},
		{name: "at the failure", world: fails(), q: worker.Exec{Command: slowly}, want: "50\n|0|"},
		{name: "no further fault", world: fails("crash a at 30ms for 1ms"), q: worker.Exec{Command: slowly, At: 29*ms + 1}, want: "29\n|0|"},
		{name: "paused", world: fails("pause a at 10.5ms for 1s"), q: worker.Exec{Command: slowly, At: 40 * ms}, want: "10\n|0|"},
		{
			name: "at a limit", config: api.Config{MaxTime: 30*ms + 1}, world: func(w *World) { countTicks(w); select {} },
			q: worker.Exec{Command: slowly}, want: "30\n|0|",
		},
		{
			name: "failure of the node", q: worker.Exec{Command: "cat /tmp/last"}, want: "words|0|",
			world: func(w *World) {
				w.Node("a", func(context.Context, api.Node) error {
					os.WriteFile("/tmp/last", []byte("words"), 0o644)
					panic("it is over")
				})
				w.Run(time.Second)
			},
		},
		{name: "shell", world: fails(), input: []string{"cd /tmp\n", "cat ticks; exit 7\n"}, want: "50\n|7|"},
		{name: "secret", world: fails(), q: worker.Exec{Command: `printf tiger-; echo "${API_TOKEN#tiger-}"`}, want: "***\n|0|"},
		{name: "endless", world: fails(), q: worker.Exec{Command: "echo begun; sleep 999"}, want: "begun\n|0|the command did not end within"},
		{name: "unknown", world: fails(), q: worker.Exec{Node: "c", At: ms}, want: `there is no node "c" at 1ms; the nodes are a, b`},
		{name: "down", world: fails("crash a at 10ms for 1s"), q: worker.Exec{At: 20 * ms}, want: "node a is down at 20ms, because of crash a since 10ms"},
		{name: "too late", world: fails(), q: worker.Exec{At: time.Hour}, want: "the world ends at 50.5ms"},
		{name: "step too late", world: fails(), step: 1 << 30, want: "is not reached"},
		{name: "passes", world: func(w *World) { countTicks(w); w.Run(ms) }, want: "the world does not fail"},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.config.Runs, c.config.ExactTime, c.config.AllowLeaks = 1, true, true
			p, seeds := programOf(t, c.config, c.world)
			if got := execute(p, seeds[0], c.step, c.q, c.input...); !strings.Contains(got, c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

// Whichever goroutine runs when the world halts, a command sees what was written before its step, and no more.
func TestCommandBeforeEachStep(t *testing.T) {
	var written []uint64 // the steps in which the directories were made
	p, seeds := programOf(t, api.Config{Runs: 3, ExactTime: true}, func(w *World) {
		written = nil
		n := w.Node("a", func(ctx context.Context, _ api.Node) error { <-ctx.Done(); return nil })
		for i := range 4 {
			time.Sleep(time.Millisecond)
			n.Disk().Mkdir(fmt.Sprint("made", i), 0o755)
			m, _ := kernel.Now()
			written = append(written, m.Step)
		}
	})
	for _, seed := range seeds {
		p.run(plan.Case{Seed: seed}, how{})
		for i, step := range slices.Clone(written) {
			if got, want := execute(p, seed, step, worker.Exec{Command: "ls / | grep -c made"}), fmt.Sprintln(i); !strings.HasPrefix(got, want) {
				t.Errorf("seed %#x, before step %d: got %q, want %q", seed, step, got, want)
			}
		}
	}
}

// execute runs a command, by default on node a. It returns the output, the exit code and the trouble, or the error.
func execute(p *program, seed, step uint64, q worker.Exec, input ...string) string {
	var printed strings.Builder
	terminal := func(news *worker.Executed) (line []byte) {
		for _, piece := range news.Output {
			printed.Write(piece.Data)
		}
		if news.Reads && len(input) > 0 {
			line, input = []byte(input[0]), input[1:]
		}
		return line
	}
	q.Node = cmp.Or(q.Node, "a")
	last, err := p.Exec(plan.Case{Seed: seed}, step, q, terminal)
	if err != nil {
		return err.Error()
	}
	terminal(last)
	return fmt.Sprintf("%s|%d|%s", &printed, last.ExitCode, last.Trouble)
}
