//go:build linux && (amd64 || arm64)

package stub

import (
	"bytes"
	"strconv"
	"syscall"
	"time"
)

// A stopwatch measures for how long a thread has kept the supervisor waiting by its own doing: by computing, or by
// being blocked in Linux. It leaves out the time in which the thread could have run and had no processor, so that a
// busy machine makes no program look stuck.
type stopwatch struct {
	used time.Duration
	cpu  time.Duration // of the thread, at the last tick
	set  bool          // cpu is known

	ticks int
}

// tick is called for each tick that the supervisor waits for a thread. It returns the time used so far.
func (s *stopwatch) tick(t *Thread) time.Duration {
	if s.ticks++; s.ticks == 1 { // the first tick may be older than this wait
		return 0
	}
	runnable, cpu, ok := parseStat(t.stat())
	switch {
	case !ok || !runnable:
		s.used += Tick
	case s.set:
		s.used += cpu - s.cpu
	}
	s.cpu, s.set = cpu, ok
	return s.used
}

// stat returns the thread's line in /proc, or nil.
func (t *Thread) stat() []byte {
	name := "/proc/" + strconv.Itoa(t.process.pid) + "/task/" + strconv.Itoa(t.tid) + "/stat"
	fd, err := syscall.Open(name, syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return nil
	}
	defer syscall.Close(fd)
	line := make([]byte, 1024)
	n, _ := syscall.Read(fd, line)
	return line[:max(n, 0)]
}

// parseStat returns whether a thread runs or waits for a processor, and its CPU time; see proc_pid_stat(5).
func parseStat(line []byte) (runnable bool, cpu time.Duration, ok bool) {
	const state, utime, stime = 0, 11, 12 // among the fields after the name, which may hold anything
	const clockTick = 10 * time.Millisecond
	fields := bytes.Fields(line[bytes.LastIndexByte(line, ')')+1:])
	if len(fields) <= stime {
		return false, 0, false
	}
	for _, field := range fields[utime : stime+1] {
		ticks, err := strconv.ParseUint(string(field), 10, 32)
		if err != nil {
			return false, 0, false
		}
		cpu += time.Duration(ticks) * clockTick
	}
	return string(fields[state]) == "R", cpu, true
}
