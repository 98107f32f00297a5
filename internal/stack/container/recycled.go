package container

import (
	"path"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// recycledFiles are those of a node, oldest first.
type recycledFiles struct {
	mu   turn.Lock
	all  []recycledFile
	size int
}

// A recycledFile is a part of a database's log that the node's disk has no more.
type recycledFile struct {
	name string
	data []byte
}

// keepRecycled copies a file that a program is about to discard, if it matches Recycles. The run can't notice.
func (c *Container) keepRecycled(name string) {
	const most = 1 << 30                                // bytes
	if is, _ := path.Match(c.Recycles, "/"+name); !is { // a wrong pattern matches nothing
		return
	}
	kernel.Unmarked(0, func() {
		r, data := &c.recycled, hooks.OfDisk(c.node.Disk()).Peek(name)
		r.mu.Lock()
		defer r.mu.Unlock()
		if r.size < most {
			r.all, r.size = append(r.all, recycledFile{name, data}), r.size+len(data)
		}
	})
}

// WithRecycled returns a copy of some files that has the recycled ones too. They replace others of the same
// name only if they are newer.
func (c *Container) WithRecycled(files *hooks.Image, newer bool) (*hooks.Image, error) {
	c.recycled.mu.Lock()
	all := c.recycled.all
	c.recycled.mu.Unlock()
	if len(all) == 0 {
		return files, nil
	}
	had := disk.New(disk.Options{Files: files})
	return hooks.Images.Extend(files, func(d any) error {
		for _, f := range all { // a crash can bring a file back, so its last copy counts
			if _, err := had.Stat(f.name); err == nil && !newer {
				continue
			}
			if err := disk.WriteFile(d.(*disk.Disk), f.name, f.data, 0o600); err != nil {
				return err
			}
		}
		return nil
	})
}

// ChangeLogs returns what the container's database has changed. That is read from a copy of its disk once the world is
// over, so the run can't notice.
func (c *Container) ChangeLogs() []trace.ChangeLog {
	d := c.node.UsedDisk()
	if c.Changes == nil || d == nil {
		return nil
	}
	files, err := c.WithRecycled(hooks.OfDisk(d).Image(), false)
	if err != nil { // a fault has taken their directory
		return nil
	}
	return c.Changes(files)
}
