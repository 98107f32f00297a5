package hooks

// TrialOption returns a compose.Option for the worlds by which terrella flaky learns about a test. In a probe no
// server starts, and the world only notes which ones the test asks for. Earlier names tests that run before it.
var TrialOption func(probe bool, earlier []string) any

// Races is given a compose.Integration and a *testing.T. It lets the HTTP requests of some tests overlap.
var Races func(integration, t any, tests []string)
