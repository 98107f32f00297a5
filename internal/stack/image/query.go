package image

import (
	"bytes"
	"context"
	"errors"
	"os/exec"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
)

// queryLimit is how much virtual time a query gets.
const queryLimit = 10 * time.Second

// Query runs some statements on the node of a database, and returns their rows.
func (client *SQL) Query(n *sim.Node, inImage bool, sql string) (rows []string, err error) {
	out := new(bytes.Buffer)
	step := control.Step{Args: []string{"/bin/sh", "-c", client.Script, "sh", sql}, InImage: inImage, Output: out}
	var complaint error
	if !step.InImage {
		step.Func = func(ctx context.Context) error {
			cmd, said := exec.CommandContext(ctx, step.Args[0], step.Args[1:]...), new(strings.Builder)
			cmd.Stdout, cmd.Stderr = out, said
			if cmd.Run() != nil {
				complaint = errors.New(strings.Join(strings.Fields(said.String()), " "))
			}
			return complaint
		}
	}
	if err := control.OfNode(n).RunBeside(step, queryLimit); err != nil {
		return nil, err
	}
	return client.Rows(out.String()), nil
}
