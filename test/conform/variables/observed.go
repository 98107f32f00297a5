package variables

import (
	"encoding/gob"
	_ "unsafe" // for linkname

	"github.com/terrella-go/terrella/test/conform/variables/testinghooks"
)

// Drop stands for program code that tells a helper what it does.
func Drop(key string) { testinghooks.Drop(key) }

var requests int

// Serve counts a request.
func Serve() { requests++ }

// Requests returns how many this process has served.
func Requests() int { return requests }

// Verbose stands for a setting of servers, which clients look at too.
var Verbose bool

// Send stands for a client.
func Send(to chan<- string) error {
	if Verbose {
		to <- "sending"
	}
	return nil
}

// A Request is sent in an interface.
type Request struct{ N int }

// NewClient registers what clients send.
func NewClient() { gob.Register(Request{}) }

//go:linkname pushed
var pushed = []int{1}

// Push changes a variable that other packages may reach by go:linkname.
func Push() int {
	pushed[0]++
	return pushed[0]
}
