package baseline

import (
	"slices"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
)

// Clone returns a copy that can be updated. If the file is nil, the copy is empty.
func (f *File) Clone() *File {
	if f == nil {
		return new(File)
	}
	clone := *f // no update changes the elements of a list
	return &clone
}

// Add makes the file cover some more anomalies, and returns the findings that it lacked. An entry that is the same
// finding grows, and keeps its comments. Keep is for the new entries.
func (f *File) Add(found []plan.Anomaly, keep bool) (added []plan.Anomaly) {
	var grown []plan.Anomaly // with their known parts, by which they join an entry
	for _, a := range found {
		if one := []plan.Anomaly{a}; a.Interrupted || keep {
			grown = append(grown, samebug.Subtract(one, f.Findings())...)
		} else if !f.Covers(one) {
			grown = append(grown, a)
		}
	}
	if grown == nil {
		return nil
	}
	all := samebug.Findings(grown)
	added = samebug.Subtract(all, f.Findings())
	var others, joining []Entry
	for _, e := range f.Entries {
		if e.Keep == keep && samebug.Shows(all, e.Anomaly) {
			joining = append(joining, e)
			all = append(all, e.Anomaly)
		} else {
			others = append(others, e)
		}
	}
	f.Entries = others
	for _, finding := range samebug.Findings(all) {
		merged := Entry{Anomaly: finding, Keep: keep}
		for i, e := range joining {
			if samebug.Shows([]plan.Anomaly{e.Anomaly}, finding) {
				merged.Comments = append(merged.Comments, e.Comments...)
				joining[i].Comments = nil // a second finding may be a part of that entry too
			}
		}
		f.Entries = append(f.Entries, merged)
	}
	return added
}

// Drop takes out the differences that a sweep has looked for in vain, and the entries that then have none. It returns
// those entries. Met has all anomalies of the sweep, and sought reports whether it would have met a finding.
//
// Before is the file as it was when the sweep began, and may be nil. The findings and comments that others have written
// since then stay, because they may be about code that the sweep has not seen.
func (f *File) Drop(before *File, met []plan.Anomaly, sought func(plan.Anomaly) bool) (dropped []Entry) {
	met = samebug.Findings(met)
	ofOthers := samebug.Subtract(f.Findings(), slices.Concat(before.Findings(), met))
	met = append(met, ofOthers...)
	var left []Entry
	for _, e := range f.Entries {
		switch {
		case !sought(e.Anomaly):
		case e.Keep:
			// If another entry has what this run has met, then a storm has shown more than that.
			if f.isOnlyEntryFor(e.Anomaly) && needsPowerFailure(e.Anomaly, met) {
				e.PowerFailure = true
			}
		case !samebug.Shows(met, e.Anomaly):
			dropped = append(dropped, e)
			isOld := func(comment string) bool { return before.hasComment(e.Anomaly, comment) }
			f.footing = slices.Concat(f.footing, slices.DeleteFunc(slices.Clone(e.Comments), isOld))
			continue
		default:
			e.Anomaly = narrowed(e.Anomaly, met)
		}
		left = append(left, e)
	}
	f.Entries = left
	return dropped
}

// needsPowerFailure reports whether some anomalies show a known finding, and only those with a power failure do.
func needsPowerFailure(known plan.Anomaly, met []plan.Anomaly) bool {
	ordinary := slices.DeleteFunc(slices.Clone(met), func(a plan.Anomaly) bool { return a.PowerFailure })
	return samebug.Shows(met, known) && !samebug.Shows(ordinary, known)
}

// isOnlyEntryFor reports whether no second entry is about the finding of an entry.
func (f *File) isOnlyEntryFor(finding plan.Anomaly) bool {
	count := 0
	for _, e := range f.Entries {
		if samebug.Shows([]plan.Anomaly{e.Anomaly}, finding) {
			count++
		}
	}
	return count == 1
}

// hasComment reports whether the entry of a finding has a comment. The file may be nil.
func (f *File) hasComment(finding plan.Anomaly, comment string) bool {
	return f != nil && slices.ContainsFunc(f.Entries, func(e Entry) bool {
		return samebug.Shows([]plan.Anomaly{e.Anomaly}, finding) && slices.Contains(e.Comments, comment)
	})
}

// narrowed returns what is left of a known finding, which some of the findings of a sweep have shown.
func narrowed(known plan.Anomaly, met []plan.Anomaly) plan.Anomaly {
	var seen plan.Anomaly
	kind := ""
	for _, a := range met {
		if samebug.Shows([]plan.Anomaly{a}, known) {
			seen = seen.Adding(a.Differences...)
			if kind != known.Kind {
				kind = a.Kind // a retry may complete the work by now
			}
		}
	}
	known.PowerFailure = known.PowerFailure || needsPowerFailure(known, met)
	known.Kind = kind
	known.Differences = slices.DeleteFunc(slices.Clone(known.Differences), func(d plan.Difference) bool {
		return !slices.Contains(seen.Differences, d)
	})
	return known
}

// SetWorking replaces the list of the requests that work. The comments on one that goes move to the end of the file.
// A request that others have listed since the file was before stays.
func (f *File) SetWorking(before *File, names []string) {
	var list []Working
	for _, w := range f.Working {
		if slices.Contains(names, w.Name) || !before.Works(w.Name) {
			list = append(list, w)
		} else {
			f.footing = append(slices.Clip(f.footing), w.comments...)
		}
	}
	for _, name := range names {
		if !f.Works(name) {
			list = append(list, Working{Name: name})
		}
	}
	f.Working = list
}

// Works reports whether a request worked when the file was written. The file may be nil.
func (f *File) Works(request string) bool { return slices.Contains(f.Requests(), request) }

// AddFailure adds a known failure, unless its file is listed.
func (f *File) AddFailure(title, file string) {
	if !slices.Contains(f.Files(), file) {
		f.Failures = append(slices.Clip(f.Failures), Failure{Title: title, File: file})
	}
}

// DropFailure takes out the known failure of a file.
func (f *File) DropFailure(file string) {
	f.Failures = slices.DeleteFunc(slices.Clone(f.Failures), func(known Failure) bool { return known.File == file })
}

// SetLimit changes the limit of the known failure of a file, if it is listed.
func (f *File) SetLimit(file string, limit results.Limit) {
	if i := slices.Index(f.Files(), file); i >= 0 {
		f.Failures = slices.Clone(f.Failures)
		f.Failures[i].Limit = limit
	}
}
