package fuzz

import (
	"context"
	"os"
	"os/exec"
	"slices"
	"time"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
)

// nativeTest returns a function that makes commands which run go test on a package, as the user
// would in dir with the environment env. When its context ends, a command ends with all that it has
// started.
func nativeTest(dir, pkg string, env, flags []string) func(ctx context.Context, args ...string) *exec.Cmd {
	return func(ctx context.Context, args ...string) *exec.Cmd {
		args = slices.Concat([]string{"test", "-count=1", "-vet=off"}, flags, args, []string{pkg})
		cmd := exec.CommandContext(ctx, "go", args...)
		cmd.Dir, cmd.Env, cmd.WaitDelay = dir, append(slices.Clip(env), "PWD="+dir), 5*time.Second
		console.Detach(cmd)
		cmd.Cancel = func() error {
			console.Forward(cmd.Process, os.Interrupt)
			time.Sleep(time.Second) // the go command removes its temporary files
			console.Forward(cmd.Process, os.Kill)
			return nil
		}
		return cmd
	}
}
