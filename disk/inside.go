package disk

import "github.com/terrella-go/terrella/internal/world/hooks"

// These types have the methods that the simulator needs, and that are no part of the public API. Package hooks documents
// them.
type (
	diskInside struct{ d *Disk }
	imageMaker struct{}
)

func init() {
	hooks.OfDisk = func(disk any) hooks.Disk { return diskInside{disk.(*Disk)} }
	hooks.Images = imageMaker{}
}
