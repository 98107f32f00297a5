package kernel

import "runtime"

// PanickedOnChannel reports whether the latest panic of the current goroutine has come from sending on a channel, or
// from closing one. It is called while the panic lasts.
func PanickedOnChannel() bool {
	pcs := make([]uintptr, 32)
	frames := runtime.CallersFrames(pcs[:runtime.Callers(1, pcs)])
	for f, more := frames.Next(); more; f, more = frames.Next() {
		if f.Function == "runtime.gopanic" {
			f, _ = frames.Next()
			return f.Function == "runtime.chansend" || f.Function == "runtime.closechan" || f.Function == "runtime.selectgo"
		}
	}
	return false
}
