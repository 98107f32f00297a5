//go:build ignore && !go1.26

package testing

func (c *common) simPaths(outer *common) {}
