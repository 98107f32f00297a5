// Package follow tells where a value went in a recorded run, as a [Trail] that reports can print.
//
// [Value] follows a value that the user names, and [Failure] follows the value that a failure is about. [FateOf] sums
// up the same for the minimizer, and [NewIndex] lets the HTML report list the path of any value.
//
// This package only chooses and words the steps. Its neighbours do the analysis, each building on those before it:
//
//   - flow links requests, responses and transactions, and knows what they mean in each protocol.
//   - changes ties the changes in the logs of databases to their statements.
//   - paths finds the items that carried a value and similar values, under all their names.
//   - detect compares those paths, and says whether the value was lost, duplicated or overwritten.
package follow
