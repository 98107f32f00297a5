// Package minheap has the priority queue of numbered things that checker and txn use.
package minheap

import "container/heap"

// A Heap holds numbers, such as indices of operations. The zero Heap is not usable.
type Heap struct{ items items }

// New returns a heap that is ordered by compare, and takes over the slice of initial numbers.
func New(compare func(a, b int32) int, initial ...int32) *Heap {
	h := &Heap{items{initial, compare}}
	heap.Init(&h.items)
	return h
}

// Len returns how many numbers the heap holds.
func (h *Heap) Len() int { return h.items.Len() }

// All returns the numbers in no particular order. The caller must not change the slice.
func (h *Heap) All() []int32 { return h.items.numbers }

// Push adds a number.
func (h *Heap) Push(n int32) {
	h.items.numbers = append(h.items.numbers, n)
	heap.Fix(&h.items, h.Len()-1) // heap.Push would allocate for n
}

// Pop removes and returns the least number. The heap must not be empty.
func (h *Heap) Pop() int32 {
	least := h.items.numbers[0]
	heap.Pop(&h.items)
	return least
}

// items implements heap.Interface.
type items struct {
	numbers []int32
	compare func(a, b int32) int
}

func (s *items) Len() int           { return len(s.numbers) }
func (s *items) Less(i, j int) bool { return s.compare(s.numbers[i], s.numbers[j]) < 0 }
func (s *items) Swap(i, j int)      { s.numbers[i], s.numbers[j] = s.numbers[j], s.numbers[i] }
func (s *items) Push(n any)         { s.numbers = append(s.numbers, n.(int32)) }

// Pop returns nil, since Heap.Pop has read the number already.
func (s *items) Pop() any {
	s.numbers = s.numbers[:len(s.numbers)-1]
	return nil
}
