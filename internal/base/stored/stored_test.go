package stored

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/base/outside"
)

type shelf struct {
	Schema int     `json:"schema"`
	Name   string  `json:"name"`
	Place  *place  `json:"place,omitempty"`
	Rows   []place `json:"rows,omitempty"`
	Boxes  []*box  `json:"boxes,omitempty"`
	Extra  Extra   `json:"-"`
}

type place struct {
	Floor int             `json:"floor,omitempty"`
	Label json.RawMessage `json:"label,omitempty"`
}

type box struct {
	ID int `json:"id"`
	place
	Extra Extra `json:"-"`
}

var shelves = Format{Name: "shelf", Newest: 2, Mark: "name"}

const later = `{"schema":2,"name":"<a>",
"place":{"wing":"east"},
"rows":[{"floor":1},{"floor":2,"label":{"any":1},"lit":true}],
"boxes":[{"id":1,"floor":3,"weight":1e400},null,{"id":2,"tags":[{"a":null}],"":0}],
"owner":{"name":"x"}}`

func compact(t *testing.T, data []byte) string {
	t.Helper()
	var b bytes.Buffer
	if err := json.Compact(&b, data); err != nil {
		t.Fatalf("%v: %s", err, data)
	}
	return b.String()
}

func TestUnknownMembersAreNamedAndKept(t *testing.T) {
	var s shelf
	unknown, err := shelves.Decode([]byte(later), &s)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, u := range unknown {
		got = append(got, u.String())
	}
	want := []string{
		`line 2: unknown member "wing" in place`, `line 3: unknown member "lit" in rows[1]`,
		`line 4: unknown member "weight" in boxes[0]`, `line 4: unknown member "tags" in boxes[2]`,
		`line 4: unknown member "" in boxes[2]`, `line 5: unknown member "owner"`,
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	again, err := Encode(&s)
	if err != nil || compact(t, again) != compact(t, []byte(later)) {
		t.Errorf("written again: %s, %v", again, err)
	}

	// Members follow the struct that holds them.
	s.Boxes = []*box{s.Boxes[2], {ID: 9}}
	again, _ = Encode(&s)
	if want := `"boxes":[{"id":2,"tags":[{"a":null}],"":0},{"id":9}]`; !strings.Contains(compact(t, again), want) {
		t.Errorf("got %s, want %s in it", again, want)
	}
}

func TestMisspeltMembers(t *testing.T) {
	for name, like := range map[string]string{
		"row": "rows", "rowss": "rows", "rwos": "rows", "raws": "rows", "Ro_ws": "rows",
		"names": "", // the object has "name"
		"rats":  "",
	} {
		unknown, err := shelves.Decode([]byte(`{"schema":1,"name":"a","`+name+`":[]}`), new(shelf))
		if err != nil || len(unknown) != 1 || unknown[0].Like != like {
			t.Errorf("%s: got %+v, %v; want it to be like %q", name, unknown, err, like)
		}
	}
}

func TestDecodeRefuses(t *testing.T) {
	for text, want := range map[string]string{
		``:                                   "only a part",
		`{}`:                                 `no "schema"`,
		`{"schema":1,"of":"another format"}`: `it has no "name"`,
		`{"schema":0}`:                       "schema 0",
		`[1]`:                                "want an object",
		`{"schema":1} {}`:                    "line 1",
		"{\"schema\":1,\r\"name\":4}":        `line 2: "name": want string`,
		"{\"schema\":1,\n\"nme\":\"\"}":      `line 2: unknown member "nme"; did you mean "name"?`,
		`{"schema":3,"name":4}`:              "upgrade",
	} {
		_, err := shelves.Decode([]byte(text), new(shelf))
		newer := errors.Is(err, outside.ErrNewer)
		if err == nil || !strings.Contains(err.Error(), want) || newer != (want == "upgrade") {
			t.Errorf("%q: got %v, want %q in it", text, err, want)
		}
	}
}

// A file is refused, or stays the same when it is written and read again.
func FuzzDecode(f *testing.F) {
	f.Add([]byte(later))
	f.Add([]byte(`{"schema":1,"name":"","rows":[{"a":1},{"b":[]}],"rows":[],"place":{"c":1},"place":null}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		var first, second shelf
		if _, err := shelves.Decode(data, &first); err != nil {
			return
		}
		written, err := Encode(&first)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := shelves.Decode(written, &second); err != nil {
			t.Fatalf("%v: %s", err, written)
		}
		if again, err := Encode(&second); err != nil || !bytes.Equal(again, written) {
			t.Errorf("%v\n%s\n%s", err, written, again)
		}
	})
}
