// Package container runs what a deployment says about a node, as Docker and an init system would.
//
// World.Main, World.Deploy, services and compose files all describe a node by one type, control.Container. It has the
// steps that the node runs, each as a process, with their variables, files and restart policy. A [Container] carries that
// out, as the supervisor of its node. A health check is a sidecar: a second process on the same machine. A [Runtime] has
// all containers of a world.
//
// A step is a Go program that is linked into the test, an installed server, or the command of an
// image. The last two run as real programs. In an image that the user has built, linked programs
// take the place of the repository's binaries.
//
// A test need not ask whether its services are healthy. So the package also judges from a container's ports and exits
// whether it has come up (condition.go), and checks that when the test has returned (summary.go).
package container
