package checker_test

import (
	"fmt"
	"time"

	"github.com/terrella-go/terrella/checker"
)

// A client sees an answer, but not its question.
func ExampleCheckLevel() {
	type op = checker.Op[string]
	type result = checker.OpResult[string]
	var h checker.History[op, result]
	answer(&h, 0, op{Kind: checker.Write, Key: "question", Value: "why?"}, result{})
	answer(&h, 1, op{Kind: checker.Read, Key: "question"}, result{Value: "why?", OK: true})
	answer(&h, 1, op{Kind: checker.Write, Key: "answer", Value: "because"}, result{})
	answer(&h, 2, op{Kind: checker.Read, Key: "answer"}, result{Value: "because", OK: true})
	answer(&h, 2, op{Kind: checker.Read, Key: "question"}, result{})
	check := func(level checker.Level) checker.Result {
		return checker.CheckLevel(level, checker.KeyValue[string](), h.Operations(), checker.Config{})
	}
	for _, level := range []checker.Level{checker.LinearizableLevel, checker.SequentialLevel,
		checker.PerKeyLevel, checker.SessionLevel, checker.MonotonicReads, checker.MonotonicWrites,
		checker.ReadYourWrites} {
		fmt.Printf("%s: %s\n", level, check(level).Verdict)
	}
	fmt.Println(check(checker.CausalLevel))
	// Output:
	// linearizable: Illegal
	// sequentially consistent: Illegal
	// sequentially consistent for each key: Ok
	// consistent in each session: Ok
	// monotonic reads: Ok
	// monotonic writes: Ok
	// read your writes: Ok
	// not causally consistent: stale read: read(question) -> absent: it missed write(question, why?)
	//
	// 5 of 5 operations on the key-value store contradict each other:
	//   [1, 2]             client 0   #0      write(question, why?)
	//   [3, 4]             client 1   #1      read(question) -> why?
	//   [5, 6]             client 1   #2      write(answer, because)
	//   [7, 8]             client 2   #3      read(answer) -> because
	//   [9, 10]            client 2   #4      read(question) -> absent
	// because
	//   #0 write(question, why?) was read by #1 read(question) -> why?
	//   #1 read(question) -> why? came earlier in the session of #2 write(answer, because)
	//   #2 write(answer, because) was read by #3 read(answer) -> because
	//   #3 read(answer) -> because came earlier in the session of #4 read(question) -> absent
	//   #4 read(question) -> absent did not observe #0 write(question, why?)
}

// A follower that lags is still sequentially consistent. One that invents a value meets no level.
func ExampleStrongest() {
	for _, read := range []int{1, 0, 9} {
		var h checker.History[checker.Op[int], checker.OpResult[int]]
		answer(&h, 0, checker.Op[int]{Kind: checker.Write, Value: 1}, checker.OpResult[int]{})
		answer(&h, 1, checker.Op[int]{Kind: checker.Read}, checker.OpResult[int]{Value: read})
		s := checker.Strongest(checker.Register(0), h.Operations(), checker.Config{})
		fmt.Printf("%s (%v)\n", s, s.Level != checker.NoLevel)
	}
	// Output:
	// linearizable (true)
	// sequentially consistent (true)
	// none of the levels (false)
}

// A read returns the value before the last.
func ExampleWithinVersions() {
	var h checker.History[checker.Op[int], checker.OpResult[int]]
	answer(&h, 0, checker.Op[int]{Kind: checker.Write, Value: 1}, checker.OpResult[int]{})
	answer(&h, 0, checker.Op[int]{Kind: checker.Write, Value: 2}, checker.OpResult[int]{})
	answer(&h, 1, checker.Op[int]{Kind: checker.Read}, checker.OpResult[int]{Value: 1})
	for k := 1; k <= 2; k++ {
		m, err := checker.WithinVersions(checker.Register(0), k)
		if err != nil {
			fmt.Println(err)
			return
		}
		fmt.Println(k, checker.Check(m, h.Operations(), checker.Config{}).Verdict)
	}
	// Output:
	// 1 Illegal
	// 2 Ok
}

// A read misses a write that returned three seconds before. In a world, a History records the times.
func ExampleWithinTime() {
	at := func(second uint64) checker.Stamp {
		return checker.Stamp{Order: second, At: time.Duration(second) * time.Second}
	}
	ops := []checker.Operation[checker.Op[int], checker.OpResult[int]]{
		{ID: 0, In: checker.Op[int]{Kind: checker.Write, Value: 1}, Call: at(1), Return: at(2)},
		{ID: 1, In: checker.Op[int]{Kind: checker.Read}, Call: at(5), Return: at(6)},
	}
	m := checker.Register(0)
	for _, d := range []time.Duration{2 * time.Second, 3 * time.Second} {
		fmt.Println(d, checker.Check(m, checker.WithinTime(m, ops, d), checker.Config{}).Verdict)
	}
	// Output:
	// 2s Illegal
	// 3s Ok
}
