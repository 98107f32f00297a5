package deprecated

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/toolchain/gotest"
)

// tag is the build tag that the verb env sets. Terrella does not need it, but users' files may.
const tag = "terrella"

// GoFlags returns the elements of GOFLAGS with the build tag added to their own tags. The build
// flags are that addition alone. An overlay in Terrella's cache is dropped: it is the patched
// runtime of an earlier release.
func GoFlags(flags []string) (all, build []string) {
	var tags []string
	for _, flag := range flags {
		name, value, _ := strings.Cut(gotest.FlagName(flag), "=")
		switch {
		case name == "tags": // the last one counts
			tags = strings.FieldsFunc(value, func(c rune) bool { return strings.ContainsRune(", '\"\t", c) })
		case name == "overlay" && strings.Contains(filepath.ToSlash(value), "/terrella/runtime/"):
		default:
			all = append(all, flag)
		}
	}
	if !slices.Contains(tags, tag) {
		tags = append(tags, tag)
	}
	build = []string{"-tags=" + strings.Join(tags, ",")}
	return append(all, build...), build
}
