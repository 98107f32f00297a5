//go:build linux

package native

import (
	"slices"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine/memfile"
)

// mapSharedAnonymous maps a new file in memory. Linux would do the same, but a snapshot could not get at its file.
func (t *Thread) mapSharedAnonymous(a arguments) (uintptr, error) {
	s := t.system
	s.closeUnmapped()
	f, err := memfile.New()
	if err != nil {
		return 0, syscall.ENOMEM
	}
	s.anonymous = append(s.anonymous, f)
	f.Truncate(int64(pages(a.word(1))))
	f.AllowStores()
	a[3] &^= syscall.MAP_ANON
	a[4] = uintptr(f.FD)
	a[5] %= pageSize // the offset means nothing, but has to be aligned
	start, err := t.Map(&t.memory, a, nil)
	if err == nil {
		t.space.at(uint64(start)).shared = f
	}
	return start, err
}

// closeUnmapped closes the files of mapSharedAnonymous that no process has any more. It looks only when their
// number has doubled.
func (s *System) closeUnmapped() {
	if len(s.anonymous) <= 2*s.stillMapped {
		return
	}
	var mapped []int
	for _, p := range s.programs() {
		for _, a := range p.space.areas {
			if f, ok := a.shared.(*memfile.File); ok {
				mapped = append(mapped, f.FD)
			}
		}
	}
	slices.Sort(mapped)
	s.anonymous = slices.DeleteFunc(s.anonymous, func(f *memfile.File) bool {
		_, used := slices.BinarySearch(mapped, f.FD)
		if !used {
			f.Close()
		}
		return !used
	})
	s.stillMapped = len(s.anonymous)
}
