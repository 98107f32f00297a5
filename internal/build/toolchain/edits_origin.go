package toolchain

// originEdits let goroutines pass on which call of the user's code they are working for; see
// inserts/runtime/sim_origin.go.
func originEdits() []edit {
	const (
		channels, selects = "runtime/chan.go", "runtime/select.go"

		offer    = "if simOn != 0 { simOfferOrigin() }"
		enqueued = "; if simOn != 0 { simEnqueued(c, getg()) }"
		dequeued = "; if simOn != 0 { simTakeOrigin(getg(), c.simHandover) }"
	)
	return []edit{
		{file: channels, decl: "hchan", op: addField, text: "simHandover simHandover"},
		{file: "runtime/proc.go", decl: "newproc", op: atEntry, text: offer},

		{file: channels, decl: "chansend", op: atEntry, text: offer},
		{file: channels, decl: "chansend", op: after, anchor: "c.qcount++", text: enqueued},
		{file: channels, decl: "chanrecv", op: after, anchor: "c.qcount--", text: dequeued},
		{file: channels, decl: "send", to: 27, op: atEntry,
			text: "if simOn != 0 { simTakeOrigin(sg.g, simOfferOf(getg())) }"},
		{file: channels, decl: "send", from: 28, op: atEntry,
			text: "if simOn != 0 { simTakeOrigin(wg.g, simOfferOf(getg())) }"},
		{file: channels, decl: "recv", to: 27, op: atEntry,
			text: "if simOn != 0 { simReceivesFrom(c, sg.g) }"},
		{file: channels, decl: "recv", from: 28, op: atEntry,
			text: "if simOn != 0 { simReceivesFrom(c, wg.g) }"},

		{file: selects, decl: "selectgo", op: atEntry, text: "if simOn != 0 && nsends > 0 { simOfferOrigin() }"},
		{file: selects, decl: "selectgo", op: after, anchor: "c.qcount++", text: enqueued},
		{file: selects, decl: "selectgo", op: after, anchor: "c.qcount--", text: dequeued},

		{file: "runtime/sema.go", decl: "readyWithTime", to: 27, op: atEntry,
			text: "if simOn != 0 { simSignals(s.g) }"},
		{file: "runtime/sema.go", decl: "readyWithTime", from: 28, op: atEntry,
			text: "if simOn != 0 { simSignals(wg.g) }"},
	}
}
