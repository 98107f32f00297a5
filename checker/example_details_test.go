package checker_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/terrella-go/terrella/checker"
)

// staleRead returns a history in which a read returns a value that has been replaced.
func staleRead() []checker.Operation[checker.Op[int], checker.OpResult[int]] {
	var h checker.History[checker.Op[int], checker.OpResult[int]]
	answer(&h, 0, checker.Op[int]{Kind: checker.Write, Value: 1}, checker.OpResult[int]{})
	answer(&h, 0, checker.Op[int]{Kind: checker.Write, Value: 2}, checker.OpResult[int]{})
	answer(&h, 0, checker.Op[int]{Kind: checker.Read}, checker.OpResult[int]{Value: 2})
	answer(&h, 1, checker.Op[int]{Kind: checker.Read}, checker.OpResult[int]{Value: 1})
	return h.Operations()
}

// The class of a violation tells where to look for the bug.
func ExampleClass() {
	why := checker.Explain(checker.Check(checker.Register(0), staleRead(), checker.Config{}))
	switch why.Class {
	case checker.ClassStale, checker.ClassFalseEmpty:
		fmt.Println("look at who answers reads")
	case checker.ClassLostWrite, checker.ClassDuplicate, checker.ClassReordered:
		fmt.Println("look at retries and recovery")
	case checker.ClassDoubleSwap, checker.ClassMutex:
		fmt.Println("look for two leaders")
	case checker.ClassPhantom, checker.ClassFuture, checker.ClassImpossible:
		fmt.Println("look at how the history was recorded")
	}
	fmt.Println("still", why.Meets)
	// Output:
	// look at who answers reads
	// still sequentially consistent
}

// The edges of an explanation can be drawn as a graph.
func ExampleEdge() {
	why := checker.Explain(checker.Check(checker.Register(0), staleRead(), checker.Config{}))
	style := map[checker.EdgeKind]string{
		checker.EdgeBefore: "solid", checker.EdgeSession: "solid",
		checker.EdgeSameValue: "dotted", checker.EdgeReadsFrom: "dotted",
		checker.EdgeObserves: "dashed",
	}
	for _, o := range why.Ops {
		fmt.Printf("%d [label=%q]\n", o.ID, o.Text)
	}
	for _, e := range why.Edges {
		fmt.Printf("%d -> %d [style=%s]\n", e.From, e.To, style[e.Kind])
	}
	for _, c := range why.Candidates {
		fmt.Printf("// %d: %s\n", c.ID, c.Why)
	}
	// Output:
	// 0 [label="write(1)"]
	// 1 [label="write(2)"]
	// 3 [label="read() -> 1"]
	// 0 -> 1 [style=solid]
	// 1 -> 3 [style=solid]
	// 3 -> 0 [style=dotted]
	// // 3: it would have been read() -> 2
}

func ExampleExplanation_JSON() {
	why := checker.Explain(checker.Check(checker.Register(0), staleRead(), checker.Config{}))
	text, err := why.JSON()
	var report struct{ Verdict, Class string }
	fmt.Println(errors.Join(err, json.Unmarshal(text, &report)), report)
	// Output:
	// <nil> {Illegal stale read}
}

// A test can make sure that its workload stays cheap to check.
func ExampleResult_Algorithms() {
	for _, use := range []checker.Algorithm{"", checker.ByPorcupine} {
		r := checker.Check(checker.Register(0), staleRead(), checker.Config{Use: use})
		for _, a := range r.Algorithms() {
			switch a {
			case checker.ByZones, checker.ByDecrease, checker.BySums, checker.ByDistinct, checker.ByHint:
				fmt.Println(a, "is cheap for", r.Parts[0].Operations, "operations")
			case checker.BySearch, checker.ByPorcupine, checker.ByPrograms:
				fmt.Println(a, "may take exponential time")
			}
		}
	}
	// Output:
	// zones is cheap for 4 operations
	// porcupine's search may take exponential time
}

func ExampleHistoryError() {
	_, err := checker.ReadJSON[int, int](strings.NewReader("\n" + `{"id":4,"in":1}`))
	if bad := (*checker.HistoryError)(nil); errors.As(err, &bad) {
		fmt.Println(bad.Line, bad.Op, bad.Problem)
	}
	// Output:
	// 2 4 it has no client
}

func ExampleWriteTimeline() {
	ops := []checker.TimelineOp{
		{Client: 0, Text: "write(1)", Call: 1, Return: 4},
		{Client: 1, Text: "read() = 1", Call: 2, Return: 3},
	}
	var page strings.Builder // in a program, a file for a browser
	err := checker.WriteTimeline(&page, ops, []int{0, 1})
	fmt.Println(err, strings.Contains(page.String(), "read() = 1"))
	// Output:
	// <nil> true
}
