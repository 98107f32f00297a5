module github.com/antithesishq/antithesis-sdk-go

go 1.27.0

require github.com/terrella-go/terrella v0.0.0-20270108084958-bbf7875c3f1e

require (
	golang.org/x/exp v0.0.0-20250620022241-b7579e27df2b // indirect
	golang.org/x/text v0.3.8 // indirect
	pgregory.net/rapid v1.3.0 // indirect
)

replace github.com/terrella-go/terrella => ../
