//go:build ignore && go1.28

package pkginit

import (
	"cmd/compile/internal/ir"
	"cmd/compile/internal/typecheck"
)

// simCheck checks the types of a new statement of fn.
func simCheck(fn *ir.Func, n ir.Node) ir.Node { return typecheck.Stmt(fn, n) }
