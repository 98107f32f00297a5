// Package paths finds the messages, writes, log lines and rows that have carried a value, under all its names. It does
// the same for similar values, so that their paths can be compared. It judges nothing.
//
// A value changes its name on the way, as when an order gets the id of its row. Such aliases are found in two steps:
//
//   - vocabulary.go splits each item into parts that are about one thing, such as rows. It sorts the ids and numbers of
//     all parts into columns, by their hop, field and label.
//   - aliases.go takes a column as aliases if its tokens and the values beside them correspond one to one. It repeats
//     that until it finds no more.
//
// Numbers are ambiguous, so they spread to another column only if its label agrees, or if its senders had received
// those numbers together with the same values.
package paths
