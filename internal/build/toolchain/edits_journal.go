package toolchain

// journalEdits let a recorded world note what happens to channels and condition variables; see
// inserts/runtime/sim_journal.go. They come after the edits that add the scheduling points, since a
// note has to say what the operation finds when it goes on.
func journalEdits() []edit {
	const channels, selects, conditions = "runtime/chan.go", "runtime/select.go", "runtime/sema.go"
	noting := func(call string) string { return "if simNoting != 0 { " + call + " }" }
	return []edit{
		{file: channels, decl: "chansend", op: atEntry, text: noting("simNoteChannel(c, simNoteSend, block)")},
		{file: channels, decl: "chanrecv", op: atEntry, text: noting("simNoteChannel(c, simNoteReceive, block)")},
		{file: channels, decl: "closechan", op: atEntry, text: noting("simNoteChannel(c, simNoteClose, true)")},

		{file: selects, decl: "selectgo", op: after, anchor: "lockorder = lockorder[:norder]",
			text: "; " + noting("simNoteSelect(scases, nsends, block)")},
		{file: selects, decl: "selectgo", op: before, anchor: "return casi, recvOK",
			text: noting("simNoteCase(scases, casi, nsends, 0)") + "; "},
		{file: selects, decl: "selectgo", op: before, anchor: `panic(plainError("send on closed channel"))`,
			text: noting("simNoteChannel(c, simNoteSend, true)") + "; "},

		{file: conditions, decl: "notifyListAdd", op: atEntry,
			text: noting("simNoteUse(simNoteAwait, 0, uintptr(unsafe.Pointer(l)))")},
		{file: conditions, decl: "notifyListNotifyAll", op: atEntry, text: noting("simNoteCond(l)")},
		{file: conditions, decl: "notifyListNotifyOne", op: atEntry, text: noting("simNoteCond(l)")},
	}
}
