//go:build ignore

package http

import "unsafe"

//go:linkname runtime_simIsStatic runtime.simIsStatic
func runtime_simIsStatic(p unsafe.Pointer) bool

// runtime_simOwned returns what the current goroutine's process has for a package-level variable,
// which is made at first use; nil outside of processes.
//
//go:linkname runtime_simOwned runtime.simOwned
func runtime_simOwned(variable unsafe.Pointer, make func() any) any

//go:linkname runtime_simAddOffer runtime.simAddOffer
func runtime_simAddOffer(name string, value any)

func init() { runtime_simAddOffer("net/http.simCloseIdle", simCloseIdle) }

// simCloseIdle closes the connections that DefaultClient keeps for later requests.
func simCloseIdle() { DefaultClient.CloseIdleConnections() }

// simOwned returns the process's own instance of a transport that is a package-level variable: idle
// connections are never shared with other nodes, nor with other worlds.
func (t *Transport) simOwned() *Transport {
	if !runtime_simIsStatic(unsafe.Pointer(t)) {
		return t
	}
	if own, ok := runtime_simOwned(unsafe.Pointer(t), func() any { return t.Clone() }).(*Transport); ok {
		return own
	}
	return t
}

// simOwned returns the process's own instance of DefaultServeMux.
func (mux *ServeMux) simOwned() *ServeMux {
	if !runtime_simIsStatic(unsafe.Pointer(mux)) {
		return mux
	}
	if own, ok := runtime_simOwned(unsafe.Pointer(mux), func() any { return mux.simCopy() }).(*ServeMux); ok {
		return own
	}
	return mux
}

// simCopy returns a ServeMux with the patterns that mux has: those that init functions registered.
func (mux *ServeMux) simCopy() *ServeMux {
	own := NewServeMux()
	mux.mu.RLock()
	defer mux.mu.RUnlock()
	mux.tree.simEach(func(p *pattern, h Handler) { own.registerErr(p.String(), h) })
	return own
}

// simEach calls f for all patterns below a node.
func (n *routingNode) simEach(f func(*pattern, Handler)) {
	if n == nil {
		return
	}
	if n.pattern != nil {
		f(n.pattern, n.handler)
	}
	n.children.eachPair(func(_ string, child *routingNode) bool {
		child.simEach(f)
		return true
	})
	n.emptyChild.simEach(f)
	n.multiChild.simEach(f)
}
