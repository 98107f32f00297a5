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
// package services. Each node has the name of its service. See docs/stacks.md.
//
// A separate program reads the files, so this package adds nothing to go.mod. The go command fetches and builds
// that program once.
package compose
