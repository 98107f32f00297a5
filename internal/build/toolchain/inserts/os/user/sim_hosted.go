//go:build ignore

package user

import _ "unsafe" // for linkname

//go:linkname runtime_simHosted runtime.simHosted
func runtime_simHosted() bool
