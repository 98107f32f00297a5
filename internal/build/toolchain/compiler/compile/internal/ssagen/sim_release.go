//go:build ignore && !go1.28

package ssagen

import "cmd/compile/internal/ssa"

// simID is where the unpatched runtime.g has its id. The fields that are added follow it.
const simID = 152

// Go 1.28 has moved these constants out of package ssa.
const (
	simOpAddr     = ssa.OpAddr
	simOpAddPtr   = ssa.OpAddPtr
	simOpGetG     = ssa.OpGetG
	simOpOffPtr   = ssa.OpOffPtr
	simBlockIf    = ssa.BlockIf
	simBlockPlain = ssa.BlockPlain
)
