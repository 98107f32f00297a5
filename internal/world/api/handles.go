package api

// Handles converts between the values of this package and their handles, which are the *sim.World and *sim.Node that
// users have. Package sim imports the engine, so the engine can't name those types.
type Handles interface {
	NewWorld(World) any
	NewNode(Node) any
	// World returns nil unless handle is a *sim.World, or embeds one.
	World(handle any) World
	Node(handle any) Node
	// Config converts a sim.Config.
	Config(any) Config
}

// Public is set by package sim.
var Public Handles

// HandleOf returns the handle of a node, or nil if n is nil. N is always *sim.Node.
func HandleOf[N any](n Node) (handle N) {
	if n == nil {
		return handle
	}
	return n.Handle().(N)
}

// HandlesOf is HandleOf for a list.
func HandlesOf[N any](nodes []Node) (handles []N) {
	for _, n := range nodes {
		handles = append(handles, HandleOf[N](n))
	}
	return handles
}
