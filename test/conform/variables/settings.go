package variables

import "sync/atomic"

// These stand for the ways in which tests plant a fault in a program.
var (
	Handlers = map[string]func() string{"get": func() string { return "real" }}
	Options  = &struct{ Retries int }{Retries: 3}
	hook     func()
	failing  atomic.Bool
)

// SetHook sets what Handle calls first.
func SetHook(f func()) { hook = f }

// StartFailing makes Handle answer nothing.
func StartFailing() { failing.Store(true) }

// Handle stands for the program's own use of the settings.
func Handle(answer chan<- string) {
	if hook != nil {
		hook()
	}
	if !failing.Load() && Options.Retries > 0 {
		answer <- Handlers["get"]()
	}
}

var outcomes = map[string]int{"lost": 0}

// Lose counts in an entry that is there already.
func Lose() { outcomes["lost"]++ }

// Lost returns that count.
func Lost() int { return outcomes["lost"] }
