package setup

import (
	"cmp"
	"errors"
	"fmt"
	"io"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/build/launcher"
	"github.com/terrella-go/terrella/internal/world/machine/native/stub"
)

// checkRealPrograms fails unless worlds in the container can run programs such as PostgreSQL. That depends on the
// engine's kernel and on its seccomp profile, so only a trial in the very container of the tests can tell.
func checkRealPrograms(progress io.Writer) error {
	fmt.Fprintln(progress, "terrella: building the command in the container, to check that real servers can run there")
	end := runSelfInContainer(launcher.Job{Args: []string{"container", "probe"}, Output: progress, Fetch: true})
	switch {
	case end.Code == console.ExitClean:
		return nil
	case end.Code > console.ExitSignal:
		return end
	}
	why := cmp.Or(end.Err, errors.New("the reason stands above")) // a job prints its own error
	return console.Environment(fmt.Errorf("the container has failed the check for real servers, such as PostgreSQL: %w\n"+
		"Its image stays, since tests that run only Go programs may work. Run %s again when the cause is gone, "+
		"or terrella container remove", why, launcher.SetupCommand))
}

// probe is the container's side of checkRealPrograms.
func probe() error {
	if err := stub.Probe(); err != nil {
		return console.Environment(installed.NoRealPrograms(err))
	}
	return nil
}
