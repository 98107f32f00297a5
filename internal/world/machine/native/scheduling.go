//go:build linux

package native

import (
	"math/bits"
	"strconv"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine"
)

// The world decides who runs, whatever a thread's affinity is. But programs size their pools by it.

const allCPUs = 1<<machine.Processors - 1

// named returns the thread that a call of the scheduler is about. It is nil for a Go program.
func (t *Thread) named(id int) (*Thread, error) {
	if id == 0 {
		return t, nil
	}
	for _, p := range t.system.programs() {
		if other := p.find(id); other != nil {
			return other, nil
		}
	}
	if t.Family.Find(id) == nil {
		return nil, syscall.ESRCH
	}
	return nil, nil
}

func schedSetaffinity(t *Thread, a arguments) (uintptr, error) {
	of, err := t.named(a.int(0))
	switch {
	case err != nil:
		return 0, err
	case of == nil:
		return t.refuse(syscall.ENOSYS, "setting the affinity of a Go program")
	case a[1] == 0 || get[uint8](t, a.word(2))&allCPUs == 0:
		return 0, syscall.EINVAL
	}
	of.affinity = get[uint8](t, a.word(2)) & allCPUs
	return 0, nil
}

// schedGetaffinity gives the runtime of Go one CPU. With more, its collector waits for other threads in loops that
// make no call.
func schedGetaffinity(t *Thread, a arguments) (uintptr, error) {
	of, err := t.named(a.int(0))
	if err != nil {
		return 0, err
	}
	t.call.Args[0] = 0
	size, err := t.shared()
	if err == nil && t.oneCPU {
		put(t, a.word(2), uint64(1)<<t.cpu())
	} else if err == nil && of != nil && of.affinity != allCPUs {
		put(t, a.word(2), uint64(of.affinity))
	}
	return size, err
}

// cpu returns the number of the CPU that the thread seems to run on.
func (t *Thread) cpu() int { return bits.TrailingZeros8(t.affinity) }

// listOfCPUs returns an affinity in the form "0-1,3".
func listOfCPUs(set uint8) string {
	var ranges []string
	for set != 0 {
		first := bits.TrailingZeros8(set)
		last := first + bits.TrailingZeros8(^(set >> first)) - 1
		if ranges = append(ranges, strconv.Itoa(first)); last > first {
			ranges[len(ranges)-1] += "-" + strconv.Itoa(last)
		}
		set &^= 1<<(last+1) - 1
	}
	return strings.Join(ranges, ",")
}

func getcpu(t *Thread, a arguments) (uintptr, error) {
	if _, err := t.shared(); err != nil || t.cpu() == 0 {
		return 0, err
	}
	put(t, a.word(0), uint32(t.cpu()))
	return 0, nil
}

// aboutThread is the handler of the other calls whose first argument is the id of a thread.
func aboutThread(t *Thread, a arguments) (uintptr, error) {
	if a.int(0) < 0 {
		return 0, syscall.EINVAL
	}
	if _, err := t.named(a.int(0)); err != nil {
		return 0, err
	}
	return t.shared()
}
