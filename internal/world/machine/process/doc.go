// Package process has the state of one simulated process: its descriptors, working directory,
// environment, limits, signals and mappings. It also walks paths as that process sees them.
package process
