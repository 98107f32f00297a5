//go:build ignore

package signal

import (
	"os"
	_ "unsafe" // for linkname
)

//go:linkname runtime_simInWorld runtime.simInWorld
func runtime_simInWorld() bool

//go:linkname runtime_simAddOffer runtime.simAddOffer
func runtime_simAddOffer(name string, value any)

func init() { runtime_simAddOffer("os/signal.simHandle", &simHandle) }

// What a program in a world asks of this package. Keep in sync with package machine.
const (
	simNotify = iota
	simStop
	simIgnore
	simReset
	simIgnored
	simAnswers
)

// simHandle does what the current goroutine's process asks for. It reports false outside of
// processes; for simIgnored also if the signal is not ignored. simAnswers asks whether there is a process.
// Package machine sets it.
var simHandle func(what int, c chan<- os.Signal, signals []os.Signal) bool

func simAsk(what int, c chan<- os.Signal, signals ...os.Signal) bool {
	return runtime_simInWorld() && simHandle != nil && simHandle(what, c, signals)
}
