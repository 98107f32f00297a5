//go:build linux

package vfs

import (
	"slices"
	"syscall"
	"testing"
	"unsafe"

	"github.com/terrella-go/terrella/internal/world/machine/memfile"
	"github.com/terrella-go/terrella/internal/world/machine/memory"
)

// A twin finds the same stores with a tracker and without, and has to look only at what may have changed.
func TestViewsFindStores(t *testing.T) {
	const size, filled = 16 << 20, 3 << 20
	for name, tracker := range map[string]*memory.Tracker{"compared": nil, "tracked": memory.TrackSelf()} {
		t.Run(name, func(t *testing.T) {
			defer tracker.Close()
			if name == "tracked" && tracker == nil {
				t.Skip("this kernel can't track writes")
			}
			file, err := memfile.New()
			if err != nil {
				t.Fatal(err)
			}
			defer file.Close()
			syscall.Ftruncate(file.FD, size)
			m, err := syscall.Mmap(file.FD, 0, size, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
			if err != nil {
				t.Fatal(err)
			}
			defer syscall.Munmap(m)
			twin := &Twin{Memory: file, size: size, writable: true, known: make(map[int64][]byte)}
			view := twin.NewView(uintptr(unsafe.Pointer(&m[0])), size, 0, tracker)
			store := func(step int, value byte, blocks ...int64) {
				for i := 0; step > 0 && i < filled/BlockSize; i += step {
					blocks = append(blocks, int64(i))
				}
				for _, b := range blocks {
					m[b*BlockSize+7] = value
				}
				var found []int64
				twin.changes(func(off int64, b []byte) {
					found = append(found, off/BlockSize)
					twin.learn(off, b)
				})
				if !slices.Equal(found, blocks) {
					t.Fatalf("found the blocks %v; want %v", found, blocks)
				}
			}
			store(1, 1)
			store(0, 2, 5, 700)
			store(2, 0)
			store(0, 3)

			most := int64(filled + 2<<20) // files in memory may have huge pages
			if m[0] = 1; tracker != nil {
				most = 2 << 20
			}
			for _, s := range view.touched(nil) {
				most -= s.to - s.from
			}
			if most < 0 {
				t.Errorf("after one store, it would compare %d bytes too many", -most)
			}
			store(0, 4, 0, 2000, size/BlockSize-1)
			m[BlockSize] = 9
			view.Close()
			store(0, 5, 1)
		})
	}
}
