package planted

import (
	"os"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/prop"
)

// These tests have secrets printed without their names. All of the secrets have "covert" in them.

type credentials struct{ User, Password, APIKey string }

type grant struct {
	AccessToken string
	Token       int
}

var logins = checker.Sequential("logins", 7, func(n int, _ credentials) (int, grant) {
	return n + 1, grant{"covert-token", n}
})

func TestSecretFieldsInHistory(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		var h checker.History[credentials, grant]
		for range 2 {
			h.Do(0, credentials{"ann-0001", "covert words", "covert-key"}, func() (grant, error) {
				return grant{"covert-token", 7}, nil
			})
		}
		checker.Linearizable(w, logins, &h)
	})
}

func TestSecretFieldsInOperations(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		checker.Check(logins, []checker.Operation[credentials, grant]{{
			In: credentials{"ann-0001", "covert words", "covert-key"}, Out: grant{"covert-token", 6},
			Call: checker.Stamp{Order: 1}, Return: checker.Stamp{Order: 2},
		}}, checker.Config{}).Require(w)
	})
}

func TestSecretUnderKey(t *testing.T) {
	type op = checker.Op[string]
	type result = checker.OpResult[string]
	sim.Test(t, func(w *sim.World) {
		var h checker.History[op, result]
		do := func(in op, out result) { h.Do(0, in, func() (result, error) { return out, nil }) }
		do(op{Kind: checker.Write, Key: "colour", Value: "dark-blue"}, result{})
		do(op{Kind: checker.Write, Key: "db_password", Value: "covert-written"}, result{})
		do(op{Kind: checker.Read, Key: "db_password"}, result{Value: strings.Repeat("covert-read", 30), OK: true})
		w.Log(h.Operations()[0].In, h.Operations()[1].In)
		checker.Linearizable(w, checker.KeyValue[string](), &h)
	})
}

func TestSecretDetails(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		os.Setenv("DB_PASSWORD_STAGING", "a covert phrase")
		w.Log("connecting with", os.Getenv("DB_PASSWORD_STAGING"))
		w.Logf("logging in as %v", &credentials{"bob-0002", "covert-logged", ""})
		prop.Always(false, "logins work", "password", "two covert words",
			"config", credentials{"ann-0001", "covert-detail", "covert-key"}, "token", 7)
	})
}

func TestSecretArguments(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		w.Errorf("%v was refused", credentials{"ann-0001", "covert-argument", "covert-key"})
		for range 3000 {
			w.Log(grant{})
		}
	})
}
