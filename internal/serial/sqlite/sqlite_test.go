package sqlite

import "testing"

func FuzzParse(f *testing.F) {
	f.Add([]byte(`{"Name": "t", "Columns": ["id", "of"], "Generated": ["id"], "Parents": {"of": "u"}}` +
		"\n" + `["31", null]`))
	f.Fuzz(func(t *testing.T, output []byte) {
		if s, err := parse(output); err != nil && s != nil {
			t.Errorf("there are tables, although %v", err)
		}
	})
}
