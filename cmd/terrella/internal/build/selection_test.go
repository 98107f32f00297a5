package build

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/search/campaign"
)

func TestLeftOut(t *testing.T) {
	const selected = "./testdata/selected"
	dir, err := filepath.Abs(selected)
	if err != nil {
		t.Fatal(err)
	}
	found := []*campaign.Package{{Path: "example.com/a/b", Dir: dir}}
	used := []string{selected, selected + "/", dir, "./...", "example.com/a/b", "example.com/a/...", "all", "./test..."}
	unused := []string{".", "./testdata/worlds", "./testdata/sel/...", "example.com/a", "example.com/a/b/c/..."}
	if got := leftOut(slices.Concat(used, unused), found); !slices.Equal(got, unused) {
		t.Errorf("left out: %q; want %q", got, unused)
	}
}
