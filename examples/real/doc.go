// Package real holds tests of programs that have never heard of Terrella: released versions of databases, brokers
// and libraries, without a fork and without an adapter. They use packages os and net as in production. Only
// etcdraft needs a server of ours, because its library has neither network nor disk.
//
// Each folder tests one of them under storms of faults:
//
//	CGO_ENABLED=0 terrella test ./... -sim.runs=300
package real
