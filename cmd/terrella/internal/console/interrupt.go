package console

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"strings"

	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/internal/base/shell"
)

// Interrupted returns a context that the first interrupt cancels. The second one ends the process.
func Interrupted() (context.Context, func()) {
	ctx, cancel := context.WithCancelCause(context.Background())
	signals := make(chan os.Signal, 2)
	signal.Notify(signals, endings...)
	go func() {
		first, ok := <-signals
		if !ok {
			return
		}
		fmt.Fprintln(os.Stderr, "terrella: ending; interrupt again to end at once")
		cancel(signalError{first})
		if s, ok := <-signals; ok {
			os.Exit(ExitSignal + SignalNumber(s)) // workers end when their input does
		}
	}()
	return ctx, func() { signal.Stop(signals); close(signals); cancel(nil) }
}

type signalError struct{ os.Signal }

func (s signalError) Error() string { return s.String() }

// Interruption returns the error of a verb that a signal has ended. It says what was done so far,
// and has the command run again to go on; verbs that can go on from where they were put another in
// its place.
func Interruption(ctx context.Context, done string) *ExitError {
	words := []string{self.Command()}
	for _, arg := range os.Args[1:] {
		words = append(words, shell.Quote(arg))
	}
	e := &ExitError{Code: ExitSignal, Err: fmt.Errorf("interrupted: %s", done), Next: strings.Join(words, " ")}
	if s, ok := context.Cause(ctx).(signalError); ok {
		e.Code += SignalNumber(s.Signal)
	}
	return e
}
