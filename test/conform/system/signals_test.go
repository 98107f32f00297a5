//go:build linux

package system

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"
	"unsafe"
)

var signals = []program{
	signalToMyself, signalContext, signalsOfSeveralKinds, signalIgnored, signalStopped,
	signalChannels, signalFullChannel, signalDuringCall, signalAll, signalReset, signalHangup,
	signalByProcess, signalNonsense, signalUnheard,
}

func signalToMyself(out io.Writer) {
	c := make(chan os.Signal, 1)
	signal.Notify(c, syscall.SIGTERM)
	report(out, "kill", syscall.Kill(os.Getpid(), syscall.SIGTERM))
	s := <-c
	fmt.Fprintln(out, s, s == syscall.SIGTERM, int(s.(syscall.Signal)))
}

func signalContext(out io.Writer) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	fmt.Fprintln(out, ctx.Err())
	check(syscall.Kill(os.Getpid(), syscall.SIGINT))
	<-ctx.Done()
	report(out, "context", ctx.Err())
	fmt.Fprintln(out, errors.Is(ctx.Err(), context.Canceled))
}

func signalsOfSeveralKinds(out io.Writer) {
	c := make(chan os.Signal, 10)
	signal.Notify(c, syscall.SIGUSR1, syscall.SIGUSR2, syscall.SIGHUP)
	for _, s := range []syscall.Signal{syscall.SIGUSR2, syscall.SIGHUP, syscall.SIGUSR1} {
		check(syscall.Kill(os.Getpid(), s))
		fmt.Fprintln(out, <-c)
	}
}

func signalIgnored(out io.Writer) {
	signal.Ignore(syscall.SIGHUP, syscall.SIGTERM)
	fmt.Fprintln(out, signal.Ignored(syscall.SIGHUP), signal.Ignored(syscall.SIGINT))
	report(out, "kill", syscall.Kill(os.Getpid(), syscall.SIGTERM))
	settle()
	fmt.Fprintln(out, "still here")
	c := make(chan os.Signal, 1)
	signal.Notify(c, syscall.SIGHUP)
	fmt.Fprintln(out, signal.Ignored(syscall.SIGHUP))
	check(syscall.Kill(os.Getpid(), syscall.SIGHUP))
	fmt.Fprintln(out, <-c)
}

func signalStopped(out io.Writer) {
	a, b := make(chan os.Signal, 1), make(chan os.Signal, 1)
	signal.Notify(a, syscall.SIGUSR1)
	signal.Notify(b, syscall.SIGUSR1)
	signal.Stop(a)
	check(syscall.Kill(os.Getpid(), syscall.SIGUSR1))
	fmt.Fprintln(out, <-b, len(a))
}

func signalChannels(out io.Writer) {
	a, b := make(chan os.Signal, 1), make(chan os.Signal, 1)
	signal.Notify(a, syscall.SIGUSR1, syscall.SIGUSR2)
	signal.Notify(b, syscall.SIGUSR2)
	check(syscall.Kill(os.Getpid(), syscall.SIGUSR2))
	fmt.Fprintln(out, <-a, <-b)
	check(syscall.Kill(os.Getpid(), syscall.SIGUSR1))
	fmt.Fprintln(out, <-a, len(b))
}

func signalFullChannel(out io.Writer) {
	full, all := make(chan os.Signal, 1), make(chan os.Signal, 10)
	signal.Notify(full, syscall.SIGUSR1)
	signal.Notify(all, syscall.SIGUSR1)
	for range 3 {
		check(syscall.Kill(os.Getpid(), syscall.SIGUSR1))
		fmt.Fprintln(out, <-all)
	}
	fmt.Fprintln(out, len(full))
}

// signalDuringCall shows that calls that wait go on after a signal.
func signalDuringCall(out io.Writer) {
	c := make(chan os.Signal, 1)
	signal.Notify(c, syscall.SIGUSR1)
	r, w := must2(os.Pipe())
	go func() {
		check(syscall.Kill(os.Getpid(), syscall.SIGUSR1))
		<-c
		must(w.WriteString("after the signal"))
		check(w.Close())
	}()
	data, err := io.ReadAll(r)
	report(out, string(data), err)
}

func signalAll(out io.Writer) {
	c := make(chan os.Signal, 10)
	signal.Notify(c)
	check(syscall.Kill(os.Getpid(), syscall.SIGWINCH))
	for s := range c {
		if s != syscall.SIGURG { // the runtime sends it to itself
			fmt.Fprintln(out, s)
			return
		}
	}
}

func signalReset(out io.Writer) {
	c := make(chan os.Signal, 1)
	signal.Notify(c, syscall.SIGWINCH)
	signal.Reset(syscall.SIGWINCH)
	check(syscall.Kill(os.Getpid(), syscall.SIGWINCH))
	settle()
	fmt.Fprintln(out, len(c))
}

// signalHangup reads its configuration again when it is told to.
func signalHangup(out io.Writer) {
	c := make(chan os.Signal, 1)
	signal.Notify(c, syscall.SIGHUP)
	for i := range 3 {
		check(os.WriteFile("config", fmt.Append(nil, "version ", i), 0o644))
		check(syscall.Kill(os.Getpid(), syscall.SIGHUP))
		<-c
		fmt.Fprintf(out, "%s\n", must(os.ReadFile("config")))
	}
}

func signalByProcess(out io.Writer) {
	c := make(chan os.Signal, 1)
	signal.Notify(c, os.Interrupt)
	p := must(os.FindProcess(os.Getpid()))
	report(out, "signal", p.Signal(os.Interrupt))
	select {
	case s := <-c:
		fmt.Fprintln(out, s)
	case <-time.After(time.Minute):
		fmt.Fprintln(out, "nothing came")
	}
}

func signalNonsense(out io.Writer) {
	report(out, "999", syscall.Kill(os.Getpid(), syscall.Signal(999)))
	report(out, "-1", syscall.Kill(os.Getpid(), syscall.Signal(-1)))
	fmt.Fprintln(out, syscall.Signal(999), syscall.SIGKILL, os.Kill)
}

func signalUnheard(out io.Writer) {
	// These do nothing to a process that has not asked for them.
	for _, s := range []syscall.Signal{syscall.SIGCHLD, syscall.SIGWINCH, syscall.SIGURG,
		syscall.SIGCONT} {
		report(out, s.String(), syscall.Kill(os.Getpid(), s))
	}
	settle()
	fmt.Fprintln(out, "still here")
}

// signalByDefault takes back by hand what package os/signal has set, and so ends. Servers do so to
// end by the signal that they were told to end by.
func signalByDefault(out io.Writer) {
	signal.Notify(make(chan os.Signal, 1), syscall.SIGTERM)
	var action [4]uintptr // a handler of 0
	_, _, err := syscall.RawSyscall6(syscall.SYS_RT_SIGACTION, uintptr(syscall.SIGTERM), uintptr(unsafe.Pointer(&action)), 0, 8, 0, 0)
	fmt.Fprintln(out, "sigaction:", err)
	report(out, "kill", syscall.Kill(os.Getpid(), syscall.SIGTERM))
	settle()
	fmt.Fprintln(out, "still here")
}
