//go:build ignore

package noder

import (
	"strconv"
	"strings"

	"cmd/compile/internal/ir"
	"cmd/compile/internal/syntax"
)

// simNoteImports notes what the files of the package import, which tells a helper of tests from a
// part of the program.
func simNoteImports(noders []*noder) {
	for _, p := range noders {
		if strings.HasSuffix(p.file.Pos().RelFilename(), "_test.go") {
			ir.SimHasTests = true
			continue
		}
		for _, decl := range p.file.DeclList {
			if d, ok := decl.(*syntax.ImportDecl); ok && d.Path != nil {
				path, _ := strconv.Unquote(d.Path.Value)
				ir.SimImports = append(ir.SimImports, path)
			}
		}
	}
}
