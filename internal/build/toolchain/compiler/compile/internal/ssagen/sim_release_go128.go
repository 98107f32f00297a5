//go:build ignore && go1.28

package ssagen

import (
	"cmd/compile/internal/ssa/block"
	"cmd/compile/internal/ssa/ssaop"
)

// simID is where the unpatched runtime.g has its id. The fields that are added follow it.
const simID = 160

// Go 1.28 has moved these constants out of package ssa.
const (
	simOpAddr     = ssaop.OpAddr
	simOpAddPtr   = ssaop.OpAddPtr
	simOpGetG     = ssaop.OpGetG
	simOpOffPtr   = ssaop.OpOffPtr
	simBlockIf    = block.BlockIf
	simBlockPlain = block.BlockPlain
)
