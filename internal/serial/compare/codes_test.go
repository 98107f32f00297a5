package compare

import (
	"cmp"
	"crypto/md5"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// withCodes returns the changes of a run, in whose text $1 and $2 are two numbers of four digits.
func withCodes(run int, text string) state.Changes {
	return inRun(run, strings.NewReplacer("$1", fmt.Sprint(1000+7*run), "$2", fmt.Sprint(5000+13*run)).Replace(text))
}

func parcels(ofMug, ofPot string) string {
	return `{"orders": [{"sku": "mug", "code": $1}, {"sku": "pot", "code": $2}],
		"parcels": [{"sku": "mug", "text": "code ` + ofMug + `"}, {"sku": "pot", "text": "code ` + ofPot + `"}]}`
}

func TestCodeStaysWhereTheReferencesCopyIt(t *testing.T) {
	right := parcels("$1", "$2")
	run := func(number int, text string) []state.Changes { return []state.Changes{withCodes(number, text)} }
	copied := Group{Runs: run(0, right), Twins: run(1, right)}
	for _, c := range []struct {
		name  string
		group Group
		got   string
		want  string
	}{
		{"other codes", copied, right, ""},
		{"two rows draw one code", copied, strings.ReplaceAll(right, "$2", "$1"), ""},
		{"the copies are mixed up", copied, parcels("$2", "$1"), "link parcels.text"},
		{"a copy is drawn anew", copied, parcels("$1", "9876"), "link parcels.text"},
		{"only one reference has the copies", Group{Runs: run(0, right), Twins: run(1, parcels("321", "654"))},
			parcels("$2", "$1"), ""},
		{"the values are not random", Group{Runs: append(run(0, right), run(1, right)...), Twins: run(0, right)},
			parcels("$2", "$1"), ""},
	} {
		m := Learn(Options{Start: start}, []Group{c.group})
		if got := summary(m.Diff(withCodes(2, c.got), withCodes(0, right))); got != c.want {
			t.Errorf("%s: the difference is %q; want %q", c.name, got, c.want)
		}
	}
}

func TestCodeThatATextHasTwice(t *testing.T) {
	right := parcels("$1 or $1", "$2")
	m := Learn(Options{Start: start}, []Group{{
		Runs: []state.Changes{withCodes(0, right)}, Twins: []state.Changes{withCodes(1, right)},
	}})
	if got := summary(m.Diff(withCodes(2, parcels("987 or 987", "$2")), withCodes(0, right))); got == "" {
		t.Error("another code is no difference")
	}
}

func TestHashLeadsToItsSecret(t *testing.T) {
	for name, write := range map[string]func([]byte) string{
		"hexadecimal": func(sum []byte) string { return fmt.Sprintf("%x", sum) },
		"bytea":       func(sum []byte) string { return fmt.Sprintf(`\x%x`, sum) },
		"Base64":      base64.StdEncoding.EncodeToString,
		"for URLs":    base64.RawURLEncoding.EncodeToString,
	} {
		keys := func(told, hashed int) state.Changes {
			key := func(number int) string { return fmt.Sprintf("sk_%x", sha256.Sum224([]byte{byte(number)})) }
			sum := sha256.Sum256([]byte(key(hashed)))
			return inRun(0, fmt.Sprintf(`{"keys": [{"hash": %q}], "mail": [{"key": %q}]}`, write(sum[:]), key(told)))
		}
		m := Learn(Options{Start: start}, []Group{{
			Runs: []state.Changes{keys(0, 0), keys(4, 4)}, Twins: []state.Changes{keys(1, 1)},
		}})
		right, wrong := summary(m.Diff(keys(2, 2), keys(0, 0))), summary(m.Diff(keys(2, 3), keys(0, 0)))
		if right != "" || wrong != "link mail.key" {
			t.Errorf("%s: the right key has the difference %q, and another one %q", name, right, wrong)
		}
	}
}

func TestCopyOfAWordNeedsThreeValues(t *testing.T) {
	tour := func(couriers ...string) (runs []state.Changes) {
		for _, name := range couriers {
			first, second, _ := strings.Cut(name, " ")
			text := fmt.Sprintf(`{"orders": [{"by": %q}], "tours": [{"by": %q}]}`, first, cmp.Or(second, first))
			runs = append(runs, inRun(0, text))
		}
		return runs
	}
	for last, want := range map[string]string{"cyd": "link tours.by", "bob": ""} {
		m := Learn(Options{Start: start}, []Group{{Runs: tour("ann", "bob"), Twins: tour(last)}})
		if got := summary(m.Diff(tour("dan eve")[0], tour("ann")[0])); got != want {
			t.Errorf("after ann, bob and %s, the difference is %q; want %q", last, got, want)
		}
	}
}

func TestTextBetweenTwoCodes(t *testing.T) {
	receipt := func(text string) string { return `{"mail": [{"text": "Order $1` + text + ` PIN $2"}]}` }
	right := receipt(" costs 49 EUR.")
	m := Learn(Options{Start: start}, []Group{{
		Runs: []state.Changes{withCodes(0, right)}, Twins: []state.Changes{withCodes(1, right)},
	}})
	for text, want := range map[string]string{
		" costs 49 EUR.": "", " b costs 49 EUR.": "", " costs 0 EUR.": "mail.text", "": "mail.text",
	} {
		if got := summary(m.Diff(withCodes(2, receipt(text)), withCodes(0, right))); got != want {
			t.Errorf("%q has the difference %q; want %q", text, got, want)
		}
	}
}

func TestWordIsNoIDOfAnotherAlphabet(t *testing.T) {
	parcel := func(number string) string { return `{"t": [{"sku": "mug", "number": "` + number + `"}]}` }
	for _, c := range []struct{ wanted, got, want string }{
		{"$hex", "0123456789abcdef", ""},
		{"$hex", "not_yet_available", "t.number"},
		{"$hex", "NOT_YET_AVAILABLE", "t.number"},
		{"x$hex", "not_yet_available", ""},
	} {
		if got := differences("{}", parcel(c.wanted), parcel(c.got), time.Second); got != c.want {
			t.Errorf("%s in the place of %s has the difference %q; want %q", c.got, c.wanted, got, c.want)
		}
	}
}

func TestSecretIsNotItsHash(t *testing.T) {
	keys := func(number byte, isHashed bool) state.Changes {
		key := fmt.Sprintf("%x", sha256.Sum256([]byte{number}))
		stored := key
		if isHashed {
			stored = fmt.Sprintf("%x", sha256.Sum256([]byte(key)))
		}
		return inRun(0, fmt.Sprintf(`{"keys": [{"hash": %q}], "mail": [{"key": %q}]}`, stored, key))
	}
	wanted := keys(0, true)
	m := Learn(Options{Start: start}, []Group{{Runs: []state.Changes{wanted}, Twins: []state.Changes{keys(1, true)}}})
	if got := summary(m.Diff(keys(2, false), wanted)); got == "" {
		t.Error("a key that is stored as it is makes no difference")
	}
}

func TestCopyInAnotherForm(t *testing.T) {
	id := func(draw int) string {
		sum := sha256.Sum256([]byte{byte(draw)})
		return fmt.Sprintf("%x-%x", sum[:4], sum[4:16])
	}
	code := func(draw int) string { return fmt.Sprint(104729 + 111317*draw) }
	withSlashes := base64.StdEncoding.EncodeToString
	encode := func(text string) string { return base64.RawURLEncoding.EncodeToString([]byte(text)) }
	for name, c := range map[string]struct {
		draw func(int) string
		show func(string) string
	}{
		"in groups":      {code, func(c string) string { return "Your code is " + c[:3] + " " + c[3:] }},
		"as its MD5":     {code, func(c string) string { return fmt.Sprintf("%x", md5.Sum([]byte(c))) }},
		"its beginning":  {id, func(id string) string { return "Order " + strings.ToUpper(id[:8]) }},
		"without dashes": {id, func(id string) string { return strings.ReplaceAll(id, "-", "") }},
		"in Base64":      {id, func(id string) string { return encode("Order:" + id) }},
		"with a slash":   {id, func(id string) string { return withSlashes([]byte("??? " + id)) }},
		"in a token":     {id, func(id string) string { return "eyJhbGciOiJub25lIn0." + encode(`{"sub":"`+id+`"}`) }},
	} {
		run := func(stored, shown int) state.Changes {
			const form = `{"orders": [{"ref": %q}], "texts": [{"text": %q}]}`
			return inRun(0, fmt.Sprintf(form, c.draw(stored), c.show(c.draw(shown))))
		}
		m := Learn(Options{Start: start}, []Group{{
			Runs: []state.Changes{run(0, 0), run(1, 1)}, Twins: []state.Changes{run(2, 2)},
		}})
		right, wrong := summary(m.Diff(run(3, 3), run(0, 0))), summary(m.Diff(run(3, 4), run(0, 0)))
		if right != "" || wrong != "link texts.text" {
			t.Errorf("%s: the right copy has the difference %q, and another one %q", name, right, wrong)
		}
	}
}

func FuzzForms(f *testing.F) {
	f.Add("eyJhbGciOiJub25lIn0.T3JkZXI6MTIz=", 8)
	f.Fuzz(func(t *testing.T, word string, length int) {
		if slices.Contains(formsOf(word, []int{length}), word) {
			t.Errorf("%q is another form of itself", word)
		}
	})
}

func TestExactCopyStaysExact(t *testing.T) {
	run := func(mailed, stored string) state.Changes {
		link := base64.RawURLEncoding.EncodeToString([]byte("ann@example.com:" + mailed))
		const form = `{"mail": [{"text": "Enter %s or open /verify?t=%s"}], "users": [{"code": %q}]}`
		return inRun(0, fmt.Sprintf(form, mailed, link, stored))
	}
	wanted := run("4821", "4821")
	m := Learn(Options{Start: start}, []Group{{
		Runs: []state.Changes{wanted}, Twins: []state.Changes{run("7395", "7395"), run("1604", "1604")},
	}})
	for stored, isRight := range map[string]bool{"5517": true, "9082": false, "551": false} {
		if got := summary(m.Diff(run("5517", stored), wanted)); (got == "") != isRight {
			t.Errorf("the stored code %s has the difference %q", stored, got)
		}
	}
}

func TestChoiceThatLooksLikeAnID(t *testing.T) {
	// Each order has two parcels in one shard, which its ticket names.
	run := func(first, second, named int) state.Changes {
		const form = `{"parcels": [{"of": "a", "n": 1, "in": "shard-%[1]d"}, {"of": "a", "n": 2, "in": "shard-%[1]d"},
			{"of": "b", "n": 1, "in": "shard-%[2]d"}, {"of": "b", "n": 2, "in": "shard-%[2]d"}],
			"tickets": [{"of": "a", "in": "shard-%[3]d"}, {"of": "b", "in": "shard-%[2]d"}]}`
		return inRun(0, fmt.Sprintf(form, first, second, named))
	}
	m := Learn(Options{Start: start}, []Group{{
		Runs: []state.Changes{run(1, 2, 1), run(2, 2, 2)}, Twins: []state.Changes{run(3, 4, 3)},
	}})
	for got, isRight := range map[[3]int]bool{{3, 3, 3}: true, {2, 1, 2}: true, {2, 1, 1}: false, {2, 1, 3}: false} {
		if found := summary(m.Diff(run(got[0], got[1], got[2]), run(1, 2, 1))); (found == "") != isRight {
			t.Errorf("the shards %v have the difference %q", got, found)
		}
	}
}
