package self

import (
	"path/filepath"
	"runtime/debug"
	"testing"
)

func TestOriginOfEachWayToBuild(t *testing.T) {
	clone, err := filepath.Abs("../../../..")
	if err != nil {
		t.Fatal(err)
	}
	const commit = "v0.0.0-20260102030405-0123456789ab"
	gone := filepath.Join(t.TempDir(), "gone")
	replaced := debug.Module{Version: "v0.0.0", Replace: &debug.Module{Path: "../terrella", Version: "(devel)"}}
	for name, test := range map[string]struct {
		dir  string
		main debug.Module
		want Origin // none for an error
	}{
		"go run in a clone":                {clone, debug.Module{Version: "(devel)"}, Origin{Clone: clone}},
		"go install in a clone":            {clone, debug.Module{Version: commit}, Origin{Clone: clone}},
		"the clone is gone":                {gone, debug.Module{Version: commit}, Origin{Version: commit}},
		"a changed clone is gone":          {gone, debug.Module{Version: commit + "+dirty"}, Origin{}},
		"a version":                        {clone, debug.Module{Version: "v1.2.3", Sum: "h1:x"}, Origin{Version: "v1.2.3"}},
		"a version, with -trimpath":        {Module + "@v1.2.3", debug.Module{Version: "v1.2.3"}, Origin{Version: "v1.2.3"}},
		"replaced by a clone":              {clone, replaced, Origin{Clone: clone}},
		"replaced, with -trimpath":         {Module + "@v0.0.0", replaced, Origin{Clone: clone}},
		"replaced by a clone that is gone": {gone, replaced, Origin{}},
	} {
		if got, err := find(test.dir, test.main); got != test.want || (err != nil) != (test.want == Origin{}) {
			t.Errorf("%s: got %+v, %v; want %+v", name, got, err, test.want)
		}
	}
}
