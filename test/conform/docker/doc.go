// Package docker has tests that start containers in worlds through the real client libraries, testcontainers-go and
// dockertest. It is a module of its own, because those are large.
package docker
