package api

import "time"

// A Fault is a [Plan], a [Role] or a [Storm].
type Fault interface{ isFault() }

func (Plan) isFault()  {}
func (Role) isFault()  {}
func (Storm) isFault() {}

// A Plan is a sim.Plan.
type Plan []string

// A Role is a sim.Role.
type Role struct {
	Name  string
	Holds func(Node) bool
}

// A Budget allows a storm to harm so many of some machines.
type Budget struct {
	Machines []string
	Most     int
}

// A Storm is a sim.Storm.
type Storm struct {
	Nodes []string
	// UsualNodes says that the test has not chosen the nodes, so the storm strikes all except clients.
	UsualNodes       bool
	Tolerate, Damage *Budget // nil if the test has set none
	Aim              []Role
	Versions         []string
	Kinds, Without   []string
	Every, Length    time.Duration
	MaxDrift         int64
	Duration         time.Duration
}
