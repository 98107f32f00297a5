// Package suspects looks for the lines at which a small edit fixes a failure. It serves only the deprecated flags
// -sim.suspects and --suspects, so keep it working, and add nothing to it. It was right for none of nine held-out
// bugs, while the timeline had the culprit in sight for eight.
//
// A report names a suspect only with proof, which is a small edit with which the failing worlds pass.
// [Find] looks for one in four steps:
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
// Expect no suspect, or a wrong one, if a check is missing from the program, if a world takes so long that the budget
// allows few runs, or if the test checks so little that an edit which breaks something else can pass for a fix.
//
// A mutant on a node can do no harm, because its machine is simulated. But the test's function uses
// the real machine, so Landlock confines the process that runs mutants, and lets it write to only one
// temporary directory. Where that is not possible, mutants apply only to code on nodes.
package suspects
