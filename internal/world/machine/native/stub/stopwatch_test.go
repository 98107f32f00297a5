//go:build linux && (amd64 || arm64)

package stub

import (
	"debug/elf"
	"syscall"
	"testing"
	"time"
	"unsafe"
)

func start(t *testing.T) *Keeper {
	k, err := Start()
	if err != nil {
		t.Skip("this system runs no real programs: ", err)
	}
	t.Cleanup(k.Close)
	return k
}

// counting has a loop that counts in a register, for each architecture.
var counting = map[elf.Machine][]byte{
	elf.EM_X86_64:  {0x48, 0xff, 0xc0, 0xeb, 0xfb},
	elf.EM_AARCH64: {0x00, 0x04, 0x00, 0x91, 0xff, 0xff, 0xff, 0x17},
}

// spinner returns a thread that is about to loop for ever, on the first processor that this process may use.
func spinner(t *testing.T, k *Keeper) *Thread {
	thread, err := k.Spawn()
	if err != nil {
		t.Fatal(err)
	}
	const all = syscall.PROT_READ | syscall.PROT_WRITE | syscall.PROT_EXEC
	const private = syscall.MAP_ANON | syscall.MAP_PRIVATE
	at, err := thread.Map([6]uintptr{0, pageSize, all, private, ^uintptr(0)})
	if err == nil {
		err = thread.Write(uint64(at), counting[Machine])
	}
	if err != nil {
		t.Fatal(err)
	}
	thread.Registers().IP = uint64(at)

	var allowed, first [128]uint64
	syscall.RawSyscall(syscall.SYS_SCHED_GETAFFINITY, 0, unsafe.Sizeof(allowed), uintptr(unsafe.Pointer(&allowed)))
	for i, word := range allowed {
		if first[i] = word & -word; word != 0 {
			break
		}
	}
	_, _, errno := syscall.RawSyscall(syscall.SYS_SCHED_SETAFFINITY,
		uintptr(thread.tid), unsafe.Sizeof(first), uintptr(unsafe.Pointer(&first)))
	if errno != 0 {
		t.Fatal(errno)
	}
	return thread
}

// The thread gets a third of a processor at most. It must still have all of its ticks before it is stopped.
func TestWaitingForAProcessorIsNoSpinning(t *testing.T) {
	const patience = 4
	k := start(t)
	thread, rivals := spinner(t, k), []*Thread{spinner(t, k), spinner(t, k)}
	for _, rival := range rivals {
		rival.resume()
	}
	if stop := thread.Run(patience, nil); stop.Why != Spins {
		t.Fatalf("the thread has stopped with %+v", stop)
	}
	const clockGettime, ofProcess = syscall.SYS_CLOCK_GETTIME, 2
	var had syscall.Timespec
	_, _, errno := syscall.RawSyscall(clockGettime, uintptr(^thread.tid<<3|ofProcess), uintptr(unsafe.Pointer(&had)), 0)
	if errno != 0 {
		t.Fatal(errno)
	}
	if cpu := time.Duration(had.Nano()); cpu < (patience-1)*Tick { // /proc rounds
		t.Errorf("the thread was stopped after %v of CPU time; want %v", cpu, patience*Tick)
	}
}

func TestBlockedThreadIsGivenUp(t *testing.T) {
	k := start(t)
	thread := spinner(t, k)
	thread.order(syscall.SYS_PPOLL) // for no descriptor, and for ever
	if k.await(thread, 2) {
		t.Error("the thread has come back from a call that never returns")
	}
}

func FuzzParseStat(f *testing.F) {
	const line = "7 (a) S (b) R 1 7 7 0 -1 4194304 90 0 0 0 12 3 0 0 20 0 1 0"
	if runnable, cpu, ok := parseStat([]byte(line)); !runnable || cpu != 150*time.Millisecond || !ok {
		f.Errorf("parseStat(%q) = %t, %v, %t", line, runnable, cpu, ok)
	}
	f.Add([]byte(line))
	f.Fuzz(func(t *testing.T, line []byte) {
		if runnable, cpu, ok := parseStat(line); cpu < 0 || !ok && (runnable || cpu != 0) {
			t.Errorf("parseStat(%q) = %t, %v, %t", line, runnable, cpu, ok)
		}
	})
}
