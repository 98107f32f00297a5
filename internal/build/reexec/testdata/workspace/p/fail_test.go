//go:build fail

package p

func init() { fails = true }
