package plan

// An Integration has what the flags of terrella flaky say about the servers of a test. Such a test always has Docker.
// Paths are seen from the test's directory.
type Integration struct {
	Compose  []string `json:"compose,omitempty"`
	EnvFiles []string `json:"env_files,omitempty"`
	Skip     []string `json:"skip,omitempty"`   // services
	Images   bool     `json:"images,omitempty"` // no server stands in for its image
	Faults   []string `json:"faults,omitempty"` // kinds, besides delays
	// Races says that the test is made of the package's tests, whose requests overlap.
	Races bool `json:"races,omitempty"`
}
