package outside

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
)

// values returns the values of a text as "line:value", without spaces, and the error.
func values(text string) (string, error) {
	var all []string
	err := JSONValues(strings.NewReader(text), func(line int, value []byte) error {
		all = append(all, fmt.Sprintf("%d:%s", line, strings.Join(strings.Fields(string(value)), "")))
		return nil
	})
	return strings.Join(all, " "), err
}

func TestJSONValuesInEachLayout(t *testing.T) {
	for text, want := range map[string]string{
		"":                                 "",
		"[]\n":                             "",
		"{\"a\":1}\n\n{\"b\":[2]}\n":       `1:{"a":1} 3:{"b":[2]}`,
		"{\n \"a\": 1\n}\n{\n \"b\": 2\n}": `1:{"a":1} 4:{"b":2}`,
		"[\n {\"a\":1},\n\n {\"b\":2}\n]":  `2:{"a":1} 4:{"b":2}`,
		"[{\"a\":1},[3]]\n[{\"b\":2}]\n":   `1:{"a":1} 1:[3] 2:{"b":2}`,
	} {
		forms := saved(text)
		delete(forms, "CR") // the values are the same, but all on the first line
		for name, form := range forms {
			if got, err := values(form); got != want || err != nil {
				t.Errorf("%q, %s: got %s, %v", text, name, got, err)
			}
		}
	}
}

func TestJSONValuesNamesTheLineOfAnError(t *testing.T) {
	for text, want := range map[string]string{
		"{}\n{\"a\":":        "line 2: the value is cut off",
		"\n[{},\n{}":         "line 2: the array is cut off",
		"[{},\n":             "cut off",
		"{}\n{\"a\":1\n{}\n": "line 2: invalid character '{'",
		"{}\n\nwords\n":      "line 3: invalid character 'w'",
		"{}\n}\n":            "line 2: invalid character '}'",
		"[{},\n{,}]":         "line 2: invalid character ','",
		"[{}\n{}]":           "line 2: invalid character '{'",
	} {
		_, err := values(text)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		} else if cut := strings.Contains(want, "cut off"); errors.Is(err, io.ErrUnexpectedEOF) != cut {
			t.Errorf("%q: %v; want cut off: %v", text, err, cut)
		}
	}
}

func TestOnlyNewerVersionsAreRefused(t *testing.T) {
	if err := CheckVersion("trace", 2, 2); err != nil {
		t.Error(err)
	}
	if err := CheckVersion("trace", 3, 2); !errors.Is(err, ErrNewer) || !strings.Contains(err.Error(), "version 3") {
		t.Errorf("got %v", err)
	}
}

func FuzzJSONValues(f *testing.F) {
	f.Add("{\"a\":1}\r\n[2,\n{}] 3")
	f.Fuzz(func(t *testing.T, text string) {
		last := 1
		_ = JSONValues(strings.NewReader(text), func(line int, value []byte) error {
			if line < last || !json.Valid(value) {
				t.Errorf("%q on line %d, after line %d", value, line, last)
			}
			last = line
			return nil
		})
	})
}
