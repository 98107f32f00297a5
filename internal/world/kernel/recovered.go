package kernel

import "runtime"

// A PanicCause says which operation has raised a run-time error.
type PanicCause int

const (
	OtherCause   PanicCause = iota
	OnChannel               // a send on a channel, or its close
	OnComparison            // of interface values, or their use as keys
	OnNilPointer
)

// CauseOfPanic returns that of the current goroutine's latest panic. It is called while the panic lasts.
func CauseOfPanic() PanicCause {
	pcs := make([]uintptr, 32)
	frames := runtime.CallersFrames(pcs[:runtime.Callers(1, pcs)])
	for f, more := frames.Next(); more; f, more = frames.Next() {
		if f.Function != "runtime.gopanic" {
			continue
		}
		switch f, _ = frames.Next(); f.Function {
		case "runtime.chansend", "runtime.closechan", "runtime.selectgo":
			return OnChannel
		case "runtime.efaceeq", "runtime.ifaceeq", "runtime.nilinterhash", "runtime.interhash":
			return OnComparison
		case "runtime.panicmem", "runtime.panicwrap":
			return OnNilPointer
		}
		break
	}
	return OtherCause
}
