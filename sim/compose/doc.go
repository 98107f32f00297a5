// Package compose starts the services of a compose file in a world, without Docker.
//
//	sim.Test(t, func(w *sim.World) {
//		compose.Up(w, "../compose.yaml")
//		w.Client(placeOrders) // talks to http://api:8080
//		w.Inject(sim.Storm{})
//		w.Run(time.Minute)
//		w.Heal()
//		w.Eventually(time.Minute, "every order ships once", check)
//	})
//
// A service with "build" becomes the Go program that its Dockerfile builds. A known image becomes a server of
// package services. Each node has the name of its service. See
// https://github.com/terrella-go/terrella/blob/main/docs/stacks.md.
//
// A separate program reads the files, so this package adds nothing to go.mod. The go command fetches and builds
// that program once.
package compose

// How the package is built
//
// The program in the directory reader turns a compose file into plain data (internal/stack). It
// interprets Dockerfiles, shell scripts and Makefiles over a tree of files in memory, and recognises
// the repository's own images (reader/own.go). Because it is a separate program, no process of a
// world initializes its libraries.
//
// A start script or a health check that needs a shell runs in the installed one, as a real program.
// The reader lists what that shell will need (reader/internal/script/real.go). It also takes the
// script apart into steps, which tell a job from a server, and replace the shell where none can run.
//
// This package makes a control.Container of each service, and looks up the server for an image
// through internal/stack/image. For the containers that a test starts through Docker's API,
// containers.go chooses between a server and the real image by the same rules.
