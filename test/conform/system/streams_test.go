//go:build linux

package system

import (
	"bufio"
	"flag"
	"fmt"
	"io"
	"log"
	"log/slog"
	"os"
	"runtime"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// These programs write to standard output and error as well, which are compared too.
var streams = []program{
	printed, logged, loggedWithLevels, capturedOutput, outputByNumber, closedOutput, emptyInput,
	outputIsNoTerminal, bufferedOutput, outputByPath, duplicatedOutput, partsOfLines,
}

func printed(io.Writer) {
	fmt.Println("to standard output")
	fmt.Fprintln(os.Stderr, "to standard error")
	fmt.Print("no newline at the end")
}

func logged(out io.Writer) {
	resetLog()
	defer resetLog()
	fmt.Fprintln(out, log.Flags() == log.LstdFlags, log.Prefix() == "", log.Writer() == os.Stderr)
	log.SetFlags(log.Lshortfile | log.Lmsgprefix)
	log.SetPrefix("service: ")
	log.Print("ready")
	log.New(os.Stdout, "", 0).Println("another logger")
}

// resetLog undoes what a program has changed of package log: in the real process, where the results
// come from that those of nodes are compared with, others run after it.
func resetLog() {
	log.SetFlags(log.LstdFlags)
	log.SetPrefix("")
	log.SetOutput(os.Stderr)
}

func loggedWithLevels(io.Writer) {
	defer resetLog()
	defer slog.SetDefault(slog.Default())
	withoutTime := func(_ []string, a slog.Attr) slog.Attr {
		if a.Key == slog.TimeKey {
			return slog.Attr{}
		}
		return a
	}
	options := &slog.HandlerOptions{ReplaceAttr: withoutTime}
	l := slog.New(slog.NewJSONHandler(os.Stdout, options))
	l.Info("started", "port", 80)
	l.Debug("not shown")
	slog.SetDefault(slog.New(slog.NewTextHandler(os.Stderr, options)))
	slog.Warn("slow", "took", time.Second)
	log.Print("by the old logger")
}

// capturedOutput puts a pipe in the place of os.Stdout, as tests of commands do.
func capturedOutput(out io.Writer) {
	old := os.Stdout
	r, w := must2(os.Pipe())
	os.Stdout = w
	fmt.Println("captured")
	os.Stdout = old
	check(w.Close())
	fmt.Fprintf(out, "%q\n", must(io.ReadAll(r)))
	fmt.Println("not captured")
}

func outputByNumber(out io.Writer) {
	fmt.Fprintln(out, os.Stdin.Fd(), os.Stdout.Fd(), os.Stderr.Fd(), os.Stdout.Name())
	n, err := syscall.Write(1, []byte("one\n"))
	report(out, fmt.Sprint(n), err)
	n, err = unix.Write(2, []byte("two\n"))
	report(out, fmt.Sprint(n), err)
}

func closedOutput(out io.Writer) {
	report(out, "close", os.Stdout.Close())
	_, err := fmt.Println("lost")
	report(out, "print", err)
	_, err = syscall.Write(1, []byte("lost"))
	report(out, "write", err)
}

func emptyInput(out io.Writer) {
	data, err := io.ReadAll(os.Stdin)
	report(out, fmt.Sprintf("%q", data), err)
	var s string
	n, err := fmt.Scanln(&s)
	report(out, fmt.Sprint(n), err)
	fmt.Fprintln(out, bufio.NewScanner(os.Stdin).Scan())
}

func outputIsNoTerminal(out io.Writer) {
	for _, f := range []*os.File{os.Stdin, os.Stdout, os.Stderr} {
		_, err := unix.IoctlGetTermios(int(f.Fd()), unix.TCGETS)
		report(out, f.Name(), err)
		_, err = f.Stat()
		report(out, f.Name(), err)
	}
}

func bufferedOutput(io.Writer) {
	w := bufio.NewWriter(os.Stdout)
	fmt.Fprintln(w, strings.Repeat("long line ", 1000))
	fmt.Fprintln(w, "short line")
	check(w.Flush())
}

func outputByPath(out io.Writer) {
	f, err := os.OpenFile("/dev/stdout", os.O_WRONLY|os.O_APPEND, 0)
	report(out, "open", err)
	must(f.WriteString("by its path\n"))
	check(f.Close())
	f, err = os.OpenFile("/dev/stderr", os.O_WRONLY, 0)
	report(out, "open", err)
	must(f.WriteString("the same for errors\n"))
	check(f.Close())
}

// duplicatedOutput sends what is written to standard error to a file, crashes included.
func duplicatedOutput(out io.Writer) {
	f := must(os.Create("errors.log"))
	report(out, "dup", unix.Dup3(int(f.Fd()), 2, 0))
	check(f.Close())
	fmt.Fprintln(os.Stderr, "into the file")
	fmt.Fprintf(out, "%q\n", must(os.ReadFile("errors.log")))
}

func partsOfLines(io.Writer) {
	for _, part := range []string{"a line ", "in ", "parts\nand the next", "\n", "\n", "end"} {
		must(os.Stdout.WriteString(part))
	}
}

// These programs end their process.
var ends = []program{
	signalByDefault,
	exitZero, exitCode, exitLargeCode, exitFromGoroutine, exitWithoutDefer, fatalLog, exitByCall,
	unflushedOutput, wrongFlag, terminated, killed, interruptedServer, exitDuringWrites, aborted,
	goexitWithOthers,
}

func exitZero(out io.Writer) {
	fmt.Fprintln(out, "before")
	os.Exit(0)
	fmt.Fprintln(out, "after")
}

func exitCode(io.Writer) { os.Exit(3) }

func exitLargeCode(io.Writer) { os.Exit(256 + 7) }

func exitFromGoroutine(out io.Writer) {
	go os.Exit(4)
	time.Sleep(time.Minute)
	fmt.Fprintln(out, "after")
}

func exitWithoutDefer(out io.Writer) {
	defer fmt.Fprintln(out, "deferred")
	os.Exit(5)
}

func fatalLog(out io.Writer) {
	defer fmt.Fprintln(out, "deferred")
	_, err := os.Open("config")
	log.New(os.Stderr, "", 0).Fatalf("cannot start: %v", err)
}

func exitByCall(io.Writer) { syscall.Exit(6) }

func unflushedOutput(io.Writer) {
	w := bufio.NewWriter(os.Stdout)
	fmt.Fprintln(w, "never seen")
	fmt.Println("seen")
	os.Exit(1)
}

func wrongFlag(io.Writer) {
	flags := flag.NewFlagSet("server", flag.ExitOnError)
	flags.Int("port", 80, "the `port` to listen at")
	flags.Parse([]string{"-prot=1"})
}

func terminated(out io.Writer) {
	defer fmt.Fprintln(out, "deferred")
	check(syscall.Kill(os.Getpid(), syscall.SIGTERM))
	time.Sleep(time.Minute)
	fmt.Fprintln(out, "after")
}

func killed(out io.Writer) {
	check(must(os.FindProcess(os.Getpid())).Kill())
	time.Sleep(time.Minute)
	fmt.Fprintln(out, "after")
}

func interruptedServer(out io.Writer) {
	c, s := connect()
	defer c.Close()
	time.AfterFunc(20*time.Millisecond, func() { check(syscall.Kill(os.Getpid(), syscall.SIGINT)) })
	_, err := s.Read(make([]byte, 1))
	report(out, "read", err)
}

func exitDuringWrites(out io.Writer) {
	f := must(os.Create("f"))
	go func() {
		for {
			must(f.WriteString("x"))
			time.Sleep(time.Microsecond)
		}
	}()
	time.Sleep(10 * time.Millisecond)
	fmt.Fprintln(out, must(os.Stat("f")).Size() > 0)
	os.Exit(8)
}

func aborted(out io.Writer) {
	defer fmt.Fprintln(out, "deferred")
	var m map[string]int
	defer func() {
		fmt.Fprintln(out, recover())
		os.Exit(9)
	}()
	m["x"] = 1
}

func goexitWithOthers(out io.Writer) {
	go func() {
		time.Sleep(10 * time.Millisecond)
		fmt.Fprintln(out, "the last one")
		os.Exit(0)
	}()
	runtime.Goexit()
}
