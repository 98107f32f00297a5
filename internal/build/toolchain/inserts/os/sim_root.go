//go:build ignore && (unix || (js && wasm) || wasip1)

package os

// simCloseRoot is the finalizer of a real directory that a world has opened. The root is unreachable,
// so any operation that still counts as active was interrupted by the end of that world.
func simCloseRoot(r *root) {
	r.mu.Lock()
	r.refs = 0
	r.mu.Unlock()
	r.Close()
}
