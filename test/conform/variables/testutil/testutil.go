// Package testutil is a helper of tests by its name, and keeps a record of what nodes do.
package testutil

import (
	"encoding/gob"
	"sync"
)

var (
	mu    sync.Mutex
	notes []string
)

// Note adds to the record.
func Note(text string) {
	mu.Lock()
	defer mu.Unlock()
	notes = append(notes, text)
}

// Take returns the record, and begins a new one.
func Take() []string {
	mu.Lock()
	defer mu.Unlock()
	taken := notes
	notes = nil
	return taken
}

// Register registers a type for the nodes of a test.
func Register(value any) { gob.Register(value) }
