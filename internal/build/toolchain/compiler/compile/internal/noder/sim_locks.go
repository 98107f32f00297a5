//go:build ignore

package noder

import (
	"encoding/binary"
	"maps"

	"cmd/compile/internal/base"
	"cmd/compile/internal/ir"
	"cmd/compile/internal/syntax"
	"cmd/compile/internal/types2"
)

// Any goroutine may unlock a mutex, but in most programs only the one that has locked it does. If such a
// goroutine waits in a circle, that is a deadlock for certain. This file finds the calls of Lock and RLock
// whose mutex is never handed over: the package unlocks it only in functions that have locked it before.

// A simLockCall is a call of Lock or RLock.
type simLockCall struct {
	pos      syntax.Pos
	mutex    *types2.Var // see simLockFinder.mutex
	unlocked bool        // its function unlocks the mutex again
}

// simHeld has the locks that a function holds at some place, by the text of their expressions.
type simHeld map[string]*simLockCall

type simLockFinder struct {
	info     *types2.Info
	calls    []*simLockCall
	handed   map[*types2.Var]bool // mutexes that a goroutine may unlock for another
	released []string             // what the blocks of the current statement have unlocked
}

// simFindKeptLocks sets ir.SimKeptLocks.
func simFindKeptLocks(m posMap, files []*syntax.File, info *types2.Info) {
	if ir.SimKindOf(base.Ctxt.Pkgpath) != ir.SimProgram {
		return
	}
	f := &simLockFinder{info: info, handed: make(map[*types2.Var]bool)}
	for _, file := range files {
		f.walk(file, simHeld{})
	}
	doubtful := make(map[uint64]bool) // a line may have several calls
	for _, c := range f.calls {
		// Other packages may unlock what is exported or lies behind a pointer. They are taken not to, if
		// the function does that itself.
		private := c.mutex != nil && !c.mutex.Exported()
		if f.handed[c.mutex] || !private && !c.unlocked {
			doubtful[simLineHash(m, c.pos)] = true
		}
	}
	for _, c := range f.calls {
		if line := simLineHash(m, c.pos); !doubtful[line] {
			ir.SimKeptLocks = binary.LittleEndian.AppendUint64(ir.SimKeptLocks, line)
		}
	}
}

// simLineHash returns a hash of a place's file and line. Keep in sync with the runtime's simKeptAt.
func simLineHash(m posMap, pos syntax.Pos) uint64 {
	at := base.Ctxt.PosTable.Pos(m.makeXPos(pos))
	hash := uint64(at.RelLine())
	for _, b := range []byte(at.AbsFilename()) {
		hash = hash*1099511628211 + uint64(b)
	}
	return hash
}

// walk follows the code in the order in which it is written.
func (f *simLockFinder) walk(root syntax.Node, held simHeld) {
	if root == nil {
		return
	}
	syntax.Inspect(root, func(n syntax.Node) bool {
		switch n := n.(type) {
		case *syntax.FuncLit: // who knows when it is called
			f.walk(n.Body, simHeld{})
		case *syntax.BlockStmt:
			f.block(n.List, held)
		case *syntax.CaseClause:
			f.walk(n.Cases, held)
			f.block(n.Body, held)
		case *syntax.CommClause:
			f.walk(n.Comm, held)
			f.block(n.Body, held)
		case *syntax.ForStmt:
			f.walk(n.Init, held)
			f.walk(n.Cond, held)
			f.walk(n.Post, simHeld{})
			f.walk(n.Body, held)
			for _, lock := range f.released {
				if c := held[lock]; c != nil { // the next round unlocks it again
					f.handed[c.mutex] = true
				}
			}
		case *syntax.CallStmt:
			if n.Tok == syntax.Go {
				f.walk(n.Call, simHeld{})
			} else { // a deferred call unlocks nothing yet
				before := f.released
				f.walk(n.Call, maps.Clone(held))
				f.released = before
			}
		case *syntax.CallExpr:
			return !f.call(n, held)
		case *syntax.SelectorExpr:
			if name := f.method(n); name == "Unlock" || name == "RUnlock" || name == "RLocker" {
				f.handed[f.mutex(n)] = true
			}
			return true
		case *syntax.Operation:
			if v := f.variable(n.X); n.Op == syntax.And && n.Y == nil && v != nil {
				f.handed[v] = true
			}
			return true
		default:
			return true
		}
		return false
	})
}

