package p

import (
	"github.com/terrella-go/terrella/internal/build/reexec"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

func init() { reexec.Init() }

//lint:ignore U1000 the tests that are copied into this directory call it
func inside(f func()) { kernel.Run(kernel.Config{}, f) }
