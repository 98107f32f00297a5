package compare

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// withRedisKeys returns the changes of a run that has set the keys in a format, which has a verb for an id.
func withRedisKeys(format, id string) state.Changes {
	var s state.State
	for key := range strings.FieldsSeq(strings.ReplaceAll(format, "%s", id)) {
		t := s.Table(state.Table{Name: state.Family(key, nil), Key: []string{state.FamilyColumn}, MayBeCache: true})
		t.Rows = append(t.Rows, state.Row{}.With(state.FamilyColumn, key).With("value", "1"))
	}
	return state.NewTracker(nil, start).Changes(s, start)
}

func namesOf(run state.Changes) string {
	var names []string
	for _, d := range run {
		names = append(names, d.Name)
	}
	slices.Sort(names)
	return strings.Join(names, " ")
}

func TestTwinsShowTheIDsInKeys(t *testing.T) {
	// Each has ids for an original, its twin, a variation and a further run.
	words := [4]string{"banana", "orange", "papaya", "tomato"}
	luckyDigits := [4]string{"ban4na", "0range", "pap4ya", "tomato"}
	base64 := [4]string{"aBcDeFgHiJkLmN", "oP-qRsTuV_wXyZ", "_bCdEfGhIjKlMn", "zY_xWvU-tSrQpO"}
	for _, row := range []struct {
		format string
		ids    [4]string
		want   string
	}{
		{"url:%s:hits url:%s:owner url:top:ann", words, "url:*:hits url:*:owner url:top:*"},
		{"url:%s:hits", luckyDigits, "url:*:hits"},
		{"%s:cart shop:open", words, "*:cart shop:*"},
		{"%s points", words, "* points"},
		{"a:%s:b:%s:c", words, "a:*:b:*:c"},
		{"order:7:%s", words, "order:*"},
		{"order:%s:items", base64, "order:*:items"},
		{"session_%s", base64, "session_*"},
		{"j/ns/%s/body q/ns/jobs", words, "j/ns/* q/ns/*"},
	} {
		t.Run(fmt.Sprint(row.format, row.ids[0]), func(t *testing.T) {
			run := func(i int) state.Changes { return withRedisKeys(row.format, row.ids[i]) }
			group := Group{Runs: []state.Changes{run(0), run(2)}, Twins: []state.Changes{run(1)}}
			m := Learn(Options{Start: start}, []Group{group})
			if got := namesOf(m.WithKeys(m.WithKeys(run(3)))); got != row.want {
				t.Errorf("the tables are %s; want %s", got, row.want)
			}
			if got := summary(m.Diff(run(3), run(0))); got != "" {
				t.Errorf("a further run has the difference %q", got)
			}
			if m.Diff(run(3)[1:], run(0)) == nil {
				t.Error("a lost key is no difference")
			}
		})
	}
}

func TestIDInAKeyFromBeforeTheTwinsPart(t *testing.T) {
	own := []state.Changes{withRedisKeys("user:%s:cart", "banana")}
	m := Learn(Options{Start: start}, []Group{
		{Runs: own, Twins: own},
		{Runs: own, Twins: own, Anew: withRedisKeys("user:%s:cart", "orange")},
	})
	if got := namesOf(m.WithKeys(own[0])); got != "user:*:cart" {
		t.Errorf("the table is %s", got)
	}
}

func TestIgnoreCoversKeysThatOnlyAFaultCreates(t *testing.T) {
	const usual = "shop:%s:items"
	want := withRedisKeys(usual, "banana")
	groups := []Group{{Runs: []state.Changes{want}, Twins: []state.Changes{withRedisKeys(usual, "orange")}}}
	for _, row := range []struct {
		key, entry string
		isCovered  bool
	}{
		{"failed:%s:error", "failed:*:error", true},
		{"failed_%s_x", "failed_*", true},
		{"shop:failed:%s", "shop:failed:*", true},
		{"shop:%s:error", "shop:*:error", true},
		{"failed:%s:charge", "failed:*:error", false},
		{"failed:jobs:7", "failed:*", false},
	} {
		m := Learn(Options{Start: start, Ignore: Ignore{row.entry}}, groups)
		if all := m.Diff(withRedisKeys(usual+" "+row.key, "papaya"), want); (all == nil) != row.isCovered {
			t.Errorf("with %s, the key %s has the difference %q", row.entry, row.key, summary(all))
		}
	}
}

// withHashes returns the changes of a run that has written some hashes. Each word of the text is an order's letter, a
// field and its value. A response has one of the two ids.
func withHashes(ids [2]string, answered int, text string) state.Changes {
	var s state.State
	t := s.Table(state.Table{Name: "order:*", Key: []string{state.FamilyColumn, "field"}, MayBeCache: true})
	for word := range strings.FieldsSeq(text) {
		field, value, _ := strings.Cut(word[2:], "=")
		key := "order:" + ids[word[0]-'a']
		t.Rows = append(t.Rows, state.Row{}.With(state.FamilyColumn, key).With("field", field).With("value", value))
	}
	response := s.Table(state.Table{Name: "response", Origin: state.Response})
	response.Rows = []state.Row{state.Row{}.With("id", ids[answered])}
	return state.NewTracker(nil, start).Changes(s, start)
}

func TestFieldsOfAHashStayTogether(t *testing.T) {
	const right = "a.note=mug a.size=big b.note=pot b.size=small"
	for name, ids := range map[string][4][2]string{
		"codes": {{"4711", "8150"}, {"2290", "6034"}, {"9377", "1802"}, {"5566", "3049"}},
		"ids":   {{"101001", "101002"}, {"101301", "101302"}, {"101601", "101602"}, {"101901", "101902"}},
	} {
		run := func(i int) state.Changes { return withHashes(ids[i], 0, right) }
		m := Learn(Options{Start: start}, []Group{{Runs: []state.Changes{run(0), run(2)}, Twins: []state.Changes{run(1)}}})
		for what, c := range map[string]struct {
			got  state.Changes
			want string
		}{
			"the right data": {run(3), ""},
			"another's id":   {withHashes(ids[3], 1, right), "link response.id"},
			"crossed fields": {
				withHashes(ids[3], 0, "a.note=mug a.size=small b.note=pot b.size=big"), "order:*.field+key+value",
			},
		} {
			if got := summary(m.Diff(c.got, run(0))); got != c.want {
				t.Errorf("%s with %s: the difference is %q; want %q", what, name, got, c.want)
			}
		}
	}
}
