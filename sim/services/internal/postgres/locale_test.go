package postgres

import (
	"fmt"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
)

func TestMachineWithoutLocales(t *testing.T) {
	bin, err := installed.Postgres()
	if err == nil {
		err = image.CanRun()
	}
	if err != nil {
		t.Skip(err)
	}
	defer func(old string) { localeDefinitions = old }(localeDefinitions)
	localeDefinitions = t.TempDir() + "/missing/"
	choose := func(major int) (*postgres, string) {
		service := &stack.Service{Env: []string{"LANG=xx_XX.utf8"}}
		p := &postgres{Reader: recipe.NewReader(service, ""), bin: bin, major: major}
		p.chooseLocales()
		return p, fmt.Sprint(p.initdb, p.Notes)
	}
	if _, got := choose(14); !strings.Contains(got, "sorts by its bytes; install the package locales") ||
		strings.Contains(got, "icu") {
		t.Errorf("PostgreSQL 14 gets %s", got)
	}
	p, got := choose(15)
	if !p.hasICU() {
		t.Skip("this PostgreSQL has no ICU")
	}
	if !strings.Contains(got, "--locale-provider=icu --icu-locale=xx-XX") || !strings.Contains(got, "ICU's rules") {
		t.Errorf("PostgreSQL 15 gets %s", got)
	}
	// The data directory can be made with those arguments.
	r := NoExtension.Official(&stack.Service{Env: []string{"POSTGRES_PASSWORD=a"}}, "15")
	if testing.Short() {
		t.Skip("long: makes a data directory")
	}
	if _, err := r.Disk(); err != nil {
		t.Error(err)
	}
}
