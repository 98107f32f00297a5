// Package testinghooks is named like a helper, but the program imports it.
package testinghooks

import "fmt"

var dropped struct{ keys map[string]bool }

// Drop records that the program has dropped a key.
func Drop(key string) {
	if dropped.keys == nil {
		dropped.keys = make(map[string]bool)
	}
	dropped.keys[key] = true
}

// Check reports the keys that were dropped.
func Check(t interface{ Error(...any) }) {
	for key := range dropped.keys {
		t.Error(fmt.Sprint("the key ", key, " was dropped"))
	}
}

var dropsAll bool

// SetDropsAll plants a fault.
func SetDropsAll(on bool) { dropsAll = on }

// DropsAll is what the program asks.
func DropsAll() bool { return dropsAll }
