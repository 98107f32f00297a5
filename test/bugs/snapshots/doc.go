// Package snapshots shows that a world is the same from a snapshot as from the start, and that branches leave nothing
// behind. Its tests run the subjects of subjects_linux_test.go in other processes, as go test and campaigns do.
package snapshots
