package results

// A Service is a part of the stack of a world that has passed: a node that runs a program by its path, a server, or
// a service of a compose file that was left out.
type Service struct {
	Name string `json:"name"`
	// Runs has the programs that the node has started, or its image.
	Runs []string `json:"runs,omitempty"`
	// Composed says that it comes from a compose file.
	Composed bool `json:"composed,omitempty"`
	// LeftOut says why the world has no node for it. It is empty if there is one.
	LeftOut string `json:"left_out,omitempty"`
	// Exited says that its service has ended with exit code 0.
	Exited bool `json:"exited,omitempty"`
	// Stuck says that it was in a crash loop at the end of the test, still waited in its start script, or was
	// started again and again without doing anything.
	Stuck bool `json:"stuck,omitempty"`
	// Closed has the ports that it was given, and has never opened to other nodes.
	Closed []int `json:"closed,omitempty"`
	// Addrs are the hosts and ports at which the test reaches it at the end.
	Addrs []string `json:"addrs,omitempty"`
}

// Servers says what an existing test has asked for in a world, and how what it has got differs from that.
type Servers struct {
	Docker      bool     `json:"docker,omitempty"`
	Stack       bool     `json:"stack,omitempty"` // a service of its compose file
	Differences []string `json:"differences,omitempty"`
	// Unreached has the addresses, hosts and commands of Docker that it has tried in vain.
	Unreached []string `json:"unreached,omitempty"`
	// Listened has the ports that it has opened, in the same form.
	Listened []string `json:"listened,omitempty"`
	// Unset has the variables that the test's own module has looked for in vain, and UnsetForLibraries those
	// of other modules.
	Unset             []string `json:"unset,omitempty"`
	UnsetForLibraries []string `json:"unset_for_libraries,omitempty"`
}
