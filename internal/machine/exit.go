//go:build linux

package machine

import (
	"bytes"
	"fmt"
	"io/fs"
	"runtime"
	"strings"
	"syscall"
	"time"
	"unsafe"

	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/patched"
	"github.com/terrella-go/terrella/internal/source"
)

func exit(p *Process, c *call) (uintptr, error) {
	p.finish(c.int(0)&0xff, "")
	return 0, nil
}

// finish ends the process, of which the current goroutine is one. It does not return.
func (p *Process) finish(code int, reason string) {
	p.flush()
	p.machine.Exit(code, reason)
	panic("machine: a process that has ended goes on")
}

// output is the standard output or error of a process. Each line becomes an event of the world.
type output struct {
	p  *Process
	fd int
}

func (o output) read([]byte) (int, error) { return 0, syscall.EBADF }
func (o output) close()                   {}
func (o output) stat(to *syscall.Stat_t) error {
	describe(to, specialInfo{name: "output", mode: fs.ModeNamedPipe | 0o600})
	return nil
}

func (o output) write(b []byte) (int, error) {
	p := o.p
	p.mu.Lock()
	all := append(p.output[o.fd], b...)
	end := bytes.LastIndexByte(all, '\n') + 1
	p.output[o.fd] = bytes.Clone(all[end:])
	if end > 0 {
		p.said, p.saidAt = all[:end], kernel.WorldTime()
	}
	p.mu.Unlock()
	for line := range bytes.Lines(all[:end]) {
		p.machine.Print(string(bytes.TrimSuffix(line, []byte("\n"))))
	}
	return len(b), nil
}

// Said returns what the process printed last, and the world's time then.
func (p *Process) Said() (string, time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return string(p.said), p.saidAt
}

// flush prints what was written after the last line break.
func (p *Process) flush() {
	for fd := range p.output {
		p.mu.Lock()
		rest := p.output[fd]
		p.output[fd] = nil
		if len(rest) > 0 {
			p.said, p.saidAt = rest, kernel.WorldTime()
		}
		p.mu.Unlock()
		if len(rest) > 0 {
			p.machine.Print(string(rest))
		}
	}
}

func init() {
	*patched.Func("syscall.simRefuse", new(func(string) error)) = func(program string) error {
		return current().refuse("starting " + program)
	}
	*patched.Func("runtime.simOwn", new(func(unsafe.Pointer, func() any) any)) = func(variable unsafe.Pointer, make func() any) any {
		p := current()
		if p == nil {
			return nil
		}
		return p.owned(variable, make)
	}
}

// A RefusedError says that a program asked for something that is not simulated.
type RefusedError struct{ What string }

func (e *RefusedError) Error() string { return e.What + " is not possible on a simulated machine" }

// Is has the error count as one of the system: programs that can do without go on.
func (e *RefusedError) Is(target error) bool { return target == syscall.ENOSYS }

// refuse notes that the program has asked for something that is not simulated, and who did. It
// returns the error.
func (p *Process) refuse(what string) error {
	err := &RefusedError{what}
	if p.machine.first(what) {
		if p.machine.Refused != nil {
			p.machine.Refused(err)
		}
		p.machine.Print(fmt.Sprintf("terrella: %v; asked for by\n%s", err, callers()))
	}
	return err
}

// refuseWith is refuse for a system call, which fails with errno.
func (p *Process) refuseWith(errno syscall.Errno, what string) error {
	p.refuse(what)
	return errno
}

// callers returns the calls that led to the system call, from the program's own code on.
func callers() string {
	pcs := make([]uintptr, 100)
	frames := runtime.CallersFrames(pcs[:runtime.Callers(3, pcs)])
	tests := source.TestPackage()
	var lines []string
	last := ""
	own := false // a function of the program was seen
	for more := true; more && len(lines) < 6; {
		var f runtime.Frame
		f, more = frames.Next()
		if f.Function == "" || source.Machinery(f.Function) {
			continue
		}
		if !own { // of the standard library, only what the program calls itself
			own, lines = !source.Standard(f.Function, tests), lines[:0]
			if own && last != "" {
				lines = append(lines, last)
			}
		}
		last = fmt.Sprintf("    %s\n        %s:%d", f.Function, source.ShortFile(f.File), f.Line)
		lines = append(lines, last)
	}
	return strings.Join(lines, "\n")
}

// owned returns what the process has of its own for a package-level variable of the standard library.
func (p *Process) owned(variable unsafe.Pointer, make func() any) any {
	p.mu.Lock()
	v, ok := p.own[variable]
	p.mu.Unlock()
	if !ok {
		v = make()
		p.mu.Lock()
		p.own[variable] = v
		p.mu.Unlock()
	}
	return v
}
