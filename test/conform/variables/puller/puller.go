// Package puller reaches the variables of other packages by go:linkname, as instrumentation libraries do.
package puller

import (
	_ "database/sql" // which defines drivers
	"database/sql/driver"
	_ "unsafe" // for linkname
)

//go:linkname drivers database/sql.drivers
var drivers map[string]driver.Driver

//go:linkname pushed github.com/terrella-go/terrella/test/conform/variables.pushed
var pushed []int

// Drivers returns how many drivers are registered.
func Drivers() int { return len(drivers) }

// Pushed returns what variables.Push has returned last.
func Pushed() int { return pushed[0] }
