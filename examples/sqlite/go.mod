module github.com/terrella-go/terrella/examples/sqlite

go 1.27.0

require (
	github.com/ncruces/go-sqlite3 v0.39.1
	github.com/terrella-go/terrella v0.0.0
)

require (
	github.com/ncruces/go-sqlite3-wasm/v6 v6.9.35500 // indirect
	github.com/ncruces/julianday v1.0.0 // indirect
	golang.org/x/exp v0.0.0-20250620022241-b7579e27df2b // indirect
	golang.org/x/sys v0.51.0 // indirect
	golang.org/x/text v0.45.0 // indirect
	pgregory.net/rapid v1.3.0 // indirect
)

replace github.com/terrella-go/terrella => ../..
