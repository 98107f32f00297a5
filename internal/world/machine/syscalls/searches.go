//go:build linux

package syscalls

import (
	"errors"
	"io/fs"
	"path"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine/process"
)

// noteSearch tells the machine whether a call with this result has found its file.
func (p *Task) noteSearch(dir int, name string, result error) {
	tell := p.Machine.Searches
	if tell == nil || name == "" {
		return
	}
	kernel.Unmarked(0, func() {
		if result != nil && !errors.Is(result, fs.ErrNotExist) {
			return
		}
		if whole, err := p.absolute(dir, name); err == nil {
			tell(whole, result == nil)
		}
	})
}

// absolute returns the path from the root for a name in an open directory. It follows no links.
func (p *Task) absolute(dir int, name string) (string, error) {
	if path.IsAbs(name) {
		return path.Clean(name), nil
	}
	if dir == process.AtWorkingDir {
		from, err := p.WorkingName()
		return path.Join(from, name), err
	}
	o, err := p.Files.GetAny(dir)
	if err != nil {
		return "", err
	}
	from, err := o.DirName()
	return path.Join("/", from, name), err
}
