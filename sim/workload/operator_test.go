package workload_test

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
)

func TestActionThatNeverSucceedsFailsTheTest(t *testing.T) {
	const again = "OPERATOR_AGAIN"
	if os.Getenv(again) == "" {
		cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), again+"=1")
		out, err := cmd.CombinedOutput()
		text := string(out)
		if err == nil || !strings.Contains(text, `never succeeded: the operator's action "compact" failed all`) ||
			!strings.Contains(text, "the most common error is: no such command") || strings.Contains(text, "defragment") {
			t.Errorf("%v\n%s", err, out)
		}
		return
	}
	sim.Config{Runs: 64}.Test(t, func(w *sim.World) {
		w.Node("a", func(ctx context.Context, _ *sim.Node) error { <-ctx.Done(); return nil })
		compactions, defragmentations := 0, 0
		workload.Run(w,
			workload.System[int]{
				Servers: []string{"a"},
				Connect: func(context.Context, *sim.Node, string) (int, error) { return 0, nil },
			},
			workload.Operator[int]{
				"compact": func(context.Context, int) error {
					if compactions++; compactions == 1 {
						return errors.New("not ready")
					}
					return errors.New("no such command")
				},
				"defragment": func(context.Context, int) error { // it works now and then
					if defragmentations++; defragmentations == 3 {
						return nil
					}
					return errors.New("busy")
				},
			})
	})
}
