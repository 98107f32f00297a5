package trace

// EffectHeader is the header by which the fake of an outside API says what a request has done, where its method and its
// status would mislead a report.
const EffectHeader = "terrella-effect"

// The values of EffectHeader.
const (
	TookEffect = "applied" // although the response is an error
	NoEffect   = "none"    // it only reads, or repeats an idempotency key
)
