package redis

import (
	"testing"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
)

func FuzzSettings(f *testing.F) {
	f.Add("port 1\ninclude /a\ndir \"b\"", "--port 2")
	f.Fuzz(func(t *testing.T, text, arg string) {
		files := []stack.File{{Path: "/a", Data: []byte(text)}}
		r := recipe.NewReader(&stack.Service{Files: files}, arg)
		(&redis{Reader: r, conf: "/a", args: []string{arg}}).storage()
	})
}
