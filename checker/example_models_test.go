package checker_test

import (
	"fmt"
	"time"

	"github.com/terrella-go/terrella/checker"
)

// answer records an operation whose answer is known in advance. A test would ask its system.
func answer[In, Out any](h *checker.History[In, Out], client int, in In, out Out) {
	h.Do(client, in, func() (Out, error) { return out, nil })
}

// summary prints the first line of the verdict on a history.
func summary[S, In, Out any](m checker.Model[S, In, Out], h *checker.History[In, Out]) {
	fmt.Println(checker.Explain(checker.Check(m, h.Operations(), checker.Config{})).Summary)
}

// A read sees one half of a transfer.
func ExampleBank() {
	bank := checker.Bank(map[string]int64{"a": 10, "b": 0})
	var h checker.History[checker.BankOp, checker.BankResult]
	answer(&h, 0, checker.BankOp{Kind: checker.Transfer, From: "a", To: "b", Amount: 3},
		checker.BankResult{OK: true})
	answer(&h, 1, checker.BankOp{Kind: checker.Read},
		checker.BankResult{Balances: map[string]int64{"a": 7, "b": 0}})
	summary(bank, &h)
	// Output:
	// impossible result on the bank: read() -> map[a:7 b:0]: its total is 7, but transfers keep the total at 10
}

// A new leader has lost the end of the log, and gives out its index again.
func ExampleLog() {
	type result = checker.LogResult[string]
	var h checker.History[checker.Op[string], result]
	answer(&h, 0, checker.Op[string]{Kind: checker.Append, Value: "x"}, result{Index: 1})
	answer(&h, 1, checker.Op[string]{Kind: checker.Read}, result{Values: []string{"x"}})
	summary(checker.Log[string](), &h)
	answer(&h, 0, checker.Op[string]{Kind: checker.Append, Value: "y"}, result{Index: 1})
	summary(checker.Log[string](), &h)
	// Output:
	// Ok: 2 operations on a log are linearizable
	// lost write on the log: append(y) -> 1: #0 was given the same index
}

// The service has lost its counter, and gives out a token again.
func ExampleFencedLock() {
	var h checker.History[checker.LockOp, checker.LockResult]
	do := func(kind checker.Kind, holder string, token uint64) {
		answer(&h, 0, checker.LockOp{Kind: kind, Holder: holder},
			checker.LockResult{OK: true, Token: token})
	}
	do(checker.Acquire, "a", 7)
	do(checker.Release, "a", 0)
	do(checker.Acquire, "b", 7)
	summary(checker.FencedLock(), &h)
	// Output:
	// broken mutual exclusion on the lock: acquire(b) -> token 7: the holder or the last token does not allow it
}

// The service forgets a renewal.
func ExampleLease() {
	var h checker.History[checker.LockOp, checker.LeaseResult]
	grant := func(kind checker.Kind, holder string, from time.Duration) {
		answer(&h, 0, checker.LockOp{Kind: kind, Holder: holder},
			checker.LeaseResult{OK: true, From: from, Until: from + 10*time.Second})
	}
	grant(checker.Acquire, "a", 0)
	grant(checker.Renew, "a", 5*time.Second)
	grant(checker.Acquire, "b", 10*time.Second)
	summary(checker.Lease(), &h)
	// Output:
	// broken mutual exclusion on the lease: acquire(b) -> from 10s until 20s: the grants before it do not allow it
}

func ExampleUniqueIDs() {
	var h checker.History[checker.Op[int], checker.OpResult[int]]
	for client, id := range []int{8, 3, 8} {
		answer(&h, client, checker.Op[int]{Kind: checker.NewID}, checker.OpResult[int]{Value: id})
	}
	summary(checker.UniqueIDs[int](), &h)
	// Output:
	// duplicate delivery on key 8 of the unique ids: new id() -> 8: the same ID was given out twice
}

// The same history is right for a stack, and wrong for a priority queue.
func ExamplePriorityQueue() {
	type op = checker.Op[string]
	type result = checker.OpResult[string]
	var h checker.History[op, result]
	answer(&h, 0, op{Kind: checker.Put, Value: "alarm", Priority: 1}, result{})
	answer(&h, 0, op{Kind: checker.Put, Value: "report", Priority: 5}, result{})
	answer(&h, 1, op{Kind: checker.Take}, result{Value: "report", OK: true})
	summary(checker.Stack[string](), &h)
	summary(checker.PriorityQueue[string](), &h)
	// Output:
	// Ok: 3 operations on a stack are linearizable
	// wrong order on the priority queue: take() -> report: a more urgent value was present throughout
}

func ExampleMultiset() {
	var h checker.History[checker.Op[int], checker.OpResult[int]]
	for _, kind := range []checker.Kind{checker.Add, checker.Add, checker.Remove, checker.Contains} {
		answer(&h, 0, checker.Op[int]{Kind: kind, Value: 4}, checker.OpResult[int]{OK: true})
	}
	summary(checker.Multiset[int](), &h)
	// Output:
	// Ok: 4 operations on a multiset are linearizable
}

// A model of your own can build on a ready one. This queue holds two values at most.
func ExampleList_Values() {
	type op = checker.Op[int]
	type result = checker.OpResult[int]
	queue := checker.Queue[int]()
	bounded := queue
	bounded.Step = func(s checker.List[int], in op, out *result) (checker.List[int], bool) {
		next, ok := queue.Step(s, in, out)
		return next, ok && len(next.Values()) <= 2
	}
	var h checker.History[op, result]
	for v := range 3 {
		answer(&h, 0, op{Kind: checker.Put, Value: v}, result{})
	}
	summary(bounded, &h)
	// Output:
	// impossible result on the queue: put(2): no order of the operations gives this result
}
