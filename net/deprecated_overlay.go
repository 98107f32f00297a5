package simnet

import (
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/kernel/turn"
)

// An Overlay is a set of faults of a network that may overlap and end in any order.
//
// Deprecated: The methods of [Network] do the same.
type Overlay struct {
	n *Network

	mu     turn.Lock
	parts  []*overlayPart // in the order in which they began
	spared []string
}

// An overlayPart is what one fault of an overlay does to one direction.
type overlayPart struct {
	where Direction
	begin func([]Direction) (end func(), err error)
	end   func() // nil while the direction is spared
}

// NewOverlay returns an overlay without faults.
//
// Deprecated: The methods of [Network] do the same.
func NewOverlay(n *Network) *Overlay { return &Overlay{n: n} }

// Cut is [Network.Cut].
func (o *Overlay) Cut(ways []Direction) (end func(), err error) { return o.begin(ways, o.n.Cut) }

// Clog is [Network.Clog].
func (o *Overlay) Clog(ways []Direction) (end func(), err error) { return o.begin(ways, o.n.Clog) }

// Slow is [Network.Slow], but a factor above a million counts as a million.
func (o *Overlay) Slow(ways []Direction, factor float64) (end func(), err error) {
	return o.begin(ways, func(d []Direction) (func(), error) { return o.n.Slow(d, min(factor, maxFactor)) })
}

// Change is [Network.Change].
func (o *Overlay) Change(ways []Direction, change func(*Link)) (end func(), err error) {
	return o.begin(ways, func(d []Direction) (func(), error) { return o.n.Change(d, change) })
}

// Heal ends the overlay's faults. Other faults of the network stay.
func (o *Overlay) Heal() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.remove(slices.Clone(o.parts))
	o.spared = nil
}

// Spare keeps the overlay's faults away from the links between the given hosts, until Heal or the
// next call.
func (o *Overlay) Spare(names []string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.spared = slices.Clone(names)
	for _, p := range o.parts {
		o.apply(p) // it fails only if the fault was spared from its beginning; then it has no effect
	}
}

func (o *Overlay) begin(ways []Direction, begin func([]Direction) (func(), error)) (end func(), err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	var parts []*overlayPart
	for _, d := range ways {
		p := &overlayPart{where: d, begin: begin}
		if err := o.apply(p); err != nil {
			o.remove(parts)
			return nil, fmt.Errorf("%s->%s: %w", d.From, d.To, err)
		}
		parts = append(parts, p)
	}
	o.parts = append(o.parts, parts...)
	return func() {
		o.mu.Lock()
		defer o.mu.Unlock()
		o.remove(parts)
	}, nil
}

// apply begins a part unless it is spared, and ends it if it is.
func (o *Overlay) apply(p *overlayPart) (err error) {
	if slices.Contains(o.spared, p.where.From) && slices.Contains(o.spared, p.where.To) {
		p.stop()
	} else if p.end == nil {
		p.end, err = p.begin([]Direction{p.where})
	}
	return err
}

func (o *Overlay) remove(parts []*overlayPart) {
	gone := make(map[*overlayPart]bool)
	for _, p := range parts {
		p.stop()
		gone[p] = true
	}
	o.parts = slices.DeleteFunc(o.parts, func(p *overlayPart) bool { return gone[p] })
}

func (p *overlayPart) stop() {
	if p.end != nil {
		p.end()
		p.end = nil
	}
}
