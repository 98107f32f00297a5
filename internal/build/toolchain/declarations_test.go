package toolchain

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

const declared = `package p

type (
	list[T any] struct {items}
	number int
)

func (l *list[T]) add(f func() {}) struct{} {"}" /* } */}
func (number) text() {syntax ? {that: no} => Go has}
func inAssembly() interface{}

var closure = func() {}
`

func TestDeclarationsAreFoundInUnknownSyntax(t *testing.T) {
	got := make(map[string]string)
	for name, bodies := range readDeclarations([]byte(declared)) {
		got[name] = declared[bodies[0].start:bodies[0].end]
	}
	want := map[string]string{
		"list": "items", "(*list).add": `"}" /* } */`, "(number).text": "syntax ? {that: no} => Go has",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func FuzzDeclarations(f *testing.F) {
	f.Add(declared)
	f.Fuzz(func(t *testing.T, source string) {
		for name, bodies := range readDeclarations([]byte(source)) {
			if b := bodies[0]; source[b.start-1] != '{' || b.end < b.start || b.end > len(source) {
				t.Errorf("the body of %s is %v", name, b)
			}
		}
	})
}
