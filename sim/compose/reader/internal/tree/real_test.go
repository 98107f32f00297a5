package tree

import (
	"os"
	"path"
	"path/filepath"
	"slices"
	"testing"
)

func TestReadLeavesOutTheOutputsOfTests(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{
		"a/testdata/sim/TestShop.baseline", "a/testdata/sim/TestShop/lost.json",
		"b/testdata/sim/TestShop.baseline", "b/testdata/sim/TestData.sql",
	} {
		name = filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, nil, 0o666); err != nil {
			t.Fatal(err)
		}
	}
	root, err := Read(dir, nil)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	root.Walk("/", func(name string, _ *Node) { got = append(got, path.Clean(name)) })
	want := []string{"/", "/a", "/b", "/b/testdata", "/b/testdata/sim", "/b/testdata/sim/TestData.sql"}
	if !slices.Equal(got, want) {
		t.Errorf("the tree has %q; want %q", got, want)
	}
}
