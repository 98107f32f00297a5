package findings

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"io"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"unicode"
)

// hostile is a text that means harm to a terminal, a CI system, a page, a table and a shell.
const hostile = "x\x1b[2J\x9b\r\n::set-env name=A::b\n##vso[task.setvariable variable=A]b | `a` <img src=x> ```\n</details>\n\u202e$(touch x) ' \" -- ]]>\n"

// fill sets every text in a value that is not there yet.
func fill(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			fill(v.Elem())
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).IsExported() {
				fill(v.Field(i))
			}
		}
	case reflect.Slice:
		if v.Type().Elem().Kind() == reflect.String {
			v.Set(reflect.ValueOf([]string{hostile}).Convert(v.Type()))
		}
	case reflect.String:
		if v.String() == "" {
			v.SetString(hostile)
		}
	}
}

// Whatever stands in a finding, what is printed of it is text: it steers no terminal, is no command
// of a CI system, and breaks no table.
func TestHostileFindingIsShown(t *testing.T) {
	f := &Finding{Kind: Property, Package: "example.com/p", Test: "TestX", Shrunk: true}
	fill(reflect.ValueOf(f).Elem())
	r := &Record{}
	for _, id := range []string{hostile, "2" + hostile} {
		var found Set
		if _, err := found.Add(f); err != nil {
			t.Fatal(err)
		}
		if err := r.Update(Run{ID: id, Found: &found}); err != nil {
			t.Fatal(err)
		}
		checkShown(t, &Report{Found: &found, Record: r})
	}
	checkShown(t, &Report{Record: r})
}

var foreign = regexp.MustCompile(`(?m)^\s*::(set-env|\w+ name)|##\w*\[`)

func checkShown(t *testing.T, r *Report) {
	t.Helper()
	for name, write := range map[string]func(io.Writer) error{
		"table": r.WriteTable, "annotations": r.WriteAnnotations, "summary": r.WriteSummary, "JUnit XML": r.WriteJUnit,
	} {
		var b bytes.Buffer
		if err := write(&b); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		text := b.String()
		for _, c := range text {
			if !unicode.IsPrint(c) && c != '\n' && c != '\t' {
				t.Errorf("%s has %q in it:\n%q", name, c, text)
				break
			}
		}
		if found := foreign.FindString(text); found != "" {
			t.Errorf("%s has the command %q in it:\n%s", name, found, text)
		}
		lines := strings.Split(text, "\n")
		for _, line := range lines {
			switch {
			case name == "annotations" && line != "" && !strings.HasPrefix(line, "::error "):
				t.Errorf("an annotation goes on in another line: %q", line)
			case name == "summary" && strings.HasPrefix(line, "| ") && strings.Count(strings.ReplaceAll(line, `\|`, ""), "|") != 8:
				t.Errorf("a row has other columns: %s", line)
			}
		}
		if name == "JUnit XML" {
			if err := xml.Unmarshal(b.Bytes(), new(junitSuites)); err != nil {
				t.Error(err)
			}
		}
	}
}

// A record or summary is refused, or can be shown.
func FuzzRecord(f *testing.F) {
	r := &Record{Schema: RecordSchema}
	var found Set
	if _, err := found.Add(FromFile(failure(1, nil), "x.json")); err != nil {
		f.Fatal(err)
	}
	if err := r.Update(Run{ID: "r", Found: &found}); err != nil {
		f.Fatal(err)
	}
	data, err := json.Marshal(r)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(data)
	f.Fuzz(func(t *testing.T, data []byte) {
		if r, err := decodeRecord(data); err == nil {
			checkShown(t, &Report{Record: r})
		}
	})
}

func FuzzSummary(f *testing.F) {
	f.Add([]byte(`{"schema":1,"ran":[{"package":"p","test":"TestX","seeds":3}],"findings":[{"kind":"crash","package":"p","test":"TestX","site":{},"seed":"0x1","faults":0,"operations":0,"steps":1,"at":"1s"}]}`))
	f.Add([]byte(`{"Action":"attr","Package":"p","Test":"TestX","Key":"terrella.worlds","Value":"3"}` + "\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		s, err := decodeSummary(data)
		if err != nil {
			return
		}
		var found Set
		for _, f := range s.Findings {
			if _, err := found.Add(f); err != nil {
				t.Errorf("a finding that was read is refused: %v", err)
			}
		}
		checkShown(t, &Report{Found: &found, Ran: s.Ran})
	})
}
