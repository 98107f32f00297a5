module github.com/terrella-go/terrella/examples/grpc

go 1.27.0

replace github.com/terrella-go/terrella => ../..

require (
	github.com/terrella-go/terrella v0.0.0-00010101000000-000000000000
	google.golang.org/grpc v1.86.0
	google.golang.org/protobuf v1.36.12
)

require (
	golang.org/x/exp v0.0.0-20250620022241-b7579e27df2b // indirect
	golang.org/x/net v0.60.0 // indirect
	golang.org/x/sys v0.48.0 // indirect
	golang.org/x/text v0.42.0 // indirect
	google.golang.org/genproto/googleapis/rpc v0.0.0-20260921155816-b14227669459 // indirect
	pgregory.net/rapid v1.3.0 // indirect
)
