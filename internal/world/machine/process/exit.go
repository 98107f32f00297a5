//go:build linux

package process

import (
	"bytes"
	"io/fs"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// Finish ends the process, of which the current goroutine is one. It does not return.
func (p *Process) Finish(code int, reason string) {
	p.Flush()
	p.Exit(code, reason)
	panic("machine: a process that has ended goes on")
}

// output is the standard output or error of a process. Each line becomes an event of the world.
type output struct {
	p  *Process
	fd int
}

func (o output) TryRead([]byte) (int, error) { return 0, syscall.EBADF }
func (o output) Release()                    {}
func (o output) Fstat(to *syscall.Stat_t) error {
	vfs.DescribeSpecial(to, "output", fs.ModeNamedPipe|0o600)
	return nil
}

func (o output) TryWrite(b []byte) (int, error) {
	p := o.p
	p.mu.Lock()
	all := append(p.output[o.fd], b...)
	p.output[o.fd] = all
	end := bytes.LastIndexByte(b, '\n') + 1 // a long line may come in many small writes
	if end > 0 {
		end += len(all) - len(b)
		p.output[o.fd] = bytes.Clone(all[end:])
		p.noteSaid(all[:end])
	}
	p.mu.Unlock()
	for line := range bytes.Lines(all[:end]) {
		p.Print(string(bytes.TrimSuffix(line, []byte("\n"))))
	}
	return len(b), nil
}

// Flush prints what was written after the last line break.
func (p *Process) Flush() {
	for fd := range p.output {
		p.mu.Lock()
		rest := p.output[fd]
		p.output[fd] = nil
		if len(rest) > 0 {
			p.noteSaid(rest)
		}
		p.mu.Unlock()
		if len(rest) > 0 {
			p.Print(string(rest))
		}
	}
}
