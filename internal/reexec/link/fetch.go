package link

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
