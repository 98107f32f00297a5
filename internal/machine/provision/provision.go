// Package provision makes the files that a real server begins with, such as the result of initdb.
//
// A step runs in a world of its own. So it works as root, needs no port and no directory of the real
// machine, and makes the same bytes wherever the same programs are installed.
package provision

import (
	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/hooks"
)

// A Step is a script that makes a directory.
type Step struct {
	Script    string // for sh -e
	Args, Env []string
	Program   string       // one of the installation that the script uses
	Before    *hooks.Image // what the disk has at first; may be nil
	Files     []File       // what it has besides
	Keep      string       // the directory

	// First, unless it is nil, makes Before. It is called only if the step has to run.
	First func() (*hooks.Image, error)
	// Around, unless it is nil, writes files outside the directory. The script sees them, and the result has them.
	Around func(*disk.Disk) error
}

// A File is one that a step reads. Its name is absolute.
type File struct {
	Name string
	Data []byte
}
