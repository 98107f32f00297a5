// Package shrink makes a failing case smaller: fewer faults and operations, weaker faults, rounder times and simpler
// values. It knows the structure of a plan, so it removes whole faults and operations where a shrinker of bytes would have
// to be lucky. It is given the functions that run worlds.
//
// As in rapid and Hypothesis, a search is a list of passes, which it repeats until none of them gains anything or the
// budget is used up. The passes that may gain most with few runs come first. So the same list serves a world that takes a
// millisecond, and one with a database, of which the budget allows only some dozens.
//
// # Passes
//
// The first passes guess. They go by the marks of the run that failed, which are the moments at which the lost or doubled
// value was handled, or else the moment of the failure. One pass ends a process at each mark, and another keeps only the
// faults near the marks, with the operations of their time. If the guesses miss, a bisection finds the time after which nothing is needed.
//
// The later passes need no marks. They leave out ever smaller chunks of faults and of operations (delta debugging: Zeller
// and Hildebrandt, 2002). That can get stuck, because leaving out anything moves what follows. So from the second round on
// each case is also tried in other schedules. Two more passes look for a way out: one lets a fault last until the failure,
// so that those which only delay its effect can go, and one draws smaller plans at random. Most of those keep a
// beginning of the run, and try a shorter way on from there. A long chain needs many such trials, so its idle time is
// cut out first.
//
// Leaving things out can't help if a partition of many nodes only holds up one request, or if a hundred operations only
// provide the timing of a race. So a case that stays large is narrowed: a stall, a reset or a kill at one call takes
// their place. The calls are those that the failing run points to, and the faults those that the test's storms allow.
//
// A pass stays in the list only if it raises the score of test/finding/minimize, or TestKnownMinimumIsReached of
// package sim needs it.
//
// # Budget
//
// A pass that stops gaining hands over to the next after a part of the budget, and goes on in the next round. Once the case
// is small enough to read, only another part is spent on it. The budget is counted and not timed, and what was run ahead of
// the first case that fails is neither counted nor used. So the result is the same on any number of cores.
//
// # Trials and full runs
//
// Most runs are trials, which may give up a wait too soon, and can't tell apart two bugs that fail one check. So a full run
// confirms the best case whenever a pass has taken away faults, and after each round. If it does not, the search goes back
// to the last case that holds, and confirms each further step.
package shrink
