// Package stacks tests programs that enter worlds by their paths, and by compose files. It is a module of its
// own, with a path like a user's: processes share the variables of Terrella's own packages.
package stacks
