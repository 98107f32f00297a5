package link

import "strings"

// Fetch downloads the source of a program and of all that it imports, and compiles nothing. It runs the same go
// commands as a build does to find those packages, so the build then needs no network.
func (b Build) Fetch(p Program) error {
	_, err := b.trees([]Program{p})
	return err
}

// FetchModule downloads what the module in a directory needs to build its packages and their tests.
func (b Build) FetchModule(root string) error {
	_, err := b.run(root, apart(root), "mod", "download")
	return err
}

// fetchNested downloads the module of one of Terrella's own programs, so that go get finds it. If GOPRIVATE or
// GONOPROXY is set to anything, go get first searches without a proxy. It finds Terrella's main module in the module
// cache then, and gives up because that module lacks the program.
func (b Build) fetchNested(dir, program, version string) {
	if !strings.HasPrefix(program, terrella+"/") {
		return
	}
	const servers = terrella + "/sim/services/servers"
	module := program
	if strings.HasPrefix(program, servers+"/") {
		module = servers
	}
	_, _ = b.run(dir, apart(dir), "mod", "download", "--", module+"@"+version) // go get reports what is wrong
}
