package faults

import (
	"slices"
	"time"
)

// Weaker returns faults that do less than f, for shrinking: with fewer victims, of a weaker kind,
// with a smaller amount, and without parameters.
func (f *Fault) Weaker() []Fault {
	k := f.Spec()
	out := f.fewerVictims()
	for w := k.Weaker; w != ""; w = byName[w].Weaker {
		o := f.Clone()
		o.Kind = w
		o.Params = slices.DeleteFunc(o.Params, func(p Param) bool { return p == losesAll })
		if o.Validate() == nil {
			out = append(out, o)
		}
	}
	out = append(out, f.smallerAmounts()...)
	switch {
	case k.Setting:
		out = append(out, milder(f)...)
	case slices.Contains(f.Params, losesAll): // without it, the failure would depend on luck
	case len(f.Params) > 0 && k.Amount.Unit != Version:
		w := f.Clone()
		w.Params = nil
		out = append(out, w)
	}
	return out
}

func (f *Fault) fewerVictims() (out []Fault) {
	for g := range f.Groups {
		for v := range f.Groups[g] {
			w := f.Clone()
			w.Groups[g] = slices.Delete(w.Groups[g], v, v+1)
			if len(w.Groups[g]) == 0 {
				w.Groups = slices.Delete(w.Groups, g, g+1)
			}
			same := len(w.Groups) == len(f.Groups) // else "a -> b" would become "a", which is more
			if w.Validate() == nil && (same || f.Spec().Victims == Groups) {
				out = append(out, w)
			}
		}
	}
	return out
}

func (f *Fault) smallerAmounts() (out []Fault) {
	least := int64(0)
	switch f.Spec().Amount.Unit {
	case None, Version, Bytes, Packet: // of a bandwidth, less is more
		return nil
	case Factor:
		least = 2
	}
	for _, by := range []int64{8, 2} {
		w := f.Clone()
		w.Amount = f.Amount / by
		if f.Spec().Amount.Unit == Span {
			w.Amount = int64(time.Duration(w.Amount).Round(time.Millisecond))
		}
		if w.Amount != 0 && w.Amount != f.Amount && (w.Amount >= least || w.Amount < 0) {
			out = append(out, w)
		}
	}
	return out
}
