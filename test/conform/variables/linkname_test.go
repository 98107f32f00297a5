package variables

import (
	"crypto"
	"crypto/sha256"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"testing"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/test/conform/variables/puller"
)

type noDriver struct{ driver.Driver }

func TestVariablesWithLinknamesStayInTheirProcess(t *testing.T) {
	few.Test(t, func(w *sim.World) {
		for _, name := range []string{"a", "b"} {
			got := on(w, name, func() string {
				sql.Register("of all", noDriver{})
				sql.Register("of "+name, noDriver{})
				return fmt.Sprint(sql.Drivers(), puller.Drivers(), Push(), puller.Pushed())
			})
			if name == "a" && got != "[of a of all] 2 2 2" || name == "b" && got != "[of all of b] 2 2 2" {
				w.Errorf("%s has %s", name, got)
			}
		}
	})
}

func TestHashFunctionsAreRegisteredInOneProcess(t *testing.T) {
	available := func() string { return fmt.Sprint(crypto.SHA256.Available(), crypto.RIPEMD160.Available()) }
	few.Test(t, func(w *sim.World) {
		first := on(w, "a", func() string {
			crypto.RegisterHash(crypto.RIPEMD160, sha256.New)
			return available()
		})
		if second := on(w, "b", available); first != "true true" || second != "true false" {
			w.Errorf("the node that has registered one has %s, and another %s", first, second)
		}
	})
}
