//go:build !linux

package processes

import "time"

// OwnCPU is not known on this system.
func OwnCPU() time.Duration { return 0 }
