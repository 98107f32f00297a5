// Package mariadb starts the installed MariaDB, for services.MariaDB and for the images of MariaDB and MySQL.
package mariadb

import (
	"path/filepath"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/machine/provision"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// New returns the server of services.MariaDB.
func New() server.Kind { return new(kind) }

type kind struct{ recipe.Runner }

func (m *kind) Takes() (string, []string) {
	return "MariaDB", []string{"Schema", "SchemaFunc", "Setting"}
}

func (m *kind) URL(s *server.Instance) string { return plainURL(s.Addr()) }

func plainURL(addr string) string { return "root@tcp(" + addr + ")/test" }

func (m *kind) Prepare(s *server.Instance) (*hooks.Image, error) {
	var flags []string
	for i, set := range s.Options.Settings {
		s.Options.Settings[i].Name = strings.ReplaceAll(set.Name, "-", "_")
		flags = append(flags, "--"+set.Name+"="+set.Value)
	}
	if err := s.Options.Refuse("datadir", "basedir", "plugin_dir", "pid_file", "user"); err != nil {
		return nil, err
	}
	var schema []stack.File
	err := s.Options.ReadSchema(func(name string, text []byte) {
		schema = append(schema, schemaFile(strconv.Itoa(len(schema)), filepath.Base(name), text))
	})
	if err != nil {
		return nil, err
	}
	migration := s.Migration(plainURL(provision.Host + ":" + s.Options.Value("port", "3306")))
	if m.Recipe, err = plain(flags, "test", schema, migration); err != nil {
		return nil, err
	}
	return m.Runner.Prepare(s)
}
