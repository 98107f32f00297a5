// Package cause finds out why a minimized failure occurs: which faults it needs, how rare it is, and
// which lines of the program are to blame. An [Inquiry] is given the means to run worlds.
//
// # Twins
//
// A report compares a failing world with its twin, which is the most similar world that passes. A
// [TwinSearch] finds it in at most four more runs, and the failure file keeps it.
//
// # Suspect lines
//
// A report names a suspect only with proof, which is a small edit with which the failing worlds pass.
// If the user asks for it, the pipeline looks for one in four steps:
//
//  1. Package watched builds the test again, from sources that package mutants has instrumented. This
//     binary counts the places that a world reaches, and can behave as any one mutant.
//  2. The file contrast.go runs the failure in other schedules, without each of its faults, and with
//     the faults at other times. It adds some worlds of other seeds.
//  3. The file mend.go runs these worlds with each mutant. The failing ones have to pass. The passing
//     ones have to do nearly the same work as before, which rules out a mutant that only refuses to
//     work.
//  4. The file suspects.go names up to three lines, and first the one whose mutant changes least. If
//     there is none, terrella replay says why.
//
// Mutation-based fault localization is known to be slow. Here a run takes milliseconds, and nothing
// but the mutant differs between two runs. With Config.Fresh there is no such search, since it would
// start too many processes.
//
// A mutant on a node can do no harm, because its machine is simulated. But the test's function uses
// the real machine, so Landlock confines the process that runs mutants, and lets it write to only one
// temporary directory. Where that is not possible, mutants apply only to code on nodes.
//
// # Changing the search
//
// The thresholds and weights were tuned by measurement, and a change that helps with one bug often
// hurts with another. So run "go run ./internal/finding/blame -dir=DIR" before and after a change.
// Use a new directory each time, because the command skips the bugs that already have a report there.
// A good change names the culprit more often, without more reports that name only wrong lines.
package cause
