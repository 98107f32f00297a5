package kernel_test

import "github.com/terrella-go/terrella/internal/build/reexec"

func init() { reexec.Init() }
