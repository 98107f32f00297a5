// Package faults says what a fault is. Each kind of fault is one row of a table; what storms draw,
// what a budget counts, what shrinking tries, what a report says and what docs/faults.md lists
// follow from it.
//
// A fault is written as one line of text:
//
//	crash b at 3.2s for 800ms
//	partition a | b c at 5s for 2s
//	loss a -> b 20% at 1s for 4s
//	drift c +200ppm at 0s
//	fsync-error a at 3rd sync of a after 4s for 1s
//	kill a at 2nd open of a named /state plus 80ms
//	fire before-ack at 2nd visit of b
//
// The line begins with the kind of fault and its victims. Then come the amount, if the kind has
// one, and parameters, written key=value. The fault begins at a time since the start of the world,
// or at the nth event of a kind, counted from a time on, or some time after that event. Without
// "for" it lasts until World.Heal.
//
// A victim that begins with @ is a role: which node has it is found out when the fault begins. The
// victim * is every node.
package faults
