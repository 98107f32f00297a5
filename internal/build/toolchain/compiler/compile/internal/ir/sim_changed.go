//go:build ignore

package ir

import (
	"slices"
	"strings"

	"cmd/compile/internal/types"
)

var (
	// simChanged has the variables that the package's own code changes after it has been initialized.
	simChanged = make(map[*Name]bool)
	// simWrittenThrough has the pointers through which it assigns to a field.
	simWrittenThrough = make(map[*Name]bool)
	// simPassed has the variables that it passes to a function, or on which it calls a method.
	simPassed = make(map[*Name]bool)
	// simMutable has the types that a function changes through its receiver or another parameter.
	simMutable = make(map[*types.Type]bool)
)

// SimSet has the variables, of this package and others, to which its tests assign something.
var SimSet []*Name

// SimErrors has the variables that hold an error which the package never changes.
var SimErrors = make(map[*Name]bool)

// SimConstant reports whether the package leaves a variable, and what it points to, as they were
// initialized.
func SimConstant(n *Name) bool {
	t := n.Type()
	return !simChanged[n] && !simWrittenThrough[n] && !(t.IsPtr() && simMutable[t.Elem()] && simPassed[n])
}

// SimFindChanged finds out what the functions change. It runs before their bodies are taken apart.
func SimFindChanged(funcs []*Func) {
	for _, fn := range funcs {
		test := SimOfTest(fn.Pos())
		if !test && simInitializes(fn) {
			continue
		}
		changes := func(n Node) { simChanges(n, test) }
		passes := func(args ...Node) {
			for _, arg := range args {
				if x, ok := arg.(*Name); ok && !test {
					simPassed[x] = true
				}
			}
		}
		VisitList(fn.Body, func(n Node) {
			switch n := n.(type) {
			case *AssignStmt:
				changes(n.X)
				passes(n.Y)
			case *AssignOpStmt:
				changes(n.X)
			case *AssignListStmt: // the arguments of an inlined call, too
				for _, x := range n.Lhs {
					changes(x)
				}
				passes(n.Rhs...)
			case *CallExpr:
				passes(n.Args...)
			case *RangeStmt:
				changes(n.Key)
				changes(n.Value)
			case *AddrExpr:
				if !test {
					changes(n.X)
				}
			}
		})
	}
}

// simInitializes reports whether a function is part of the package's initialization.
func simInitializes(fn *Func) bool {
	name := fn.Sym().Name
	return fn.OClosure == nil && (name == "init" || strings.HasPrefix(name, "init.") || strings.HasPrefix(name, "map.init."))
}

// simChanges notes that the package, or one of its tests, assigns to n.
func simChanges(n Node, test bool) {
	through := false
	for n != nil {
		switch x := n.(type) {
		case *Name:
			switch {
			case test:
				if !through && x.Class == PEXTERN && SimOwnerOf(x) == SimProcess && !slices.Contains(SimSet, x) {
					SimSet = append(SimSet, x)
				}
			case !through:
				simChanged[x] = true
			case x.Class == PPARAM && x.Type().IsPtr():
				simMutable[x.Type().Elem()] = true
			default:
				simWrittenThrough[x] = true
			}
			return
		case *SelectorExpr:
			if x.Op() != ODOT && x.Op() != ODOTPTR {
				return
			}
			n, through = x.X, through || x.Op() == ODOTPTR
		case *StarExpr:
			n, through = x.X, true
		case *IndexExpr:
			n, through = x.X, through || x.X.Type() == nil || !x.X.Type().IsArray()
		case *ParenExpr:
			n = x.X
		default:
			return
		}
	}
}
