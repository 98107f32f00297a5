package cover

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/faults"
)

func TestWorldsAddUpThroughJSON(t *testing.T) {
	root := t.TempDir()
	file := filepath.Join(root, "store", "pay.go")
	site := func(name string, effects faults.Effect, kinds ...string) faults.Site {
		return faults.Site{Name: name, Purpose: "to db", File: file, Line: 3, Met: kinds, Effects: effects}
	}
	var sum Set
	for _, o := range []*results.Outcome{{
		Sites:    []faults.Site{site("request A", faults.ProcessKilled, "kill"), site("request B", 0), site("request C", 0)},
		Handlers: []results.Handlers{{File: file, Ran: []int{4}, Missed: []int{8, 12}}},
	}, {
		Sites:    []faults.Site{site("request A", 0), site("request B", faults.Fails, "reset-conns")},
		Handlers: []results.Handlers{{File: file, Ran: []int{8}, Missed: []int{4}}},
	}} {
		shard, read := &Set{Root: root}, new(Set)
		shard.Add(o)
		data, err := json.Marshal(shard)
		if err != nil || json.Unmarshal(data, read) != nil {
			t.Fatalf("%s: %v", data, err)
		}
		sum.Merge(read)
	}
	want := []string{
		"faults were injected at 2 of 3 call sites (3 to db); call sites tested with an error: 1, a kill: 1",
		"no fault at: request C",
		"1 of 3 error handlers never ran: store/pay.go:12",
	}
	if diff := cmp.Diff(want, sum.Summary("")); diff != "" {
		t.Errorf("the summary (-want +got):\n%s", diff)
	}
}

func TestSummaryNamesHandlersBelowTheRootFirst(t *testing.T) {
	dir := t.TempDir()
	s := &Set{Root: filepath.Join(dir, "shop")}
	s.Add(&results.Outcome{Handlers: []results.Handlers{
		{File: filepath.Join(dir, "cache", "pay.go"), Missed: []int{1, 2}},
		{File: filepath.Join(s.Root, "pay.go"), Missed: []int{9}},
	}})
	want := []string{"3 of 3 error handlers never ran: pay.go:9, ../cache/pay.go:1, ../cache/pay.go:2"}
	if diff := cmp.Diff(want, s.Summary("")); diff != "" {
		t.Errorf("the summary (-want +got):\n%s", diff)
	}
}

// A set may come from a stranger.
func TestPageHasOnlyTextAndOnlySourceBelowTheRoot(t *testing.T) {
	dir := t.TempDir()
	s := &Set{Root: filepath.Join(dir, "root")}
	os.Mkdir(s.Root, 0o777)
	for name, text := range map[string]string{"root/a.go": "a < b", "root/key.txt": "secret", "b.go": "secret"} {
		os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666)
	}
	os.Symlink(filepath.Join(dir, "b.go"), filepath.Join(s.Root, "link.go"))
	for _, name := range []string{"a.go", "key.txt", "../b.go", "link.go", filepath.Join(dir, "b.go"), "<script>.go"} {
		const tag = "<script>"
		s.addSite(Site{Name: tag + name, Purpose: tag, Place: Place{name, 1}, Faults: []string{tag}})
	}
	var page strings.Builder
	if err := s.writePage(&page); err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]bool{"a &lt; b": true, "secret": false, "<script>": false} {
		if strings.Contains(page.String(), text) != want {
			t.Errorf("has %q: %t\n%s", text, !want, &page)
		}
	}
}

func FuzzSet(f *testing.F) {
	f.Add(`{"sites": [{"name": "a", "file": "cover.go", "line": 9223372036854775807}], "handlers": [{"line": -1}]}`)
	f.Fuzz(func(t *testing.T, data string) {
		s, page := &Set{Root: "."}, new(strings.Builder)
		if json.Unmarshal([]byte(data), s) == nil && (s.writeText(page) != nil || s.writePage(page) != nil) {
			t.Error("it can't be written")
		}
	})
}
