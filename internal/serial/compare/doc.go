// Package compare finds the differences between two states of a system, apart from what may differ
// in any two runs.
//
// A [Model] learns what may differ from fault-free runs of the same requests, and knows no name of a
// column. It gives each column the strictest of four rules on which those runs agree:
//
//   - The values have to be equal.
//   - They have to be equal apart from their times and generated ids, as in "invoices/….pdf".
//   - Any value will do, but NULL is not a value.
//   - The column is left out.
//
// Ids are matched up instead of masked. Once the rows of two states agree, each id has to lead from
// the same row to the same row in both (links.go).
//
// BenchmarkTenTimesTheRows measures how time and memory grow with the number of rows.
package compare
