//go:build ignore && go1.26

package testing

// simPaths takes over from the test outside what names the folder of artifacts.
func (c *common) simPaths(outer *common) {
	c.modulePath, c.importPath = outer.modulePath, outer.importPath
}
