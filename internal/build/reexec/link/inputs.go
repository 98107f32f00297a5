package link

import (
	"path/filepath"
	"slices"

	"github.com/terrella-go/terrella/internal/base/inputs"
	"github.com/terrella-go/terrella/internal/base/subprocess"
)

// Inputs returns the sources of the test binary with some programs, apart from the standard library.
func (b Build) Inputs(programs []Program) (inputs.Set, error) {
	test, err := b.list(b.Dir, nil, b.listFlags("-test"), ".")
	if err != nil {
		return inputs.Set{}, err
	}
	trees, err := b.trees(programs)
	if err != nil {
		return inputs.Set{}, err
	}
	all := test.inputs()
	for _, t := range trees {
		all.Add(t.packages.inputs())
		all.Add(t.withC.inputs())
		for dir := t.root; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
			all.Add(inputs.Set{Opened: []string{filepath.Join(dir, "go.work")}})
		}
		if t.repository != "" { // a branch may move
			args := []string{"git", "show-ref", "--head"}
			refs, err := subprocess.Git(t.repository, args[1:]...)
			if err != nil {
				return inputs.Set{}, err
			}
			all.Commands = append(all.Commands, inputs.CommandOf(t.repository, args, refs))
		}
	}
	return all, nil
}

func (l listing) inputs() inputs.Set {
	var found, all inputs.Set
	for _, p := range l {
		if p.Standard || p.Dir == "" {
			continue
		}
		found.Opened = append(found.Opened, p.Dir)
		if p.Module != nil && p.Module.GoMod != "" {
			found.Opened = append(found.Opened, p.Module.GoMod)
		}
		if slices.ContainsFunc(p.EmbedFiles, func(name string) bool { return filepath.Dir(name) != "." }) {
			found.Trees = append(found.Trees, p.Dir)
		}
	}
	all.Add(found)
	return all
}
