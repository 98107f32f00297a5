package kernel_test

import (
	"cmp"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A select may wait for one channel in two cases, as for two contexts that are the same. The runtime sorts its cases by
// the addresses of their channels.
func TestSelectWithOneChannelTwice(t *testing.T) {
	taken := func(seed uint64, rank int) (n int) {
		kernel.Run(kernel.Config{Seed: seed}, func() {
			all := []chan int{make(chan int), make(chan int), make(chan int), make(chan int)}
			address := func(c chan int) uintptr { return reflect.ValueOf(c).Pointer() }
			slices.SortFunc(all, func(a, b chan int) int { return cmp.Compare(address(a), address(b)) })
			all[0], all[rank] = all[rank], all[0]
			time.AfterFunc(time.Second, func() { close(all[0]) })
			select {
			case <-all[0]:
				n = 1
			case <-all[0]:
				n = 2
			case <-all[1]:
			case <-all[2]:
			case <-all[3]:
			}
		})
		return n
	}
	seen := make(map[int]bool)
	for seed := range uint64(40) {
		first := taken(seed, 0)
		seen[first] = true
		for rank := 1; rank < 4; rank++ {
			if n := taken(seed, rank); n != first {
				t.Fatalf("seed %d takes case %d, and with other addresses case %d", seed, first, n)
			}
		}
	}
	if !seen[1] || !seen[2] {
		t.Errorf("the cases that were taken are %v; want both", seen)
	}
}
