// Package antithesis is a stand-in for the module github.com/antithesishq/antithesis-sdk-go: the
// same packages and functions, which report to the worlds of Terrella. Programs that use its
// assertions are tested unchanged:
//
//	go mod edit -replace github.com/antithesishq/antithesis-sdk-go=../terrella/antithesis
//
// in a go.mod of its own for tests, given by -modfile, leaves the program that runs elsewhere with
// the real one.
//
// An assertion counts as the function of the same name in package prop of Terrella does. Those with
// numbers count as the comparison that they make, those with named conditions as any, or all, of
// them. Coverage instrumentation is left out: there is no package instrumentation, and the guidance
// functions do nothing.
//
// # Versions
//
// The packages assert, random and lifecycle have the functions of SDK 0.5.0 to 0.9.0. Four of them
// differ between these versions. By default they are those of 0.9.0. A program that calls one of
// them in an earlier form needs a build tag, as in go test -tags antithesis_before_0_9:
//
//	SDK             build tag              what it changes
//	0.8.0           antithesis_before_0_9  random.RandomChoice has one result, not two;
//	                                       NumericGuidanceRaw and BooleanGuidanceRaw take no column
//	0.5.0 to 0.7.2  antithesis_before_0_8  the same, and AssertRaw takes no column
package antithesis
