package findings

import (
	"testing"

	"github.com/terrella-go/terrella/internal/failure/plan"
)

const (
	checkOrder  = "example.com/shop.checkOrder"
	libraryFail = "example.com/verify.fail"
)

func foundAt(seed uint64, site plan.Site, message string) *Finding {
	return FromFile(failure(seed, func(f *plan.File) { f.Property, f.Site, f.Message = "", site, message }), "")
}

func TestKeysOfAssertions(t *testing.T) {
	key := func(line int, code, inside string) Key {
		return foundAt(1, plan.Site{Func: checkOrder, Line: line, Assertion: code, Inside: inside}, "").Key()
	}
	base := key(10, "verify.Paid(w, order)", libraryFail)
	if key(20, "verify.Paid(w, order)", libraryFail) != base {
		t.Error("an assertion changes its bucket when its line moves")
	}
	if key(10, "verify.Sent(w, order)", libraryFail) == base {
		t.Error("two assertions of one function share a bucket")
	}
	if key(10, "verify.Paid(w, order)", "example.com/verify.refunds") == base {
		t.Error("two checks that one line runs share a bucket")
	}
}

// The bucket that an earlier release made for all assertions goes on with the one that it showed.
func TestEarlierBucketOfAssertions(t *testing.T) {
	for _, inside := range []string{libraryFail, ""} {
		paid := plan.Site{Func: checkOrder, Line: 10, Assertion: "verify.Paid(w, order)", Inside: inside}
		sent := plan.Site{Func: checkOrder, Line: 11, Assertion: "verify.Sent(w, order)", Inside: inside}
		old := foundAt(5, paid.Former(), "order 5 is not paid")
		r := new(Record)
		if err := r.Update(Run{ID: "monday", Found: setOf(t, []*Finding{old}, nil)}); err != nil {
			t.Fatal(err)
		}
		for _, night := range []string{"tuesday", "wednesday"} {
			found := []*Finding{foundAt(1, sent, "order 1 is not sent"), foundAt(2, paid, "order 2 is not paid")}
			Join(found, nil, r)
			if found[0].Key() == old.Key() || found[1].Key() != old.Key() {
				t.Errorf("%s: the buckets are %v and %v; want only the second to be %v",
					night, found[0].Key(), found[1].Key(), old.Key())
			}
			if err := r.Update(Run{ID: night, Found: setOf(t, found, nil)}); err != nil {
				t.Fatal(err)
			}
		}
	}
}
