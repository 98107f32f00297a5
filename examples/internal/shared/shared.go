// Package shared holds the values that the goroutines of a test tell each other. A world runs one
// goroutine at a time, but go test -race asks for a lock all the same.
package shared

import "sync"

// A Value is a variable that several goroutines may use. The zero Value holds the zero T. A slice or
// a map in it must not change once it is set: set a changed copy, or append.
type Value[T any] struct {
	mu sync.Mutex
	v  T
}

// Of returns a Value that holds v.
func Of[T any](v T) *Value[T] { return &Value[T]{v: v} }

// Get returns what was set last.
func (s *Value[T]) Get() T {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.v
}

// Set replaces the value.
func (s *Value[T]) Set(v T) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.v = v
}