// block walks a list of statements. What they lock does not count afterwards. What they unlock does, unless
// they end with a jump.
func (f *simLockFinder) block(list []syntax.Stmt, outer simHeld) {
	held, released := maps.Clone(outer), f.released
	jumps := false
	for _, s := range list {
		f.released = nil
		f.walk(s, held)
		for _, lock := range f.released {
			delete(held, lock)
		}
		jumps = simJumps(s)
	}
	for lock := range outer {
		if held[lock] == nil && !jumps {
			released = append(released, lock)
		}
	}
	f.released = released
}

func simJumps(s syntax.Stmt) bool {
	switch s := s.(type) {
	case *syntax.ReturnStmt, *syntax.BranchStmt:
		return true
	case *syntax.ExprStmt:
		call, ok := s.X.(*syntax.CallExpr)
		return ok && syntax.String(call.Fun) == "panic"
	}
	return false
}

// call reports whether it has dealt with a call.
func (f *simLockFinder) call(n *syntax.CallExpr, held simHeld) bool {
	switch fun := syntax.Unparen(n.Fun).(type) {
	case *syntax.FuncLit:
		for _, arg := range n.ArgList {
			f.walk(arg, held)
		}
		f.walk(fun.Body, held)
		return true
	case *syntax.SelectorExpr:
		switch name := f.method(fun); name {
		case "NewCond": // a Cond unlocks only for the goroutine that waits
			return true
		case "Lock", "RLock":
			c := &simLockCall{pos: n.Pos(), mutex: f.mutex(fun)}
			f.calls = append(f.calls, c)
			held[syntax.String(fun)] = c
		case "Unlock", "RUnlock":
			lock := syntax.String(fun.X) + map[string]string{"Unlock": ".Lock", "RUnlock": ".RLock"}[name]
			if c := held[lock]; c != nil {
				c.unlocked = true
				delete(held, lock)
			} else {
				f.handed[f.mutex(fun)] = true
			}
		default:
			return false
		}
		f.walk(fun.X, held)
		return true
	}
	return false
}

// method returns the name of what is selected, if that is a function or method of package sync.
func (f *simLockFinder) method(sel *syntax.SelectorExpr) string {
	if fn, ok := f.info.Uses[sel.Sel].(*types2.Func); ok && fn.Pkg() != nil && fn.Pkg().Path() == "sync" {
		return fn.Name()
	}
	return ""
}

// mutex returns the variable or field whose method is selected. Mutexes behind pointers and interfaces, or in
// slices, can't be told apart: nil stands for all of them.
func (f *simLockFinder) mutex(sel *syntax.SelectorExpr) *types2.Var {
	s := f.info.Selections[sel]
	path := s.Index()
	if len(path) == 1 {
		return f.variable(sel.X)
	}
	var embedded *types2.Var
	t := s.Recv()
	for _, i := range path[:len(path)-1] {
		if p, ok := t.Underlying().(*types2.Pointer); ok {
			t = p.Elem()
		}
		fields, ok := t.Underlying().(*types2.Struct)
		if !ok {
			return nil
		}
		embedded = fields.Field(i)
		t = embedded.Type()
	}
	return simStruct(embedded)
}

// variable returns the variable or field that an expression names, if that is a struct.
func (f *simLockFinder) variable(x syntax.Expr) *types2.Var {
	x = syntax.Unparen(x)
	if sel, ok := x.(*syntax.SelectorExpr); ok {
		x = sel.Sel
	}
	name, _ := x.(*syntax.Name)
	v, _ := f.info.Uses[name].(*types2.Var)
	return simStruct(v)
}

func simStruct(v *types2.Var) *types2.Var {
	if v != nil {
		if _, ok := v.Type().Underlying().(*types2.Struct); ok {
			return v.Origin()
		}
	}
	return nil
}
