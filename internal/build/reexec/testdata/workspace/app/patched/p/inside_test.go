package p

import (
	"github.com/terrella-go/terrella/internal/build/reexec"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

func init() { reexec.Init() }

func inside(f func()) { kernel.Run(kernel.Config{}, f) }
