package link

import (
	"bytes"
	"go/parser"
	"go/token"
	"strings"
	"testing"
)

const withStubs = `package db

import "errors"

const why = "this driver needs cgo"

var errStub = errors.New(why)

func init() { register(errStub) }

func Open() error { return errStub }

func (*Driver) Begin() { panic("built with CGO_ENABLED=0, so there is nothing") }

func Flavor() string { return "nocgo" }

func Sum(a, b int) int { return a + b }
`

func TestOnlyStubsAreMarked(t *testing.T) {
	marked, found := markStubs([]byte(withStubs))
	for line := range strings.Lines(string(marked)) {
		want := strings.Contains(line, "Open()") || strings.Contains(line, "Begin()")
		if strings.Contains(line, "terrellaStubCalled") != want || !found {
			t.Errorf("a line has become %q", line)
		}
	}
}

func FuzzMarkStubs(f *testing.F) {
	f.Add([]byte(withStubs))
	f.Fuzz(func(t *testing.T, text []byte) {
		marked, found := markStubs(text)
		if !found {
			return
		}
		_, err := parser.ParseFile(token.NewFileSet(), "", marked, parser.SkipObjectResolution)
		if lines := []byte("\n"); err != nil || bytes.Count(marked, lines) != bytes.Count(text, lines) {
			t.Errorf("%q has become %q (%v)", text, marked, err)
		}
	})
}
