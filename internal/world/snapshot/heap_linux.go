//go:build amd64 || arm64

package snapshot

import (
	"runtime/debug"
	"runtime/metrics"
)

// trimHeap gives the garbage of a snapshot back to Linux. Fork then has fewer pages to map, and branches seldom need
// a collection of their own, which would copy much of the heap.
func trimHeap() {
	const worthwhile = 16 << 20
	allocated := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(allocated)
	if total := allocated[0].Value.Uint64(); total-allocatedAtTrim > worthwhile {
		debug.FreeOSMemory()
		allocatedAtTrim = total
	}
}

var allocatedAtTrim uint64
