package nginx

import (
	"testing"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
)

func FuzzSettings(f *testing.F) {
	f.Add("pid a; stream { resolver 127.0.0.11; ${A} }", "b")
	f.Fuzz(func(t *testing.T, text, arg string) {
		files := []stack.File{{Path: "/etc/nginx/templates/a.template", Data: []byte(text)}}
		addFiles(recipe.NewReader(&stack.Service{Files: files, Env: []string{"A=" + arg}}, ""), "/a")
		directive(text, "pid")
	})
}
