// Package memfile has the real files in memory that stand behind all shared mappings of a world.
//
// Fork does not copy such memory, so a branch of a snapshot works on the very files of that snapshot. It puts their
// contents back before it ends, and the snapshot waits for that.
package memfile
