package mariadb

import (
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
)

func TestOptionFiles(t *testing.T) {
	m := &mariadb{Reader: recipe.NewReader(new(stack.Service), "")}
	m.Provide("/my.cnf", 0o644,
		"[client]\na=1\n[MySQLd] # b\r\n; c\nd\n!includedir /d\n e = \"f#\\s\" # g\n!include /my.cnf")
	m.Provide("/d/2.cnf", 0o644, "[mysqld]\ni=2")
	m.Provide("/d/1.cnf", 0o644, "h\n[mysqld]\ni=1")
	m.Provide("/d/3.txt", 0o644, "[mysqld]\nj")
	got := m.optionsIn(optionLine{include: "/my.cnf"}, []string{"mysqld"}, map[string]bool{})
	if want := []string{"--d", "--i=1", "--i=2", "--e=f# "}; !slices.Equal(got, want) {
		t.Errorf("the flags are %q, want %q", got, want)
	}
}

func FuzzSettings(f *testing.F) {
	f.Add("[mysqld]\na = 'b' # c\n!include /a", "--port=1")
	f.Fuzz(func(t *testing.T, text, arg string) {
		files := []stack.File{{Path: "/a", Data: []byte(text)}}
		r := recipe.NewReader(&stack.Service{Files: files}, arg)
		m := &mariadb{Reader: r, args: []string{arg}}
		m.readOptions(MySQL, nil, "/a")
		m.option("port")
	})
}
