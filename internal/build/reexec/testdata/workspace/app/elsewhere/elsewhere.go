// Package elsewhere has tests run in the module's root folder, as some helpers for tests do.
package elsewhere

import (
	"os"
	"path/filepath"
	"runtime"
)

func init() {
	_, file, _, _ := runtime.Caller(0)
	if err := os.Chdir(filepath.Dir(filepath.Dir(file))); err != nil {
		panic(err)
	}
}
