package paths

import (
	"slices"

	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/match"
)

// A Path is where a value went. It does not change after [Finder.Find] has returned it.
type Path struct {
	// Name is the value as a report calls it, such as "order 18".
	Name    string
	Pattern match.Pattern
	// Items are those that carried the value, in order.
	Items []*flow.Item
	// Mentions also has the items in which a bare number may stand for something else.
	Mentions []*flow.Item
	// Similar has the other values of the same shape that first appeared in the same way. Their own Mentions and
	// Similar are nil.
	Similar []*Path

	group *group
}

// Has reports whether an item, which may be nil, is on the path.
func (p *Path) Has(it *flow.Item) bool { return p.nameIn(it) != "" }

func (p *Path) nameIn(it *flow.Item) string { return p.group.names[visit{p.Pattern.Value, it}] }

// Alias returns the other name under which an item has the value. It returns "" if the item has the value's own name.
func (p *Path) Alias(it *flow.Item) string {
	if name := p.nameIn(it); name != p.Pattern.Value {
		return name
	}
	return ""
}

// PatternIn returns the pattern that finds the value in an item, under the name that it has there.
func (p *Path) PatternIn(it *flow.Item) match.Pattern {
	if alias := p.Alias(it); alias != "" {
		return match.Pattern{Value: alias}
	}
	return p.Pattern
}

// OnlyAliases reports whether no value of this shape takes a hop under its own name.
func (p *Path) OnlyAliases(hop flow.Hop) bool { return !p.group.ownName[hop] }

// Attributed reports whether an item is on the path of any value of this shape.
func (p *Path) Attributed(it *flow.Item) bool { return p.group.attributed[it] }

// HasAliasLike reports whether the value got an alias in the same way in which a similar value got the given one.
func (p *Path) HasAliasLike(similar *Path, alias string) bool {
	return slices.ContainsFunc(p.group.pairings[similar.Pattern.Value], func(theirs *token) bool {
		sameColumn := func(ours *token) bool { return ours.column == theirs.column }
		return theirs.text == alias && slices.ContainsFunc(p.group.pairings[p.Pattern.Value], sameColumn)
	})
}

// IsReceipt reports whether an item is the response to a write of the value.
func (p *Path) IsReceipt(it *flow.Item) bool { return p.Has(it.Request) && it.Request.Writes() }

// IsBookkeeping reports whether an item is a write to the node from which its sender has fetched the value, as when a
// worker marks a job as done.
func (p *Path) IsBookkeeping(write *flow.Item) bool {
	return write.Writes() && slices.ContainsFunc(p.Items, func(it *flow.Item) bool {
		fetched := it.IsResponse && it.Index < write.Index && !p.Has(it.Request)
		return fetched && it.From == write.To && it.To == write.From
	})
}

// FirstAck returns the first acknowledgement of the value that is one of some items, or that belongs to a delivery
// among them. It returns nil if there is none.
func (p *Path) FirstAck(run *flow.Run, items []*flow.Item) *flow.Item {
	for _, it := range items {
		if it.IsAck() && it.TookEffect() {
			return it
		}
		if ack := run.AckOf(it, p.PatternIn(it)); ack != nil && it.Delivers() {
			return ack
		}
	}
	return nil
}
