// Package flaky judges ordinary tests by how they fare in many worlds. Their binary is built with
// package existing, which has each of them run in worlds.
//
// # Tests that need servers
//
// A test gets servers only if it asks for them. To find out, it first runs in a probe, which is a
// world that starts nothing and notes whether the test connects to Docker's socket, or misses a
// published port (servers.go). The answer becomes a plan.Integration, which workers get in a variable
// and failure files keep. Package existing turns that into a compose.Integration. A test that asks
// for nothing runs in the same worlds as if there were no such feature.
//
// Each world also notes the ports, hosts and variables that the test has looked for in vain. They
// decide which tests go test may run on the real machine.
package flaky
