//go:build linux

package goproc

import (
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel/patched"
	"github.com/terrella-go/terrella/internal/world/machine/socket"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

func init() {
	offer := patched.Func("internal/poll.simOpen", new(func(fd int) (poller, file any, errno uintptr)))
	*offer = func(fd int) (_, _ any, errno uintptr) {
		p := current()
		d, err := p.Files.Descriptor(fd)
		if err != nil {
			return nil, nil, uintptr(vfs.Errno(err))
		}
		if f, ok := d.File.(*vfs.DiskFile); ok {
			return nil, &shortcut{p: p, fd: fd, d: d, disk: f}, uintptr(syscall.EPERM) // as epoll says of such files
		}
		w, ok := d.File.(vfs.Waiter)
		if !ok {
			return nil, nil, uintptr(syscall.EPERM)
		}
		waits := &poller{w: w, p: p}
		if s, ok := d.File.(*socket.Socket); ok {
			if stream, ok := s.Socket.(hooks.Stream); ok {
				return waits, &shortcut{p: p, fd: fd, d: d, socket: s, stream: stream, evicted: &waits.evicted}, 0
			}
		}
		return waits, nil, 0
	}
}

// A poller is what package poll has goroutines wait by. It implements an interface that is declared
// there, in internal/build/toolchain/inserts. Modes are 'r', 'w' and 'r'+'w', results those of netpoll.go.
type poller struct {
	w vfs.Waiter
	p *Process
	// evicted tells that the program has closed this file. Others may share the socket.
	evicted bool
}

// results translates why a wait has ended.
var results = [...]int{hooks.IsReady: 0, hooks.IsClosed: 1, hooks.IsLate: 2}

func (p *poller) Prepare(mode int) int  { return results[p.w.Expired(mode == 'w', &p.evicted)] }
func (p *poller) Wait(mode int) int     { return results[p.w.Wait(mode == 'w', &p.evicted)] }
func (p *poller) WaitCanceled(mode int) { p.w.Wait(mode == 'w', &p.evicted) }
func (p *poller) Evict()                { p.w.Evict(&p.evicted) }

func (p *poller) SetDeadline(t time.Time, mode int) {
	p.w.SetDeadline(t, mode != 'w', mode != 'r')
}

// Gone reports whether the process or its whole world has ended.
func (p *poller) Gone() bool { return p.p.Ended() || p.p.Machine.Released() }
