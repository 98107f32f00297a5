package faults

import "slices"

// A world runs again without the faults that a known bug needs. A fault of several nodes then still strikes the others,
// since one of them may have a second bug.

// isDivisible reports whether a fault names several nodes, and does the same to each of them.
func (f *Fault) isDivisible() bool {
	victims := f.Victims()
	return f.Spec().Victims == Nodes && len(victims) > 1 && !slices.Contains(victims, "*") && !f.aimed()
}

// lineFor returns the line of a fault that strikes only one of its nodes.
func (f Fault) lineFor(node string) string {
	f.Groups = [][]string{{node}}
	return f.String()
}

// Without returns what is left of a fault without some lines, and reports whether that is anything.
func (f Fault) Without(withheld []string) (rest Fault, ok bool) {
	if withheld == nil {
		return f, true
	}
	if f.isDivisible() {
		isWithheld := func(node string) bool { return slices.Contains(withheld, f.lineFor(node)) }
		others := slices.DeleteFunc(f.Victims(), isWithheld)
		if len(others) == 0 {
			return f, false
		}
		f.Groups = [][]string{others}
	}
	return f, !slices.Contains(withheld, f.String())
}

// withholds reports whether all of a fault is left out. The caller is inside kernel.Unmarked.
func (in *Injector) withholds(f Fault) bool {
	_, isLeft := f.Without(in.Withheld)
	return !isLeft
}

// AsInjected returns a plan whose faults lack the nodes that were spared. Each fault keeps its place.
func (in *Injector) AsInjected(plan []Fault) []Fault {
	plan = slices.Clone(plan)
	for i, f := range plan {
		plan[i], _ = f.Without(in.Withheld)
	}
	return plan
}
