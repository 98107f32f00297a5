//go:build ignore && unix

package runtime

// simTraps reports whether a signal is about an instruction that a goroutine of a world has run. Go would
// end the process in the signal's handler. In a world the goroutine calls sigpanic, as for a bad address.
//
//go:nosplit
func simTraps(sig uint32, gp *g) bool {
	return (sig == _SIGILL || sig == _SIGTRAP) && simWorldOf(gp) != nil && gp == gp.m.curg && !gp.throwsplit
}

// simFault fails the world of a goroutine that the processor has stopped, unless that is an ordinary
// panic. The message has no address, since addresses differ from run to run.
func simFault(gp *g) {
	switch {
	case gp.sig == _SIGILL, gp.sig == _SIGTRAP:
		simFatal(sigtable[gp.sig].name)
	case gp.paniconfault || gp.sigcode1 < 0x1000 && gp.sigcode0 != simGeneralProtection:
	case gp.sig == _SIGSEGV:
		simFatal("segmentation fault (SIGSEGV): the memory is not mapped any more, or does not allow this access")
	case gp.sig == _SIGBUS:
		simFatal("bus error (SIGBUS): the memory is mapped, but lies beyond the end of its file")
	}
}

// simGeneralProtection is SI_KERNEL, the code of a SIGSEGV for a number that is no address at all.
const simGeneralProtection = 0x80
