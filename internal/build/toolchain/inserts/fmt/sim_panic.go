//go:build ignore

package fmt

import _ "unsafe" // for linkname

//go:linkname simPrintsPanic runtime.simPrintsPanic
func simPrintsPanic()
