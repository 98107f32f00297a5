// Package prepared is a program that uses prepared statements of database/sql. When a connection expires, that package
// closes its statements in the order of a map with pointers as keys, so the server sees any change of that order.
package prepared

import (
	"database/sql"
	"fmt"
	"os"
	"slices"
	"time"
)

// InInit is the argument with which the program prepares its statements in an init function, instead of in Main.
const InInit = "-prepare-in-init"

var statements []*sql.Stmt

func init() {
	if slices.Contains(os.Args, InInit) {
		prepare()
	}
}

func prepare() {
	db := sql.OpenDB(connector{})
	db.SetConnMaxLifetime(time.Second)
	for len(statements) < 8 {
		os.ReadFile("settings") // a recorded run notes the files that are missing
		s, err := db.Prepare(fmt.Sprint("query-", len(statements)))
		if err != nil {
			time.Sleep(100 * time.Millisecond)
			continue
		}
		statements = append(statements, s)
	}
}

// Main executes the statements in turn, for ever.
func Main() {
	if statements == nil {
		prepare()
	}
	for {
		for _, s := range statements {
			if _, err := s.Exec(); err != nil {
				os.WriteFile("last-error", []byte(err.Error()), 0o600)
			}
			time.Sleep(200 * time.Millisecond)
		}
	}
}
