package findings

import (
	"cmp"
	"regexp"
	"slices"

	"github.com/terrella-go/terrella/internal/failure/migrate"
	"github.com/terrella-go/terrella/internal/failure/plan"
)

// currentKey returns the key that the same failure gets if this release finds it.
func (f Finding) currentKey() string {
	f.Joins = ""
	if f.Kind == Property {
		file := plan.File{Package: f.Package, Property: f.Property, Message: f.Message, Site: f.Site}
		migrate.ReadEnding(&file)
		f.Kind, f.Site = KindOf(file.Ended), *cmp.Or(file.Waits, &f.Site)
	}
	if f.Kind == Property && f.Property == "livelock" && f.Site.Func == "" {
		f.Kind = Unfinished
	}
	return f.Key().Text
}

// joinReleases keeps a bug in one bucket, if releases give its failures different keys. A finding that the
// record has no bucket for joins the one that it has for the same bug, or else that of an earlier
// release's finding. The record may be nil.
func joinReleases(found []*Finding, record *Record) {
	recorded := make(map[string]bool)
	homes := make(map[string]string) // by the current key
	if record != nil {
		for _, e := range record.Entries {
			recorded[e.Key] = true
			if current := e.finding().currentKey(); e.Smallest != nil && (homes[current] == "" || e.Key == current) {
				homes[current] = e.Key
			}
		}
	}
	for _, f := range found {
		if own, current := f.Key().Text, f.currentKey(); own != current && homes[current] == "" {
			homes[current] = own
		}
	}
	adopt(found, record, homes)
	for _, f := range found {
		if own, home := f.Key().Text, homes[f.currentKey()]; home != "" && home != own && !recorded[own] {
			f.Joins = home
		}
	}
}

// adopt finds homes for the failures of assertions. Earlier releases put all those of one function, or
// of one library, into one bucket. It goes to the assertion that its smallest failure came from, so
// that the others stop hiding in it.
func adopt(found []*Finding, record *Record, homes map[string]string) {
	known := slices.Clone(found)
	if record != nil {
		for _, e := range record.Entries {
			known = append(known, e.finding())
		}
	}
	earlier := make(map[string]*Finding)
	for _, f := range known {
		if f.Site.Assertion == "" {
			earlier[f.currentKey()] = f
		}
	}
	for _, f := range slices.SortedFunc(slices.Values(found), compare) {
		former := *f
		former.Site = f.Site.Former()
		key := former.currentKey()
		old := earlier[key]
		if f.Site.Assertion == "" || old == nil || homes[f.currentKey()] != "" {
			continue
		}
		if old.Site.File == f.Site.File && old.Site.Line == f.Site.Line || old.wording() == f.wording() {
			homes[f.currentKey()] = cmp.Or(homes[key], key)
			delete(earlier, key)
		}
	}
}

var number = regexp.MustCompile(`\d+`)

// wording returns what a failure says, without its numbers.
func (f *Finding) wording() string { return number.ReplaceAllString(f.sentence(), "#") }
