package postgres

import (
	"testing"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
)

func FuzzSettings(f *testing.F) {
	f.Add("lc_time = 'xx_XX'\nport = 1", "-cport=3")
	f.Fuzz(func(t *testing.T, text, arg string) {
		files := []stack.File{{Path: "/a", Data: []byte(text)}}
		r := recipe.NewReader(&stack.Service{Files: files}, arg)
		p := &postgres{Reader: r, args: []string{"--config-file=/a", arg}, initdb: []string{arg}}
		p.takeLocaleFlags()
		p.replaceLocaleSettings()
		p.flag("-D")
		p.initdbScript()
	})
}
