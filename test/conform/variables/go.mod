module github.com/terrella-go/terrella/test/conform/variables

go 1.27.0

require github.com/terrella-go/terrella v0.0.0

require (
	golang.org/x/exp v0.0.0-20250620022241-b7579e27df2b // indirect
	golang.org/x/text v0.3.8 // indirect
	pgregory.net/rapid v1.3.0 // indirect
)

replace github.com/terrella-go/terrella => ../../..
