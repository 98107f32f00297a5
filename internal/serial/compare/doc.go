// Package compare finds the differences between the changes that two runs have made to a system, apart from what
// may differ in any two runs.
//
// A [Model] learns what may differ from fault-free runs of the same requests, and knows no name of
// a column. One of those runs has twins, which differ from it only in their random bytes or in
// their clocks. What a twin changes is an id or a time (causes.go), even if it is a part of a name
// (keys.go). Each cell gets the strictest of these rules on which all runs agree:
//
//   - The values have to be equal.
//   - They have to be equal apart from their times and ids, as in "invoices/….pdf".
//   - A number has to change by the same amount.
//   - A text has to have the same words, in any order.
//   - Only the words that all values have in the same places have to be there, which may be none. NULL is not a value.
//   - The cell is left out.
//
// The first two rules hold for whole columns. The others hold only for the kind of row in which a
// column has varied, so a random value in one row hides nothing in another (learn.go). The last two
// could hide a race, so the model lists each such [Place]. The elements of nested JSON count as
// rows of their own (lists.go). The order of a GET request's result is left to the caller (results.go).
//
// A comparison has three passes. The first matches the masked rows (diff.go). The second looks
// behind the masks: a time may differ only by what the delays of a run explain, and a value that
// the wanted run has replaced must have been replaced (times.go, extensions.go). An element has to stay with its
// owner, and an edited list in its order (lists.go). In the third, each id has to lead from the
// same row to the same row (links.go), and a short code has to be where the references have copied
// it, even in another form (codes.go). Short-lived rows count only as the records of tokens (tokens.go).
//
// The benchmarks measure how time and memory grow with the number of changed rows, and of elements in one row.
package compare
