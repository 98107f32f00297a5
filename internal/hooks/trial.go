package hooks

// TrialOption returns a compose.Option for the worlds by which terrella flaky learns about a test. In a probe no
// server starts, and the world only notes which ones the test asks for. Earlier names tests that run before it.
var TrialOption func(probe bool, earlier []string) any
