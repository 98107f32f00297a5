package goserver

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const someYAML = `---
# a comment
shop:
  name: "a # b" # c
  doors:
  - side: north
    width: 2

  -   side: 'south'
  staff: []
  goods:
    - bread
    - - rye
  url: http://shop:80/#top
open: true
`

func TestYAMLIsFlattened(t *testing.T) {
	got, err := ParseYAML(someYAML)
	want := map[string]string{
		"shop.name": "a # b", "shop.doors.0.side": "north", "shop.doors.0.width": "2", "shop.doors.1.side": "south",
		"shop.goods.0": "bread", "shop.goods.1.0": "rye", "shop.url": "http://shop:80/#top", "open": "true",
	}
	if diff := cmp.Diff(want, got); diff != "" || err != nil {
		t.Error(diff, err)
	}
	for _, line := range []string{"b: [1]", "b: {c: 1}", "b: |", "b: *c", "<<: c", `b: "\n"`, "  more", "---"} {
		if _, err := ParseYAML("a: 1\n" + line); err == nil || !strings.Contains(err.Error(), "line 2") {
			t.Errorf("%q has the error %v; want one that names its line", line, err)
		}
	}
}

func FuzzYAML(f *testing.F) {
	f.Add(someYAML)
	f.Fuzz(func(t *testing.T, text string) {
		values, _ := ParseYAML(text)
		for path, value := range values {
			if !strings.Contains(text, value) {
				t.Errorf("%s is %q, which the text lacks", path, value)
			}
		}
	})
}
