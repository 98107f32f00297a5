package suspects

import (
	"cmp"
	"slices"

	"github.com/terrella-go/terrella/internal/plan"
)

const maxSuspects = 3

// suspects returns the lines that the report names: those at which a mutant makes the failing worlds pass, while the
// passing ones still do their work.
func (e *comparison) suspects() (parts []plan.Part) {
	for _, m := range e.mended {
		p := e.part(m.place)
		p.Mended = e.says(m)
		known := slices.ContainsFunc(parts, func(o plan.Part) bool { return o.Where == p.Where })
		if len(parts) < maxSuspects && p.Code != "" && !known {
			parts = append(parts, p)
		}
	}
	return parts
}

// part returns a place as a file holds it.
func (e *comparison) part(p *place) plan.Part {
	part := plan.Part{
		Where: p.where, Code: p.text,
		Fail: [2]int{p.fails, len(e.failing) + len(e.alike)},
		Pass: [2]int{p.near + p.others, len(e.near) + len(e.passing)},
	}
	if p.where == "" {
		part.Where, part.Code = e.program.Quote(p.point)
	}
	return part
}

// share returns the part of the passing worlds that come to a place. Near ones and others weigh the same.
func (e *comparison) share(p *place) float64 {
	if len(e.near) == 0 || len(e.passing) == 0 {
		return float64(p.near+p.others) / float64(max(len(e.near)+len(e.passing), 1))
	}
	return (float64(p.near)/float64(len(e.near)) + float64(p.others)/float64(len(e.passing))) / 2
}

// suspicion orders places for mutants: the test's own module first, then those that few passing worlds come to, and
// those that run seldom.
func (e *comparison) suspicion(a, b *place) int {
	rank := func(p *place) float64 {
		if e.program.Points[p.point].Library {
			return e.share(p) + 0.5
		}
		return e.share(p)
	}
	return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a.count, b.count), cmp.Compare(a.point, b.point))
}
