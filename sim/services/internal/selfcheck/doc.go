// Package selfcheck has the tests that terrella doctor runs: each installed server starts in a world, and
// again after a power failure.
package selfcheck
