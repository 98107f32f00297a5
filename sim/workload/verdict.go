package workload

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks/checkerclock"
	"github.com/terrella-go/terrella/internal/world/trace"
	"github.com/terrella-go/terrella/sim"
)

// These properties belong to several workloads.
const (
	lostWrite      = string(checker.ClassLostWrite)
	phantomValue   = string(checker.ClassPhantom)
	replicasDiffer = "replicas differ"
	noRecovery     = "no recovery"
	neverSucceeded = "never succeeded"
)

// A verdict collects the violations of a run.
type verdict struct {
	findings []*findings
	stuck    violation // the first of liveness
	failed   bool      // a violation of safety was reported
	isNew    bool      // and the test does not know it
	follows  bool      // the report follows a value, which it does only if no history was judged
}

// of returns the findings of a history.
func (v *verdict) of(history any) *findings {
	if i := slices.IndexFunc(v.findings, func(f *findings) bool { return f.history == history }); i >= 0 {
		return v.findings[i]
	}
	f := &findings{history: history}
	v.findings = append(v.findings, f)
	return f
}

// notLive notes that the system does not work after healing.
func (v *verdict) notLive(property, message string) {
	if v.stuck.property == "" {
		v.stuck = violation{property: property, message: message}
	}
}

// report fails the world for each new violation of safety, so that an accepted one does not hide the others. Once the
// test fails, the first of each property is enough. It reports whether the test fails by them.
func (v *verdict) report(w *sim.World) (failsTest bool) {
	for _, f := range v.findings {
		var told []string // properties
		excused := f.excused(w)
		for i := range f.list {
			bad := &f.list[i]
			if slices.Contains(excused, i) {
				continue
			}
			isNeedless := v.isNew && slices.Contains(told, bad.property)
			if !bad.reported && !isNeedless {
				v.tell(w, f.history, bad)
				told = append(told, bad.property)
			}
			if bad.subject().value == "" { // the next check may find more
				delete(f.noted, bad.subject())
			}
			bad.reported = true
		}
	}
	return v.isNew
}

func (v *verdict) tell(w *sim.World, history any, bad *violation) {
	v.failed = true
	if v.follows = v.follows || bad.suspects == nil; !v.follows {
		judged(history, bad.suspects)
	}
	v.isNew = control.OfWorld(w).FailProperty(bad.property, bad.message, bad.problem)
}

// close ends the verdict. A violation of liveness comes last, because a wrong answer says more than a missing one.
func (v *verdict) close(w *sim.World) {
	for i := 0; i < len(v.findings) && !v.failed; i++ {
		judged(v.findings[i].history, nil)
	}
	if v.stuck.property != "" {
		control.OfWorld(w).FailProperty(v.stuck.property, v.stuck.message, trace.Problem{})
	}
}

// judged tells the recorded run which operations of a history contradict each other.
func judged(history any, suspects []int) {
	explain := func() (_, _ []int) { return suspects, nil }
	checkerclock.Record.Judged(history, explain)
}

// A call is the input of an operation.
type call struct {
	kind, key, value string
	number           int64 // an offset or a revision
	server           string
}

// String returns the call as reports show it, such as "put(key-1, value-18) through a".
func (c call) String() string {
	args := slices.DeleteFunc([]string{c.key, c.value}, func(arg string) bool { return arg == "" })
	if c.number != 0 {
		args = append(args, fmt.Sprint(c.number))
	}
	if strings.Contains(c.kind, " /") { // a request of HTTP
		return fmt.Sprintf("%s through %s", strings.Join(append([]string{c.kind}, args...), " "), c.server)
	}
	return fmt.Sprintf("%s(%s) through %s", c.kind, strings.Join(args, ", "), c.server)
}

// when returns the time of a stamp for a message.
func when(s checker.Stamp) time.Duration { return s.At.Round(time.Millisecond) }

// writesOf returns the operations of one kind by their values.
func writesOf[Out any](ops []checker.Operation[call, Out], kind string) map[string]*checker.Operation[call, Out] {
	writes := make(map[string]*checker.Operation[call, Out])
	for i := range ops {
		if ops[i].In.kind == kind {
			writes[ops[i].In.value] = &ops[i]
		}
	}
	return writes
}

// checkWritten notes a value that was seen through a server, if no write explains it.
func checkWritten[Out any](f *findings, writes map[string]*checker.Operation[call, Out], value, server string) {
	switch write := writes[value]; {
	case write == nil:
		f.add(phantomValue, nil, "%s was seen through %s, but nobody wrote it", wrongValue(value), server)
	case write.Outcome == checker.OutcomeFailed:
		f.add(phantomValue, nil, "%s was seen through %s, but its write had failed: %s", wrongValue(value), server, write.Err)
	}
}

// inTimeOrder calls visit for each operation that succeeded, with the highest of those that had returned
// before its call. It leaves out operations whose height is 0.
func inTimeOrder[In, Out any](
	ops []checker.Operation[In, Out], height func(*checker.Operation[In, Out]) int64,
	visit func(earlier, later *checker.Operation[In, Out]),
) {
	var byCall []*checker.Operation[In, Out]
	for i := range ops {
		if ops[i].Outcome == checker.OutcomeOK && height(&ops[i]) != 0 {
			byCall = append(byCall, &ops[i])
		}
	}
	byReturn := slices.Clone(byCall)
	slices.SortFunc(byCall, func(a, b *checker.Operation[In, Out]) int {
		return cmp.Compare(a.Call.Order, b.Call.Order)
	})
	slices.SortFunc(byReturn, func(a, b *checker.Operation[In, Out]) int {
		return cmp.Compare(a.Return.Order, b.Return.Order)
	})
	var highest *checker.Operation[In, Out]
	for _, op := range byCall {
		for ; len(byReturn) > 0 && byReturn[0].Return.Order < op.Call.Order; byReturn = byReturn[1:] {
			if highest == nil || height(byReturn[0]) >= height(highest) {
				highest = byReturn[0]
			}
		}
		if highest != nil {
			visit(highest, op)
		}
	}
}

// An acknowledged is a value that final reads have to find.
type acknowledged struct {
	value string
	how   string // such as "acknowledged through a at 2.1s"
}

func acknowledgedBy(value, server string, at checker.Stamp) acknowledged {
	return acknowledged{value, fmt.Sprintf("acknowledged through %s at %v", server, when(at))}
}

// checkFinal compares the values that each server has at the end with each other, and with those wanted.
func checkFinal(f *findings, servers []string, final [][]string, wanted []acknowledged) {
	if len(final) == 0 {
		return
	}
	has := make([]map[string]bool, len(final))
	for i, values := range final {
		has[i] = make(map[string]bool, len(values))
		for _, value := range values {
			has[i][value] = true
		}
	}
	lost := slices.DeleteFunc(slices.Clone(wanted), func(a acknowledged) bool {
		return slices.ContainsFunc(has, func(values map[string]bool) bool { return values[a.value] })
	})
	for _, write := range lost {
		f.add(lostWrite, nil, "%s was %s, but no server has it after the faults ended (lost writes: %d of %d)",
			lostValue(write.value), write.how, len(lost), len(wanted))
	}
	for i, values := range final {
		for j := range final {
			for _, value := range values {
				if !has[j][value] {
					f.add(replicasDiffer, nil,
						"%s returns %s after the faults ended, but %s does not (they have %d and %d values)",
						servers[i], wrongValue(value), servers[j], len(has[i]), len(has[j]))
				}
			}
		}
	}
}

// holds reports whether a check finds nothing.
func holds(check func(*findings)) bool {
	var f findings
	check(&f)
	return len(f.list) == 0
}
