//go:build linux

package stub

import (
	"cmp"
	"syscall"
)

// The requests of arch_prctl.
const (
	_ARCH_SET_GS    = 0x1001
	_ARCH_GET_FS    = 0x1003
	_ARCH_GET_GS    = 0x1004
	_ARCH_GET_CPUID = 0x1011
	_ARCH_SET_CPUID = 0x1012
)

// threadSettings are the state of a thread that its frame lacks.
type threadSettings struct {
	tls, gs    uintptr // the bases of FS and GS
	tsc, cpuid uintptr // whether RDTSC and CPUID trap
}

// settings also gets the thread into the agent.
func (t *Thread) settings() (s threadSettings, err error) {
	shared := t.keeper.shared
	get := func(trap, request uintptr) uintptr {
		shared.setting = 0
		_, failed := t.Call(trap, request, remote(shared, &shared.setting))
		err = cmp.Or(err, failed)
		return shared.setting
	}
	s.tls = get(syscall.SYS_ARCH_PRCTL, _ARCH_GET_FS)
	s.gs = get(syscall.SYS_ARCH_PRCTL, _ARCH_GET_GS)
	s.tsc = get(syscall.SYS_PRCTL, syscall.PR_GET_TSC)
	s.cpuid, _ = t.Call(syscall.SYS_ARCH_PRCTL, _ARCH_GET_CPUID) // without it, no thread traps CPUID
	return s, err
}

// changeSettings is for a new thread, which has got its TLS from clone, and all else from its parent.
func (t *Thread) changeSettings(from, to threadSettings) (err error) {
	set := func(trap, request, has, wants uintptr) {
		if has != wants && err == nil {
			_, err = t.Call(trap, request, wants)
		}
	}
	set(syscall.SYS_ARCH_PRCTL, _ARCH_SET_GS, from.gs, to.gs)
	set(syscall.SYS_PRCTL, syscall.PR_SET_TSC, from.tsc, to.tsc)
	set(syscall.SYS_ARCH_PRCTL, _ARCH_SET_CPUID, from.cpuid, to.cpuid)
	return err
}
