module github.com/terrella-go/terrella

go 1.27.0

// The go command raises the libraries of a program under test to the versions that this file asks for, and to those
// that they ask for. So x/exp and x/text stay at old releases, which raise little.
require (
	github.com/anishathalye/porcupine v1.3.1
	github.com/google/go-cmp v0.7.0
	github.com/spf13/cobra v1.10.2
	golang.org/x/exp v0.0.0-20250620022241-b7579e27df2b
	golang.org/x/text v0.3.8
	pgregory.net/rapid v1.3.0
)

require (
	github.com/inconshreveable/mousetrap v1.1.0 // indirect
	github.com/spf13/pflag v1.0.9 // indirect
)
