// Package story shows how a world came to fail. The report of a failure, its JSON and its picture all show the same
// story.
//
// A deterministic simulator need not guess which events matter, because it can run the same world without its last
// fault or preemption, and subtract. Package action reads both recordings, and this package asks four questions:
//
//   - What has the fault changed? The file differences.go counts the actions of both runs by who does what, where, and
//     with which outcome. The files branches.go and errors.go add the code that only this run takes after the fork,
//     where the two part. The file order.go finds a write that has overtaken another, and skipped.go an item
//     that is left out.
//   - Which goroutines race? Package interleave has the answer, and race.go decides whether to show it.
//   - Which data is wrong, and who wrote it? Package datadiff compares what the runs have stored, which also tells
//     data.go which nodes are bystanders. Package writers goes back from the check's last read, and fields.go from a
//     branch to the statement that changed the field it tests. If the failure is about a value, the path of that
//     value is the timeline.
//   - What is a stuck worker doing instead of its work? The file stuck.go finds out, with package hang.
//
// If the failure needs several faults, each has a twin of its own, and chain.go says what it has changed.
//
// A finding of workload.Serial has a story of its own (serial.go), since it is known which data matters.
//
// A sentence states only what the recordings show. It neither acquits the program nor prescribes a
// fix, and it has a test with a similar run in which it must not appear.
//
// No event has a weight. Where there is too little room, the first and the last differences are kept.
// Before you add a rule, show with test/finding/sight that many failures need it.
package story
