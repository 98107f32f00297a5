//go:build ignore

package testing

import "time"

// simAlarm is the timer that ends the tests when their -timeout is over, or nil.
var simAlarm *time.Timer

func init() { runtime_simAddOffer("testing.simPauseAlarm", simPauseAlarm) }

// simPauseAlarm stops that timer, and returns a function that starts it anew.
func simPauseAlarm() (restart func()) {
	if simAlarm == nil || !simAlarm.Stop() {
		return func() {}
	}
	return func() { simAlarm.Reset(*timeout) }
}
