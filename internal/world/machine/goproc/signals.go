//go:build linux

package goproc

import (
	"os"

	"github.com/terrella-go/terrella/internal/world/kernel/patched"
)

func init() {
	*patched.Func("os/signal.simHandle", new(func(what int, c chan<- os.Signal, list []os.Signal) bool)) =
		func(what int, c chan<- os.Signal, list []os.Signal) bool {
			p := current()
			return p != nil && p.Signals.Handle(what, c, list)
		}
}
