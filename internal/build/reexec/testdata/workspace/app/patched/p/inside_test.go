package p

import (
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/build/reexec"
)

func init() { reexec.Init() }

func inside(f func()) { kernel.Run(kernel.Config{}, f) }
