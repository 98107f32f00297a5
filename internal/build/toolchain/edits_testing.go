package toolchain

// testingEdits has goroutines of a world that call methods of a testing.T act on the world's own T,
// also if the T that they have is that of the test outside. What inserted names do is written in
// inserts/testing.
func testingEdits() []edit {
	const (
		file = "testing/testing.go"
		// quiet has the rest of a function leave no mark in the schedule of a world: what a test logs,
		// or asks about itself, decides nothing.
		quiet = "defer runtime_simMarked(runtime_simUnmarked(0))"
		here  = "c = c.simHere()"
		hereT = "t = t.simHereT()"
		// A goroutine of a node finds folders on the node's disk.
		onNode = "if c.sim != nil && !c.sim.own && runtime_simHosted() { return c.simNodeDir() }"
	)
	edits := []edit{
		{file: file, decl: "common", op: addField, text: "sim *simTest"},
		{file: file, decl: "(*T).Run", op: after, anchor: "t.setOutputWriter()", text: "; t.sim = t.parent.sim"},
		{file: file, decl: "testingSynctestTest", op: before, anchor: "go tRunner(t2, f)", text: "t2.sim = t.sim; "},
		{file: file, decl: "(*T).Parallel", op: atEntry, text: "if t = t.simHereT(); t.sim != nil && t.parent == nil { return }"},

		{file: file, decl: "(*common).log", op: atEntry, text: quiet + "; defer c.simSaid()"},
		{file: file, decl: "(*common).setRan", op: atEntry, text: quiet},
		{file: file, decl: "(*common).flushPartial", op: atEntry, text: quiet},
		{file: file, decl: "(*outputWriter).Write", op: atEntry, text: "o = o.simHere(); " + quiet},
		{file: "testing/match.go", decl: "(*matcher).fullName", op: atEntry, text: quiet},

		// Failures, panics and skips are the world's to report, and races those of the test outside.
		{file: file, decl: "(*common).Error", op: replace, anchor: "fmt.Sprintln(args...)", text: "c.simFails(fmt.Sprintln(args...))"},
		{file: file, decl: "(*common).Errorf", op: replace, anchor: "fmt.Sprintf(format, args...)", text: "c.simFails(fmt.Sprintf(format, args...))"},
		{file: file, decl: "(*common).Fatal", op: replace, anchor: "fmt.Sprintln(args...)", text: "c.simFails(fmt.Sprintln(args...))"},
		{file: file, decl: "(*common).Fatalf", op: replace, anchor: "fmt.Sprintf(format, args...)", text: "c.simFails(fmt.Sprintf(format, args...))"},
		{file: file, decl: "(*common).Fail", op: atEntry, text: here + "; " + quiet + `; c.simFails("")`},
		{file: file, decl: "(*common).FailNow", op: after, anchor: "c.Fail()", text: "; c.simEnds()"},
		{file: file, decl: "(*common).SkipNow", op: before, anchor: "runtime.Goexit()", text: "c.simSkips(); "},
		{file: file, decl: "tRunner", op: before, anchor: "t.Fail()", text: "t.simPanics(err); "},
		{file: file, decl: "tRunner", op: replace, anchor: "numFailed.Add(1)", text: "if t.sim == nil { numFailed.Add(1) }"},
		{file: file, decl: "shouldFailFast", op: atEntry, text: "if runtime_simValue() != nil { return false }"},
		{file: file, decl: "(*common).checkRaces", op: atEntry, text: "if c.sim != nil { return 0 }"},
		{file: file, decl: "(*common).Failed", op: atEntry, text: here + "; if c.simFailed() { return true }; " + quiet},

		// A process of a world may run the tests of the program themselves.
		{file: file, decl: "tRunner", op: atEntry, text: "runtime_simBeginsTest()"},
		{file: file, decl: "MainStart", op: atEntry, text: "simStart(deps, tests)"},
		{file: file, decl: "runTests", op: atEntry, text: "tests = simChosen(tests)"},
		{file: file, decl: "runTests", op: before, anchor: "if Verbose() {", text: "t.sim = simProcessTest(); "},

		// A process of a world has flags of its own, which nobody has parsed.
		{file: file, decl: "Short", op: replace, anchor: "if !flag.Parsed() {", text: "if !flag.Parsed() && runtime_simValue() == nil {"},
		{file: file, decl: "Verbose", op: replace, anchor: "if !flag.Parsed() {", text: "if !flag.Parsed() && runtime_simValue() == nil {"},

		// Folders of a world are gone when it has ended, however it did.
		{file: file, decl: "(*common).TempDir", op: atEntry, text: here + "; " + onNode + "; " + quiet},
		{file: file, decl: "(*common).makeTempDir", op: before, anchor: "c.Cleanup(func() {", text: "c.simFolder(); "},
		{file: file, decl: "(*common).ArtifactDir", op: atEntry, text: here + "; " + onNode},
		{file: file, decl: "(*common).makeArtifactDir", op: replace, anchor: `os.MkdirTemp(artifactBase, "")`, text: "c.simArtifacts(artifactBase)"},
	}
	for _, method := range []string{"Attr", "Context", "Error", "Errorf", "Fatal", "Fatalf", "FailNow", "Log", "Logf",
		"Output", "Skip", "Skipf", "SkipNow"} {
		edits = append(edits, edit{file: file, decl: "(*common)." + method, op: atEntry, text: here})
	}
	edits = append(edits, edit{file: file, decl: "(*common).Cleanup", op: atEntry, text: here + "; f = c.simCleanup(f); " + quiet})
	for _, method := range []string{"Helper", "Skipped"} {
		edits = append(edits, edit{file: file, decl: "(*common)." + method, op: atEntry, text: here + "; " + quiet})
	}
	for _, method := range []string{"Run", "Setenv", "Chdir", "Deadline", "checkParallel"} {
		edits = append(edits, edit{file: file, decl: "(*T)." + method, op: atEntry, text: hereT})
	}
	return edits
}
