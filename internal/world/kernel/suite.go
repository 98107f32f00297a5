package kernel

import "github.com/terrella-go/terrella/internal/world/kernel/patched"

var (
	simWatchRequests = patched.Func("runtime.simWatchRequests", func(watcher any) { noWorld[int]() })
	simStopTests     = patched.Func("runtime.simStopTests", func() { noWorld[int]() })
)

// WatchRequests has a function called in the place of the outermost handler of each HTTP request in this world, whether
// or not that has come through a socket. Its type is func(http.HandlerFunc, http.ResponseWriter, *http.Request).
func WatchRequests(watcher any) { simWatchRequests(watcher) }

// StopTests has the goroutines of all tests and subtests in this world stand still for good, from their next wait on.
// The goroutines that they have started go on.
func StopTests() { simStopTests() }
