//go:build linux && (amd64 || arm64)

package stub

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"syscall"
)

// An original is a process of a snapshot, with the parts of it that fork would not copy.
type original struct {
	*process
	settings []threadSettings // of each thread
	advice   []forkAdvice
	copy     *process // the latest
}

func describe(p *process) (*original, error) {
	o := &original{process: p}
	for _, t := range p.threads {
		settings, err := t.settings()
		if err != nil {
			return nil, err
		}
		o.settings = append(o.settings, settings)
	}
	if p.advised {
		smaps, err := os.ReadFile("/proc/" + strconv.Itoa(p.threads[0].tid) + "/smaps")
		if err != nil {
			return nil, err
		}
		o.advice = parseAdvice(string(smaps))
	}
	return o, nil
}

// fork makes a copy with all threads.
func (o *original) fork() error {
	first, err := o.forkAllMemory()
	if err != nil {
		return err
	}
	o.copy = first.process
	for i := 1; i < len(o.threads); i++ {
		c, err := first.Clone(syscall.CLONE_THREAD|syscall.CLONE_VM|syscall.CLONE_SETTLS, o.settings[i].tls)
		if err != nil {
			return err
		}
		c.copyFrame(o.threads[i])
		if err := c.changeSettings(o.settings[0], o.settings[i]); err != nil {
			return err
		}
	}
	return nil
}

// forkAllMemory returns a copy of the first thread, which also has the memory that the program keeps from its children.
func (o *original) forkAllMemory() (*Thread, error) {
	t := o.threads[0]
	for _, a := range o.advice {
		if _, err := t.Call(syscall.SYS_MADVISE, a.start, a.size, a.undo); err != nil {
			return nil, err
		}
	}
	c, err := t.Clone(0, 0)
	if err != nil {
		return nil, err
	}
	for _, a := range o.advice {
		for _, either := range []*Thread{t, c} {
			if _, err := either.Call(syscall.SYS_MADVISE, a.start, a.size, a.advice); err != nil {
				return nil, err
			}
		}
	}
	return c, nil
}

// AdvisesFork is called when the program says what fork is to do with some of its memory.
func (t *Thread) AdvisesFork() { t.process.advised = true }

// A forkAdvice keeps some memory from the children of a process.
type forkAdvice struct{ start, size, advice, undo uintptr }

// parseAdvice finds the advice in the text of /proc/PID/smaps; see proc_pid_smaps(5).
func parseAdvice(smaps string) (list []forkAdvice) {
	const _MADV_WIPEONFORK, _MADV_KEEPONFORK = 18, 19
	var start, end uintptr
	for line := range strings.Lines(smaps) {
		first, rest, _ := strings.Cut(line, " ")
		if !strings.HasSuffix(first, ":") {
			if _, err := fmt.Sscanf(first, "%x-%x", &start, &end); err != nil {
				start, end = 0, 0
			}
		}
		if first != "VmFlags:" || start >= end {
			continue
		}
		for name := range strings.FieldsSeq(rest) {
			switch name {
			case "dc":
				list = append(list, forkAdvice{start, end - start, syscall.MADV_DONTFORK, syscall.MADV_DOFORK})
			case "wf":
				list = append(list, forkAdvice{start, end - start, _MADV_WIPEONFORK, _MADV_KEEPONFORK})
			}
		}
	}
	return list
}
