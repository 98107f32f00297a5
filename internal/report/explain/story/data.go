package story

// This file starts from the stored data that differs from the twin's, and shows the statements that have written it.

import (
	"slices"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/datadiff"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
)

// The room for rows and keys, and for the statements of each.
const mostData, mostWritesOfRow = 2, 2

// dataEvents fills in the sentences on the data that differs, and returns its statements. With that it is also known
// which nodes are involved.
func (t *builder) dataEvents(s *Story, workers []stuckWorker) (events []Event) {
	var nodes []string
	for _, d := range t.dataDifferences(workers != nil) {
		s.Data = append(s.Data, d.Sentence)
		for _, statement := range slices.Concat(d.Here, d.There) {
			nodes = append(nodes, statement.From, statement.To)
		}
		for _, write := range notableWrites(d.Here) {
			if s.Followed != nil && !isUnconfirmed(write) && !d.Named {
				continue // the path of the value needs the room
			}
			if query := queryBefore(write); query != nil && s.Followed == nil {
				events = append(events, t.eventOf(query.Action))
			}
			events = append(events, t.describeWrite(write))
		}
		if lacking := lackingWrite(d); lacking != nil && s.Followed == nil {
			events = append(events, t.lackingEvent(lacking))
		}
	}
	for _, w := range workers {
		nodes = append(nodes, w.node, w.peer)
	}
	t.involve(nodes)
	return events
}

// dataDifferences returns those that a report has room for. If the failure names some data, then other data counts only
// if the same statement has written it. Another schedule changes much by chance, so there nothing else counts at all.
func (t *builder) dataDifferences(isStuck bool) []datadiff.Difference {
	if t.twin == nil || t.Run.Changes == nil {
		return nil
	}
	all := datadiff.Between(flow.Read(t.History), flow.Read(t.twin), t.fork, t.failed.At)
	named := flow.Filter(all, func(d datadiff.Difference) bool { return d.Named })
	switch {
	case isStuck && t.neededFault() >= 0: // a job that waits in line, and work that is not done, are only results
		all = flow.Filter(all, func(d datadiff.Difference) bool {
			return !d.Named && !d.Absent || slices.ContainsFunc(d.Here, isUnconfirmed)
		})
		all = preferring(all, func(d datadiff.Difference) bool { return slices.ContainsFunc(d.Here, isUnconfirmed) })
	case named != nil || t.neededFault() < 0:
		isOfNamed := func(write *flow.Item) bool { return named != nil && slices.Contains(named[0].Here, write) }
		all = flow.Filter(all, func(d datadiff.Difference) bool {
			return d.Named || slices.ContainsFunc(d.Here, isOfNamed)
		})
	default: // much later, data also differs because the fault has cost the workload some time
		all = flow.Filter(all, func(d datadiff.Difference) bool { return !d.Absent || d.Since-all[0].Since < slow })
	}
	return all[:min(len(all), mostData)]
}

// notableWrites returns the first write whose sender has never learnt of it, and otherwise the last few.
func notableWrites(all []*flow.Item) []*flow.Item {
	if i := slices.IndexFunc(all, isUnconfirmed); i >= 0 {
		return all[i : i+1]
	}
	return all[max(len(all)-mostWritesOfRow, 0):]
}

func isUnconfirmed(write *flow.Item) bool { return !write.Final().Confirmed() }

func (t *builder) describeWrite(write *flow.Item) Event {
	e := t.eventOf(write.Action)
	if isUnconfirmed(write) {
		e.Note = "this takes effect, but " + write.From + " never learns of that"
	}
	return e
}

// lackingEvent shows a write of the twin. This run may have sent it too, to no effect.
func (t *builder) lackingEvent(write *flow.Item) Event {
	for _, a := range t.All(action.Message) {
		if a.At == write.At && a.From == write.From && a.Text == write.Text {
			e := t.eventOf(a)
			e.Note = "this takes effect only in the run that passes"
			return e
		}
	}
	return t.inTwin(write.Action)
}

// queryBefore returns the last query of the same table in the transaction of a write, or nil.
func queryBefore(write *flow.Item) *flow.Item {
	return flow.Last(write.Transaction.Statements, func(q *flow.Item) bool {
		return q.Index < write.Index && q.OnlyReads() && q.Table() == write.Table()
	})
}

// lackingWrite returns the first write of the twin from a line that has not written the row in this run, or nil.
func lackingWrite(d datadiff.Difference) *flow.Item {
	return flow.First(d.There, func(write *flow.Item) bool {
		alike := func(o *flow.Item) bool { return o.Place == write.Place && o.Verb == write.Verb }
		return !slices.ContainsFunc(d.Here, alike)
	})
}

// involve notes that only some nodes have a part in the failure, besides those of the check and of the faults. A fault
// of many nodes does not say which of them matter. Without any nodes, it does nothing.
func (t *builder) involve(nodes []string) {
	const narrow = 2
	if nodes == nil {
		return
	}
	t.involved = map[string]bool{action.Service(t.failed.Node): true}
	for _, f := range t.All(action.Fault) {
		if len(f.Nodes) <= narrow {
			nodes = append(nodes, f.Nodes...)
		}
	}
	for _, node := range nodes {
		t.involved[action.Service(node)] = true
	}
}

// isBystander reports whether a node is known to have no part in the failure.
func (t *builder) isBystander(node string) bool {
	return t.involved != nil && !t.involved[action.Service(node)]
}

// isOfBystanders reports whether the same is true of a class of actions. What a bystander asks of a shared server is
// its own affair, but its request to an involved service may have caused the work there.
func (t *builder) isOfBystanders(d *difference) bool {
	callsService := d.first.Speaks("http") || d.first.Speaks("grpc") || d.first.Request != nil
	return t.isBystander(d.from) && (!callsService || t.isBystander(d.to))
}
