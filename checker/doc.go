// Package checker judges histories: records of what many clients asked of a system at the same
// time, and what they were answered. It says whether the answers fit a simple sequential object,
// and if not, why not.
//
//	var h checker.History[checker.Op[int], checker.OpResult[int]]
//	// in each client:
//	h.Do(client, op, func() (checker.OpResult[int], error) { return db.Do(ctx, op) })
//	// at the end:
//	checker.Linearizable(t, checker.KeyValue[int](), &h)
//
// It needs no simulator. Histories may come from a world, from a test with real goroutines, or from
// a file ([ReadJSON], [ReadJepsen]).
//
// # Terms
//
// An operation has a call and a return. Operations that overlap are concurrent. The outcome of an
// operation is ok (it returned an answer), failed (it did nothing and never will) or unknown (it
// may take effect at any time after its call, or never). If you record a time-out as a failure, a
// correct system looks wrong. If you record a refusal as unknown, checks get slower. See [Failed].
//
// A [Model] is a sequential specification. A history is linearizable if each operation can be given
// one moment between its call and its return such that the model gives the same answers in the
// order of these moments.
//
// # Models
//
// These models are ready: [Register], [KeyValue], [Counter], [Set], [GrowingSet], [Multiset],
// [Queue], [Stack], [PriorityQueue], [Log], [Bank], [Lock], [FencedLock], [Lease] and [UniqueIDs].
// [Sequential] makes one from a function.
//
// # How it decides
//
// The general problem is NP-complete. Registers and queues whose values are all different, and
// sets, are decided in O(n log n): a million operations take about half a second. So write unique
// values where you can. Logs and sets that only grow are quick too. Counters take a search from read to read,
// which many clients hardly slow down if they add few different amounts.
//
// Stacks and priority queues with unique values rarely need a search, and unique IDs never do. A put that a
// client repeats after a timeout does little harm. A wrong total of a bank is found without a search.
//
// Everything else takes a search of the orders. Its work is bounded by a number of steps and bytes
// ([Config]), never by time, so a verdict is the same on every machine. If the bounds do not
// suffice, the verdict is [Unknown]; [Result.Require] says what that means for a test.
//
// Each operation of unknown outcome can double the number of orders. So if the search of such a history takes
// long, two others join it. One tries only the likely orders, and the other looks for an answer that
// no choice of these operations explains. They work with any model. The first usually copes with
// hundreds of timeouts. The second has to try each state that the timeouts can lead to, and manages about
// 100,000 states. If both fail, the result names the first operation that no order found so far explains.
//
// Every [Ok] rests on an order of operations that the model has replayed. Every [Illegal] comes
// with an [Explanation]: a few operations that contradict each other, and the kind of violation,
// such as "stale read" or "lost write". A history that is malformed, or a file that holds no
// operation, is never [Ok].
//
// # Compared with porcupine
//
// [CheckOperations] takes the models and histories of github.com/anishathalye/porcupine. Porcupine
// remembers each configuration that it enters, with a bit for each operation of the history. The
// search here remembers those that failed, with a bit for each operation that is open.
// BenchmarkAgainstPorcupine runs both on the same histories; ratios below 1 are in favour of this
// package:
//
//	history                                        time          memory allocated
//	register, 10 clients × 1,000, legal            1.04          0.29
//	register, 10 clients × 1,000, late stale read  0.41          0.27
//	register, 10 clients × 10,000, the same        0.49          0.05
//	register, 3 clients × 100,000, legal           0.08          0.03
//	compare-and-set and set, 1,000, legal          0.47, 0.46    0.37, 0.37
//	queue, stack and priority queue, 40            0.38 to 0.76  0.54 to 0.63
//	porcupine's published etcd histories           0.59          0.34
//	porcupine's published key-value histories      0.66          0.74
//
// # Weaker levels
//
// [CheckLevel] judges sequential and causal consistency, and the session guarantees. [Strongest]
// finds the strongest of these levels that a history meets. [WithinVersions] and [WithinTime] allow
// reads to be stale within a bound.
//
// # Transactions
//
// [CheckTransactions] judges transactions on registers and lists, from read uncommitted to strict
// serializable. Package txn has the details.
//
// # What it does not do
//
// It does not generate operations or run them. It sees only what clients saw: a bug that leaves no
// trace in their answers leaves none in the verdict. It does not judge liveness.
package checker

// How the package is built
//
// The file job.go splits a history by key, and gives each part a small budget first, because one
// illegal part settles the verdict. For each part, route.go picks the cheapest algorithm that
// applies. Registers (zones.go), queues and other familiar objects have fast ones, and everything
// else goes to the general search in search.go. With operations of unknown outcome, it takes turns
// (turns.go) with the two searches in frontier*.go. The files levels*.go judge the weaker levels of
// consistency.
//
// For an illegal history, shrink.go removes operations in ways that would keep a legal history legal,
// and explain.go describes what is left.
//
// No algorithm is trusted when it says that a history is linearizable. It has to produce an order,
// which verify.go replays on the model. If a fast algorithm's order fails, the search takes over. A
// verdict of Illegal has no such proof, so a new algorithm must join the tests in agree*_test.go,
// which compare it with a search over all orders of small random histories.
