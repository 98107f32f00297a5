package toolchain

import (
	"fmt"
	"strings"
)

// mapPoints makes the methods of sync.Map scheduling points.
func mapPoints() (edits []edit) {
	for _, method := range strings.Fields("Load Range Store Clear LoadOrStore LoadAndDelete Delete Swap CompareAndSwap CompareAndDelete") {
		text := fmt.Sprintf("if runtime_simOn != 0 { m.simPoint(%t) }", method == "Load" || method == "Range")
		edits = append(edits,
			edit{file: "sync/map.go", decl: "(*Map)." + method, op: atEntry, text: text})
	}
	return edits
}

// atomicFunctions returns the source of a Go function for each function of sync/atomic. The compiler
// gives them scheduling points, and has function values call them.
func atomicFunctions() []byte {
	var b strings.Builder
	b.WriteString("package atomic\n\nimport \"unsafe\"\n")
	for _, f := range []struct {
		name, params, args, result string
		pointers                   bool // there is one for unsafe.Pointer
	}{
		{"Load", "", "", "T", true},
		{"Store", ", x T", ", x", "", true},
		{"Swap", ", x T", ", x", "T", true},
		{"CompareAndSwap", ", x, y T", ", x, y", "bool", true},
		{"Add", ", x T", ", x", "T", false},
		{"And", ", x T", ", x", "T", false},
		{"Or", ", x T", ", x", "T", false},
	} {
		for _, suffix := range []string{"Int32", "Int64", "Uint32", "Uint64", "Uintptr", "Pointer"} {
			typ := strings.ToLower(suffix)
			if suffix == "Pointer" {
				if typ = "unsafe.Pointer"; !f.pointers {
					continue
				}
			}
			call := fmt.Sprintf("%s%s(p%s)", f.name, suffix, f.args)
			if f.result != "" {
				call = "return " + call
			}
			signature := strings.ReplaceAll(fmt.Sprintf("(p *T%s) %s", f.params, f.result), "T", typ)
			fmt.Fprintf(&b, "\nfunc sim%s%s%s { %s }\n", f.name, suffix, signature, call)
		}
	}
	return []byte(b.String())
}
