// Package golist reads what go list -json says about packages.
package golist

import (
	"bytes"
	"encoding/json"
	"fmt"
)

// A Package has the fields that were asked for. The go command takes longer to find some of them.
type Package struct {
	Dir, ImportPath, Name, ForTest string
	Standard, DepOnly              bool
	Module                         *Module
	Error                          *struct{ Err string }

	GoFiles, CgoFiles, CFiles, CXXFiles, HFiles, SFiles, SysoFiles, EmbedFiles []string
	TestGoFiles, XTestGoFiles, IgnoredGoFiles, Imports                         []string
}

// A Module is also what go list -m prints.
type Module struct {
	Path, Version, Dir, GoMod, GoVersion string
	Main                                 bool
	Replace                              *Module
}

// Decode returns the packages in the output of go list.
func Decode(out []byte) (all []*Package, _ error) {
	for d := json.NewDecoder(bytes.NewReader(out)); d.More(); {
		p := new(Package)
		if err := d.Decode(p); err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		all = append(all, p)
	}
	return all, nil
}
