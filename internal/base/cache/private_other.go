//go:build !unix

package cache

import "io/fs"

// Private is always true here: the cache is in the user's profile, which others can't change.
func Private(fs.FileInfo) bool { return true }
