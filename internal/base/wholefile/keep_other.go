//go:build !unix

package wholefile

import (
	"io/fs"
	"os"
)

// keep has nothing to keep: permissions follow from the folder.
func keep(*os.File, fs.FileInfo) {}
