// Package follow finds where a value went in a recorded run: each message, file and log line that carried it. It
// compares that path with the paths of similar values, and says where they part. Without clear evidence it lists
// the path and claims nothing.
//
// # Carriers and hops
//
// A run is read as carriers, which are messages, undecoded packets, writes and log lines (record.go).
// Carriers with the same sender, receiver and operation form a hop. A [Finding] says at which hop the
// value's path differs from those of the other values of the same shape. A failure may state as data
// that the value is lost or doubled (trace.Problem), which rules out the other finding. What messages
// mean in each protocol is in meaning.go.
//
// The HTML report gets the same path, and an index of all carriers for its search box (index.go).
//
// # Names
//
// A value changes its name on the way, as when an order gets the id of its row. The file tokens.go
// splits carriers into parts that are about one thing, such as rows, and sorts their ids and numbers
// into columns by hop, field and label. The file names.go takes a column as names if its tokens and
// the values beside them belong together one to one, and repeats that until it finds no more.
//
// Numbers are ambiguous, so they spread to another column only if its label agrees, or if its senders
// had got these numbers beside the same values. All this is done for the similar values too, so that
// their paths stay comparable.
//
// # Logs of databases
//
// Messages don't show what a database does with a statement, so a recorded run also has each
// database's own log of changes. The packages of the servers read it from a copy of the node's disk,
// by logical decoding for PostgreSQL and from the append-only file for Redis. The file changes.go
// ties each commit to the request that was at the server at that time. Then rows.go picks the rows of
// a value, and altered.go compares their changes with those of similar rows.
package follow
