// Package worker runs worlds in processes of their own. It is the only way in which processes of
// Terrella talk to each other.
//
// A worker is a test binary on the patched runtime, started for some of its tests. Each time one
// of them calls sim.Config.Test, the worker says hello, and serves requests there until it is told
// to leave.
//
//	worker    client
//	Hello               a call of sim.Config.Test was reached
//	          Run       worlds to be run there
//	Begun               the first of them begins
//	Outcome             one for each of them, in order, as soon as it has ended
//	          Keep      a failure to be minimized and kept
//	Progress            each smaller case
//	Kept
//	          Leave     the call returns; the test goes on, perhaps to another Hello
//
// Requests are lines of JSON on the worker's standard input, answers are lines of JSON in a file of
// their own: what the tests print is never read for a result. A worker ends when its tests do, and
// at once when its standard input ends, that is, when the client is gone.
//
// # Clients
//
// A client that wants one answer asks for it. This replays a failure file:
//
//	p := worker.Program{Binary: "register.test", Dir: "register"}
//	a, err := p.Ask(ctx, file.Test, worker.Request{Replay: &worker.Replay{File: "/abs/failure.json"}})
//	if err != nil {
//		return err // the tests ended before they ran the world
//	}
//	switch a.Verdict {
//	case worker.Passes: …
//	case worker.Same: …
//	}
//	fmt.Println(a.Report) // for people; its words may change
//
// A client that runs many worlds starts a [Process], waits for a [Hello], sends requests and
// receives answers.
package worker
