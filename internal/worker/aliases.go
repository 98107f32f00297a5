package worker

import "github.com/terrella-go/terrella/internal/results"

// The module nats uses these two names. Its released versions have to compile with each later version of this module.
type (
	Outcome = results.Outcome
	Failure = results.Failure
)
